<?php

declare(strict_types=1);

namespace Hongyan;

use InvalidArgumentException;

/**
 * RongCloud's calls. Such a call is never repeated, because a failed one may have had an effect.
 *
 * @internal
 */
final class Call
{
    private const SUCCESS = 200;

    /**
     * @param array<string, mixed> $fields
     * @return array<string, mixed>
     */
    public static function send(App $app, string $path, array $fields, ?string $file): array
    {
        if (!preg_match('#^\w+(/\w+)*$#D', $path)) {
            throw new InvalidArgumentException('The path of a call must look like group/join.');
        }
        if (($path === 'file/upload') !== ($file !== null)) {
            throw new InvalidArgumentException('file/upload needs the bytes of a file, and other calls take none.');
        }

        $route = "/$path.json";
        $request = $file === null
            ? Request::json($path, $route, $fields)
            : Request::file($path, $route, $fields, $file);
        [$status, $answer] = $request->post($app);

        if (!is_int($answer['code'] ?? null)) {
            throw $request->notFromNode($status);
        }
        if ($answer['code'] === self::SUCCESS) {
            return $answer;
        }
        throw new CallError($path, $answer['code'], (string) ($answer['errorMessage'] ?? ''));
    }
}
