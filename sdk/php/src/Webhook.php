<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * Requests of webhooks, signed as https://www.standardwebhooks.com describes.
 *
 * @internal
 */
final class Webhook
{
    private const TOLERANCE_SECONDS = 300;

    /**
     * @param iterable<string, string|list<?string>> $headers
     * @return list<mixed> The events. `Backend` declares their shapes.
     */
    public static function verify(App $app, string $body, iterable $headers): array
    {
        $values = [];
        foreach ($headers as $name => $value) {
            $values[strtolower((string) $name)] = implode(' ', (array) $value);
        }
        $id = self::header($values, 'webhook-id');
        $timestamp = self::header($values, 'webhook-timestamp');
        // While the app has several secrets, there is a signature for each.
        $signatures = explode(' ', self::header($values, 'webhook-signature'));

        $expected = 'v1,' . base64_encode(hash_hmac('sha256', "$id.$timestamp.$body", $app->secret, true));
        if (!array_filter($signatures, fn (string $given): bool => hash_equals($expected, $given))) {
            throw new WebhookError(
                "The signature is wrong. Check the app's secret, and pass the body as it has arrived.",
            );
        }
        if (abs(time() - (int) $timestamp) > self::TOLERANCE_SECONDS) {
            throw new WebhookError(
                'The timestamp is more than ' . self::TOLERANCE_SECONDS . " s from this machine's clock.",
            );
        }

        // A body is a JSON list of events, or a form with one event.
        return str_starts_with($body, '[') ? Json::parse($body) : [self::parseForm($body)];
    }

    /** @param array<string, string> $values */
    private static function header(array $values, string $name): string
    {
        if (($values[$name] ?? '') === '') {
            throw new WebhookError("The header $name is missing.");
        }
        return $values[$name];
    }

    /**
     * `parse_str` keeps only the last of repeated fields.
     *
     * @return array<string, mixed>
     */
    private static function parseForm(string $body): array
    {
        $event = [];
        $receivers = [];
        foreach (explode('&', $body) as $field) {
            [$name, $value] = array_map(urldecode(...), explode('=', $field, 2)) + ['', ''];
            $event[$name] = $value;
            if ($name === 'groupUserIds') {
                $receivers[] = $value;
            }
        }
        return $receivers ? ['groupUserIds' => $receivers] + $event : $event;
    }
}
