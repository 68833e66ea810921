<?php

declare(strict_types=1);

namespace Hongyan;

use InvalidArgumentException;
use JsonException;

/**
 * JSON that contains the texts of users.
 *
 * @internal
 */
final class Json
{
    /** Skips other escapes and complete surrogate pairs, and matches half of a pair. */
    private const HALF_PAIR = '/(?:\\\\[^u]|\\\\ud[89ab]\w\w\\\\ud[c-f]\w\w)(*SKIP)(*FAIL)|\\\\ud[89a-f]\w\w/i';

    /** Returns `null` if it is not JSON. A client that cuts an emoji leaves half of a pair, which PHP alone refuses. */
    public static function parse(string $json): mixed
    {
        $repaired = (string) preg_replace(self::HALF_PAIR, "\u{FFFD}", $json);
        return json_decode($repaired, true, flags: JSON_BIGINT_AS_STRING);
    }

    /** PHP would encode an empty array, or one with the keys 0, 1, 2, as a list. Other values stay as they are. */
    public static function object(mixed $value): mixed
    {
        return is_array($value) ? (object) $value : $value;
    }

    public static function encode(mixed $value): string
    {
        try {
            return json_encode($value, JSON_THROW_ON_ERROR | JSON_UNESCAPED_UNICODE | JSON_UNESCAPED_SLASHES);
        } catch (JsonException $error) {
            $hint = $error->getCode() === JSON_ERROR_UTF8 ? ' Cut texts with mb_substr, not with substr.' : '';
            throw new InvalidArgumentException("A value cannot be sent: {$error->getMessage()}.$hint", 0, $error);
        }
    }
}
