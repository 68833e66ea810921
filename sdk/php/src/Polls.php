<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Polls. `messages->send` starts one.
 *
 * @phpstan-import-type Poll from Types
 */
final class Polls
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Returns a poll with its votes. It needs one of `conversation`, `room` and `to`. With `to`, it also needs `from`.
     *
     * @return Poll
     * @throws CallError
     */
    public function get(
        string $id,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
    ): array {
        return $this->api->send('polls/get', get_defined_vars());
    }
}
