<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * One request to a node, and the failures that all calls have in common.
 *
 * @internal
 */
final class Request
{
    public const NO_ANSWER = 0;
    private const UNAUTHORIZED = 401;
    private const MAX_PROOF_LIFETIME_SECONDS = 300;

    /** @param string $path The name of the call in errors. */
    private function __construct(
        public readonly string $path,
        private readonly string $route,
        private readonly string $query,
        private readonly string $type,
        private readonly string $body,
    ) {
    }

    /** @param array<string, mixed> $fields */
    public static function json(string $path, string $route, array $fields): self
    {
        return new self($path, $route, '', 'application/json', Json::encode((object) $fields));
    }

    /**
     * With a file, the fields are in the query.
     *
     * @param array<string, mixed> $fields
     */
    public static function file(string $path, string $route, array $fields, string $bytes): self
    {
        return new self($path, $route, http_build_query($fields, '', '&'), 'application/octet-stream', $bytes);
    }

    /**
     * Sends the request.
     *
     * @return array{int, ?array<string, mixed>} The status, and the body if it is a JSON object.
     */
    public function post(App $app): array
    {
        [$status, $answer] = $this->postOnce($app);
        if ($status !== self::UNAUTHORIZED || !is_int($answer['nodeTime'] ?? null)) {
            return [$status, $answer];
        }

        // The node has refused the time of the proof, so the request has had no effect.
        $app->clockOffset = $answer['nodeTime'] - self::now();
        return $this->postOnce($app);
    }

    /** @return array{int, ?array<string, mixed>} */
    private function postOnce(App $app): array
    {
        $url = $app->url . $this->route . ($this->query === '' ? '' : "?$this->query");
        $options = [
            'method' => 'POST',
            'header' => $this->headers($app),
            'content' => $this->body,
            'timeout' => $app->timeout,
            'ignore_errors' => true,
            // A redirect would pass the request to another host.
            'follow_location' => 0,
        ];

        // PHP reports a failure as a warning, which frameworks turn into exceptions of their own.
        set_error_handler(function (int $level, string $warning): bool {
            // A node that refuses an upload answers at once, and closes the connection.
            if (str_contains($warning, 'Send of ')) {
                return true;
            }
            throw $this->noAnswer('no answer: ' . preg_replace('/^\w+\(.*?\): /', '', $warning));
        }, E_WARNING | E_NOTICE);
        try {
            $stream = fopen($url, 'r', false, stream_context_create(['http' => $options]));
            assert($stream !== false);
            $text = (string) stream_get_contents($stream);
            $details = stream_get_meta_data($stream);
        } finally {
            restore_error_handler();
        }

        if ($details['timed_out']) {
            throw $this->noAnswer('no answer: timed out');
        }
        $statusLine = $details['wrapper_data'][0] ?? '';
        $status = (int) (explode(' ', $statusLine)[1] ?? 0);
        return [$status, str_starts_with($text, '{') ? Json::parse($text) : null];
    }

    public function notFromNode(int $status): CallError
    {
        return $this->noAnswer("the answer with status $status is not from a node");
    }

    private function noAnswer(string $reason): CallError
    {
        return new CallError($this->path, self::NO_ANSWER, $reason, 'no_answer');
    }

    private static function now(): int
    {
        return (int) (microtime(true) * 1000);
    }

    /**
     * The proof expires with the timeout, so a call that was given up cannot begin later.
     *
     * @return list<string>
     */
    private function headers(App $app): array
    {
        $now = self::now();
        $time = $now + $app->clockOffset;
        $until = $time + (int) (min($app->timeout, self::MAX_PROOF_LIFETIME_SECONDS) * 1000);
        $proof = Proof::make($app, $this->route, $this->query, $this->body, $time, $until, bin2hex(random_bytes(16)));
        return [
            "App-Key: $app->key",
            "Hongyan-Proof: $proof",
            // `user/token/expire` converts its `time` by this header, so it is not corrected.
            "Timestamp: $now",
            "Content-Type: $this->type",
            'Content-Length: ' . strlen($this->body),
        ];
    }
}
