<?php
// The back end of the chat. Each buyer has one group with the seller of a listing.

require __DIR__ . '/hongyan.php';

/** The token writes only in the groups to which the site has added its user. */
function chat_token(array $user): string
{
    return sign_token($user, ['groups' => true, 'uploads' => true]);
}

function group_id(array $listing, array $buyer): string
{
    return "listing-{$listing['id']}-{$buyer['id']}";
}

/** Creates the conversation. A repeated call changes nothing. */
function prepare_chat(array $listing, array $buyer): void
{
    // Registers the seller, so that the buyer sees a name before the first answer.
    $seller = $listing['seller'];
    hongyan('user/getToken', ['userId' => $seller['id'], 'name' => $seller['name']]);

    $group = ['groupId' => group_id($listing, $buyer), 'userId' => [$buyer['id'], $seller['id']]];
    hongyan('group/prepare', $group + summary($listing));
}

function unread_count(array $user): int
{
    return hongyan('user/unread/query', ['userId' => $user['id']])['total'];
}

/** Receives the webhook `unread`. An event can arrive again, with the same id. */
function mail_unread(string $body): void
{
    is_signed($body) or refuse(401);

    foreach (json_decode($body, true) as $event) {
        // The sender chooses the content, so it can have any form.
        $text = json_decode($event['message']['content'], true)['content'] ?? '';
        $mail = ['from' => $event['message']['fromUserId'], 'about' => $event['subject']['title'] ?? ''];
        mail_once($event['id'], $event['userId'], $mail + ['text' => is_string($text) ? $text : '']);
    }
}
