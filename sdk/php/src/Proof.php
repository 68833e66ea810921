<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * The proof that a request is from the app's back end. It is valid for one request, and until a time.
 *
 * @internal
 */
final class Proof
{
    /**
     * Returns the value of the `Hongyan-Proof` header of a `POST`.
     *
     * @param string $route Without the prefix of a proxy.
     * @param int $time Like `$until` in milliseconds, by the clock of the node.
     */
    public static function make(
        App $app,
        string $route,
        string $query,
        string $body,
        int $time,
        int $until,
        string $nonce,
    ): string {
        $bodyHash = hash('sha256', $body);
        // A key of its own keeps a proof from being valid as a token, or as the signature of a webhook.
        $proofKey = hash_hmac('sha256', 'hongyan call proof', $app->secret, true);

        $text = implode("\n", ['POST', $route, $query, $app->key, $time, $until, $nonce, $bodyHash]);
        $mac = hash_hmac('sha256', $text, $proofKey);
        return "$time.$until.$nonce.$bodyHash.$mac";
    }
}
