<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Conversations, and the roles of their members.
 *
 * @phpstan-import-type Conversation from Types
 * @phpstan-import-type ConversationPage from Types
 * @phpstan-import-type PutConversation from Types
 * @phpstan-import-type Role from Types
 */
final class Conversations
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Creates a conversation, or sets the given fields.
     * Other members stay. Former members are not added again: the result lists them in `left`.
     *
     * @param array<string|int, Role> $members The roles by user id.
     * @return PutConversation
     * @throws CallError
     */
    public function put(
        string|int $id,
        array $members,
        string|null|Omitted $title = Omitted::Value,
        string|null|Omitted $text = Omitted::Value,
        string|null|Omitted $picture = Omitted::Value,
        string|null|Omitted $link = Omitted::Value,
        bool|null|Omitted $readOnly = Omitted::Value,
    ): array {
        $members = Json::object($members);
        return $this->api->send('conversations/put', get_defined_vars());
    }

    /**
     * Changes an existing conversation. It also adds former members, and the role `null` removes a member.
     *
     * @param array<string|int, Role|null>|Omitted $members The roles by user id.
     * @param array<string|int>|Omitted $unmute The users whose mutes end.
     * @return Conversation
     * @throws CallError
     */
    public function update(
        string|int $id,
        array|Omitted $members = Omitted::Value,
        string|null|Omitted $title = Omitted::Value,
        string|null|Omitted $text = Omitted::Value,
        string|null|Omitted $picture = Omitted::Value,
        string|null|Omitted $link = Omitted::Value,
        bool|null|Omitted $readOnly = Omitted::Value,
        array|Omitted $unmute = Omitted::Value,
    ): array {
        $members = Json::object($members);
        $unmute = is_array($unmute) ? array_values($unmute) : $unmute;
        return $this->api->send('conversations/update', get_defined_vars());
    }

    /**
     * Returns a conversation, with a page of its members.
     *
     * @param string|null|Omitted $after The `next` of the previous page.
     * @return Conversation
     * @throws CallError
     */
    public function get(string|int $id, string|null|Omitted $after = Omitted::Value): array
    {
        return $this->api->send('conversations/get', get_defined_vars());
    }

    /**
     * Lists the conversations of the app, or those of one user.
     *
     * @param string|null|Omitted $after The `next` of the previous page.
     * @return ConversationPage
     * @throws CallError
     */
    public function list(
        string|int|Omitted $user = Omitted::Value,
        string|null|Omitted $after = Omitted::Value,
        int|Omitted $limit = Omitted::Value,
    ): array {
        return $this->api->send('conversations/list', get_defined_vars());
    }

    /**
     * Removes a conversation. Its members lose it, with its history.
     *
     * @throws CallError
     */
    public function remove(string|int $id): void
    {
        $this->api->send('conversations/remove', get_defined_vars());
    }
}
