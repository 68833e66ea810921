<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Messages. Each method needs one of `conversation`, `room` and `to`. With `to`, it also needs `from`.
 *
 * @phpstan-import-type Card from Types
 * @phpstan-import-type MessagePage from Types
 * @phpstan-import-type NewPoll from Types
 * @phpstan-import-type PlainMessage from Types
 */
final class Messages
{
    /** @internal */
    public function __construct(private readonly PlainApi $api)
    {
    }

    /**
     * Sends a message. Only a call with a `key` is repeated after a temporary failure.
     *
     * @param string|null|Omitted $text The text, or the caption of a file.
     * @param string|null|Omitted $file The `id` of an uploaded file.
     * @param bool|null|Omitted $notice Whether it is a grey line in the middle of the chat.
     * @param string|null|Omitted $replyTo The id of a message.
     * @param string|null|Omitted $type A message class of your own.
     * @param array<mixed>|object|null $content The content for `type`.
     * @param string|null|Omitted $key A further call with this key in the same place returns the first message.
     * @param NewPoll|null|Omitted $poll A poll, instead of a text or a file.
     * @param Card|null|Omitted $card A picture, buttons, quick replies or a form for the text.
     * @return PlainMessage
     * @throws CallError
     */
    public function send(
        string|int $from,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|null|Omitted $text = Omitted::Value,
        string|null|Omitted $file = Omitted::Value,
        bool|null|Omitted $markdown = Omitted::Value,
        bool|null|Omitted $notice = Omitted::Value,
        string|null|Omitted $replyTo = Omitted::Value,
        string|null|Omitted $type = Omitted::Value,
        array|object|null $content = Omitted::Value,
        string|null|Omitted $key = Omitted::Value,
        array|null|Omitted $poll = Omitted::Value,
        array|null|Omitted $card = Omitted::Value,
    ): array {
        $content = Json::object($content);
        return $this->api->send('messages/send', get_defined_vars(), isRepeatable: is_string($key) && $key !== '');
    }

    /**
     * Lists messages, newest first.
     *
     * @param string|null|Omitted $after The `next` of the previous page.
     * @param string|null|Omitted $repliesTo Lists only the replies to the message with this id.
     * @return MessagePage
     * @throws CallError
     */
    public function list(
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
        string|null|Omitted $after = Omitted::Value,
        int|Omitted $limit = Omitted::Value,
        string|null|Omitted $repliesTo = Omitted::Value,
    ): array {
        return $this->api->send('messages/list', get_defined_vars());
    }

    /**
     * Replaces the text of a message, its card, or both.
     *
     * @param Card|Omitted $card
     * @return PlainMessage
     * @throws CallError
     */
    public function edit(
        string $id,
        string|Omitted $text = Omitted::Value,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
        array|Omitted $card = Omitted::Value,
    ): array {
        return $this->api->send('messages/edit', get_defined_vars());
    }

    /**
     * Deletes a message for everybody.
     *
     * @throws CallError
     */
    public function delete(
        string $id,
        string|int|Omitted $conversation = Omitted::Value,
        string|int|Omitted $room = Omitted::Value,
        string|int|Omitted $to = Omitted::Value,
        string|int|Omitted $from = Omitted::Value,
    ): void {
        $this->api->send('messages/delete', get_defined_vars());
    }
}
