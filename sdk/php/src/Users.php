<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Registers, bans and erases users.
 *
 * @phpstan-import-type UnreadPage from Types
 * @phpstan-import-type User from Types
 */
final class Users
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Registers a user, or changes the name and the URL of the picture.
     *
     * @return User
     * @throws CallError
     */
    public function put(
        string|int $id,
        string|null|Omitted $name = Omitted::Value,
        string|null|Omitted $picture = Omitted::Value,
    ): array {
        return $this->api->send('users/put', get_defined_vars());
    }

    /**
     * Bans a user until a time in milliseconds since 1970, or else for good.
     *
     * @return User
     * @throws CallError
     */
    public function ban(string|int $id, int|null|Omitted $until = Omitted::Value): array
    {
        return $this->api->send('users/ban', get_defined_vars());
    }

    /**
     * Lifts a ban.
     *
     * @return User
     * @throws CallError
     */
    public function unban(string|int $id): array
    {
        return $this->api->send('users/unban', get_defined_vars());
    }

    /**
     * Ends all sessions and earlier tokens of a user.
     *
     * @throws CallError
     */
    public function signOut(string|int $id): void
    {
        $this->api->revoke('users/signOut', $id);
    }

    /**
     * Erases a user and the user's data.
     *
     * @throws CallError
     */
    public function erase(string|int $id): void
    {
        $this->api->revoke('users/erase', $id);
    }

    /**
     * Counts a user's unread messages.
     *
     * @param string|null|Omitted $after The `next` of the previous page.
     * @return UnreadPage
     * @throws CallError
     */
    public function unread(string|int $id, string|null|Omitted $after = Omitted::Value): array
    {
        return $this->api->send('users/unread', get_defined_vars());
    }
}
