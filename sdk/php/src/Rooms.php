<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Chatrooms.
 *
 * @phpstan-import-type Room from Types
 */
final class Rooms
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Creates a chatroom, or sets the given fields. `slowMode` is in seconds.
     *
     * @return Room
     * @throws CallError
     */
    public function put(
        string|int $id,
        int|null|Omitted $slowMode = Omitted::Value,
        bool|null|Omitted $readOnly = Omitted::Value,
    ): array {
        return $this->api->send('rooms/put', get_defined_vars());
    }

    /**
     * Removes a chatroom.
     *
     * @throws CallError
     */
    public function remove(string|int $id): void
    {
        $this->api->send('rooms/remove', get_defined_vars());
    }
}
