<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Cards. `messages->send` sends one, and `messages->edit` changes it.
 *
 * @phpstan-import-type PlainMessage from Types
 */
final class Cards
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Closes a card for everybody, so that it takes no more answers: `close(...$event['card'], note: 'Sold')`.
     *
     * @param string|null|Omitted $note What the card shows below its text.
     * @return PlainMessage
     * @throws CallError
     */
    public function close(
        string $id,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
        string|null|Omitted $note = Omitted::Value,
    ): array {
        return $this->api->send('cards/close', get_defined_vars());
    }
}
