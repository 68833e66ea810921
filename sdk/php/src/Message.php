<?php

declare(strict_types=1);

namespace Hongyan;

use InvalidArgumentException;

/** The plain text of a message. The sender chooses the content, so it can have any form. */
final class Message
{
    /** By class: the members of the content that a notification shows. The first that is not blank counts. */
    private const TEXT_MEMBERS = [
        'RC:TxtMsg' => ['content'],
        'RC:ReferenceMsg' => ['content'],
        'RC:StreamMsg' => ['content'],
        'RC:ImgTextMsg' => ['title'],
        'RC:ImgMsg' => ['caption'],
        'RC:GIFMsg' => ['caption'],
        'RC:SightMsg' => ['caption'],
        'RC:FileMsg' => ['caption', 'name'],
        'RC:LBSMsg' => ['poi'],
    ];

    /**
     * Returns the text of a message, or `''` if it has none. A user has written it, so escape it in HTML.
     *
     * @param array<string, mixed> $message From a webhook or the server API, or an event that has one.
     */
    public static function text(array $message): string
    {
        if (array_is_list($message) && $message !== []) {
            throw new InvalidArgumentException('Pass one message or event, not a list.');
        }
        if (is_array($message['message'] ?? null)) {
            return self::text($message['message']);
        }
        // The node adds this to a message in Markdown.
        if (is_string($message['plainText'] ?? null)) {
            return $message['plainText'];
        }
        // A message of the plain calls.
        if (is_string($message['text'] ?? null) && !isset($message['objectName'])) {
            return $message['text'];
        }

        $class = $message['objectName'] ?? $message['msgType'] ?? $message['classname'] ?? '';
        $content = self::members($message['content'] ?? null);

        foreach (self::TEXT_MEMBERS[$class] ?? [] as $name) {
            $value = $content[$name] ?? null;
            // Chats show a number like a text.
            if ((is_string($value) || is_numeric($value)) && trim((string) $value) !== '') {
                return (string) $value;
            }
        }
        return '';
    }

    /**
     * A content is an object, its JSON, or a bare text. Some clients encode it twice.
     *
     * @return array<mixed>
     */
    private static function members(mixed $content): array
    {
        if (!is_string($content)) {
            return (array) $content;
        }

        $parsed = Json::parse($content);
        if (is_string($parsed)) {
            $inner = Json::parse($parsed);
            return is_array($inner) && isset($inner['content']) ? $inner : ['content' => $parsed];
        }
        return is_array($parsed) ? $parsed : ['content' => $content];
    }
}
