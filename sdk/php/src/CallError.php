<?php

declare(strict_types=1);

namespace Hongyan;

use RuntimeException;

/** A call has failed. */
final class CallError extends RuntimeException
{
    /**
     * @param int $code The HTTP status, or RongCloud's code after `call`. It is 0 if no node has answered.
     *     After 0, 500, 503 and 1000, the call may have had an effect.
     * @param string $reason The node's message, or why there is no answer.
     * @param ?string $kind The node's `error`, such as `not_found`. `no_answer` if no node has answered, and `old_node`
     *     if the node is older than the package. `null` if the node has refused a `call`, whose errors have no kind.
     */
    public function __construct(
        string $path,
        int $code,
        public readonly string $reason,
        public readonly ?string $kind = null,
    ) {
        parent::__construct("$path failed with code $code: $reason", $code);
    }
}
