<?php
// Stands in for your queue of mails. A mail is a file, and the page "Mail" shows it.

const MAX_EXCERPT_CHARACTERS = 200;

/** Queues the mail about an unread message, unless this event has one. In a database, use a unique key. */
function mail_once(string $event_id, string $to, array $mail): void
{
    if (!isset(ACCOUNTS[$to])) {
        return;
    }

    preg_match('/^.{0,' . MAX_EXCERPT_CHARACTERS . '}/su', $mail['text'], $excerpt);
    $mail['text'] = $excerpt[0];
    $mail['from'] = ACCOUNTS[$mail['from']]['name'] ?? $mail['from'];

    $file = getenv('SITE_DATA') . "/mail-$to-" . hash('sha256', $event_id);
    if (!file_exists($file) && !file_put_contents($file, json_encode($mail), LOCK_EX)) {
        throw new RuntimeException("cannot write $file"); // Hongyan then sends the event again
    }
}

/** The mails of a user, newest first. */
function mails(array $user): array
{
    $files = glob(getenv('SITE_DATA') . "/mail-{$user['id']}-*");
    usort($files, fn($a, $b) => filemtime($b) <=> filemtime($a));
    return array_map(fn($file) => json_decode(file_get_contents($file), true), $files);
}
