<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Pinned messages. Each method takes one of `conversation`, `room`, and `to` with `from`.
 *
 * @phpstan-import-type PinnedMessages from Types
 */
final class Pins
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Pins a message for everybody who sees it.
     *
     * @throws CallError
     */
    public function add(
        string $id,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
    ): void {
        $this->api->send('pins/add', get_defined_vars());
    }

    /**
     * Removes the pin of a message, if it has one.
     *
     * @throws CallError
     */
    public function remove(
        string $id,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
    ): void {
        $this->api->send('pins/remove', get_defined_vars());
    }

    /**
     * Lists the pinned messages, newest pin first.
     *
     * @return PinnedMessages
     * @throws CallError
     */
    public function list(
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
    ): array {
        return $this->api->send('pins/list', get_defined_vars());
    }
}
