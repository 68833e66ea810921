<?php

declare(strict_types=1);

namespace Hongyan;

use InvalidArgumentException;

/**
 * Tokens of users: JSON Web Tokens with the claims of docs/public-site.md.
 *
 * @internal
 */
final class Token
{
    private const MIN_SECRET_BYTES = 32;

    /**
     * Notes that the user's next tokens need an `iat` from `$tokensFrom` on. Forgets the times that have passed.
     *
     * @param int $tokensFrom In milliseconds.
     */
    public static function rememberRevocation(App $app, string|int $userId, int $tokensFrom): void
    {
        $now = self::nodeSeconds($app);
        $app->earliestIat = array_filter($app->earliestIat, fn (int|float $iat): bool => $iat > $now);
        $app->earliestIat[$userId] = max($tokensFrom / 1000, $app->earliestIat[$userId] ?? 0);
    }

    /** @param ?array<string, mixed> $scope */
    public static function sign(
        App $app,
        string|int $userId,
        ?string $name,
        ?string $picture,
        ?array $scope,
        int $expiresIn,
        ?int $pushExpiresIn,
    ): string {
        if ($expiresIn <= 0) {
            throw new InvalidArgumentException(
                'The lifetime of a token must be a whole number of seconds, more than 0.',
            );
        }
        if ($pushExpiresIn !== null && $pushExpiresIn <= 0) {
            throw new InvalidArgumentException(
                'The lifetime of push must be a whole number of seconds, more than 0.',
            );
        }
        if (strlen($app->secret) < self::MIN_SECRET_BYTES) {
            throw new InvalidArgumentException(
                "To sign tokens, the app's secret needs " . self::MIN_SECRET_BYTES . ' characters or more.',
            );
        }

        $iat = max(self::nodeSeconds($app), $app->earliestIat[$userId] ?? 0);
        $now = (int) $iat;
        $claims = [
            'iss' => $app->key,
            'aud' => 'hongyan',
            'sub' => self::idText($userId),
            'iat' => $iat,
            'exp' => $now + $expiresIn,
            'push_exp' => $pushExpiresIn === null ? null : $now + $pushExpiresIn,
            'jti' => bin2hex(random_bytes(16)),
            'name' => $name,
            'picture' => $picture,
            'scope' => $scope === null ? null : self::scopeClaim($scope),
        ];
        $given = array_filter($claims, fn (mixed $value): bool => $value !== null);

        $signed = self::base64url('{"alg":"HS256","typ":"JWT"}') . '.' . self::base64url(Json::encode($given));
        return $signed . '.' . self::base64url(hash_hmac('sha256', $signed, $app->secret, true));
    }

    /**
     * The keys of an array decide whether PHP encodes it as a list or an object. The node takes only one of them.
     *
     * @param array<string, mixed> $scope
     */
    private static function scopeClaim(array $scope): object
    {
        if (array_filter(array_keys($scope), is_int(...)) !== []) {
            throw new InvalidArgumentException("The scope of a token needs keys, such as ['groups' => true].");
        }
        if (is_array($scope['rooms'] ?? null)) {
            $scope['rooms'] = (object) $scope['rooms'];
        }
        if (is_array($scope['private'] ?? null)) {
            $scope['private'] = array_map(self::idText(...), array_values($scope['private']));
        }
        return (object) $scope;
    }

    /** The node's time in whole seconds, as far as a call has shown it. */
    private static function nodeSeconds(App $app): int
    {
        return (int) (microtime(true) + $app->clockOffset / 1000);
    }

    private static function idText(mixed $id): string
    {
        if (is_int($id) || (is_string($id) && $id !== '')) {
            return (string) $id;
        }
        throw new InvalidArgumentException('A user id must be a whole number, or a text that is not empty.');
    }

    private static function base64url(string $bytes): string
    {
        return rtrim(strtr(base64_encode($bytes), '+/', '-_'), '=');
    }
}
