<?php

declare(strict_types=1);

namespace Hongyan;

use SensitiveParameter;

/**
 * The settings of a `Backend`, and what it has learned from the node.
 *
 * @internal
 */
final class App
{
    /** How far the node's clock is ahead, in milliseconds. */
    public int $clockOffset = 0;
    /** @var array<string|int, int|float> By user id, after a recent revocation. In seconds. */
    public array $earliestIat = [];

    public function __construct(
        public readonly string $url,
        public readonly string $key,
        #[SensitiveParameter] public readonly string $secret,
        public readonly float $timeout,
    ) {
    }

    /**
     * Keeps the secret out of `var_dump` and `print_r`.
     *
     * @return array<string, string>
     */
    public function __debugInfo(): array
    {
        return ['url' => $this->url, 'key' => $this->key];
    }
}
