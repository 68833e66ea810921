<?php

declare(strict_types=1);

namespace Hongyan;

/**
 * The transport of the typed methods. It passes their fields on unchanged, because the node validates them.
 *
 * @internal
 */
final class PlainApi
{
    private const SUCCESS = 200;
    /** The node has refused the call for now. */
    private const BUSY_CODES = [429, 503];
    private const TEMPORARY_CODES = [Request::NO_ANSWER, ...self::BUSY_CODES];
    /** The shortest pause before each repeat. A random part of up to half as much spreads the repeats of callers. */
    private const PAUSES_MICROSECONDS = [500_000, 1_000_000];

    public function __construct(private readonly App $app)
    {
    }

    /**
     * @param string $path Such as `users/put`.
     * @param array<string, mixed> $fields
     * @return mixed The answer. The calling method declares its shape.
     */
    public function send(string $path, array $fields, bool $isRepeatable = true): mixed
    {
        $given = array_filter($fields, fn (mixed $value): bool => $value !== Omitted::Value);
        $request = Request::json($path, "/api/$path", $given);
        return $isRepeatable ? $this->attemptWithRepeats($request, self::TEMPORARY_CODES) : $this->attempt($request);
    }

    /** Makes a call that revokes the tokens of a user, and keeps the next token from being refused too. */
    public function revoke(string $path, string|int $id): void
    {
        Token::rememberRevocation($this->app, $id, $this->send($path, ['id' => $id])['tokensFrom']);
    }

    /** @param array<string, mixed> $fields */
    public function upload(string $path, array $fields, string $bytes): mixed
    {
        // An upload without an answer may have stored the file.
        return $this->attemptWithRepeats(Request::file($path, "/api/$path", $fields, $bytes), self::BUSY_CODES);
    }

    /**
     * @param list<int> $codes Of the failures to repeat.
     * @return array<string, mixed>
     */
    private function attemptWithRepeats(Request $request, array $codes): array
    {
        foreach (self::PAUSES_MICROSECONDS as $pause) {
            try {
                return $this->attempt($request);
            } catch (CallError $error) {
                if (!in_array($error->getCode(), $codes, true)) {
                    throw $error;
                }
            }
            usleep($pause + random_int(0, intdiv($pause, 2)));
        }
        return $this->attempt($request);
    }

    /** @return array<string, mixed> */
    private function attempt(Request $request): array
    {
        [$status, $answer] = $request->post($this->app);

        if ($answer !== null && $status === self::SUCCESS) {
            return $answer;
        }
        if (is_string($answer['error'] ?? null) && is_string($answer['message'] ?? null)) {
            throw new CallError($request->path, $status, $answer['message'], $answer['error']);
        }
        // A node before 0.7 answers in RongCloud's format that it has no such call.
        if (($answer['code'] ?? null) === 404 && isset($answer['errorMessage'])) {
            $reason = 'the node is older than this package. Upgrade all nodes to 0.7 or later.';
            throw new CallError($request->path, $status, $reason, 'old_node');
        }
        throw $request->notFromNode($status);
    }
}
