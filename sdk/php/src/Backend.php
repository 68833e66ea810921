<?php

declare(strict_types=1);

namespace Hongyan;

use InvalidArgumentException;
use SensitiveParameter;

/**
 * Acts for one app: makes tokens, calls the server API and verifies webhooks.
 *
 * Pass the fields of a call as named arguments. An omitted field keeps its value, and `null` removes it.
 *
 * @phpstan-import-type Usage from Types
 * @phpstan-import-type WebhookEvent from Events
 */
final class Backend
{
    private const MAX_TIMEOUT_SECONDS = 24 * 86_400;

    /** The address of the node, without a slash at its end. */
    public readonly string $url;

    public readonly Users $users;
    public readonly Conversations $conversations;
    public readonly Messages $messages;
    public readonly Cards $cards;
    public readonly Pins $pins;
    public readonly Files $files;
    public readonly Polls $polls;
    public readonly Rooms $rooms;

    private readonly App $app;
    private readonly PlainApi $api;

    /**
     * @param ?string $url The address of a node. Default: the variable `HY_URL`, or `http://127.0.0.1:8080`.
     * @param ?string $key The app's key. Default: the variable `HY_KEY`.
     * @param ?string $secret The app's secret. Default: the variable `HY_SECRET`.
     * @param float $timeout How long each attempt of a call waits for the node, in seconds.
     */
    public function __construct(
        ?string $url = null,
        ?string $key = null,
        #[SensitiveParameter] ?string $secret = null,
        float $timeout = 10,
    ) {
        $url ??= self::variable('HY_URL') ?: 'http://127.0.0.1:8080';
        $key ??= self::variable('HY_KEY');
        $secret ??= self::variable('HY_SECRET');

        if ($key === '') {
            throw new InvalidArgumentException("The app's key is missing. Pass it, or set HY_KEY.");
        }
        if ($secret === '') {
            throw new InvalidArgumentException("The app's secret is missing. Pass it, or set HY_SECRET.");
        }
        if (!preg_match('#^https?://[^/]#', $url)) {
            throw new InvalidArgumentException('The url must begin with http:// or https://.');
        }
        if (!($timeout > 0 && $timeout <= self::MAX_TIMEOUT_SECONDS)) {
            throw new InvalidArgumentException('The timeout must be more than 0, and at most 24 days.');
        }

        $this->url = rtrim($url, '/');
        $this->app = new App($this->url, $key, $secret, $timeout);
        $this->api = new PlainApi($this->app);

        $this->users = new Users($this->api);
        $this->conversations = new Conversations($this->api);
        $this->messages = new Messages($this->api);
        $this->cards = new Cards($this->api);
        $this->pins = new Pins($this->api);
        $this->files = new Files($this->api);
        $this->polls = new Polls($this->api);
        $this->rooms = new Rooms($this->api);
    }

    /**
     * Makes a token for a user. It needs no call to a node.
     *
     * @param ?string $picture The URL of the user's picture.
     * @param ?array<string, mixed> $scope What the token allows. Without it, the token has all rights of a user.
     * @param int $expiresIn In seconds.
     * @param ?int $pushExpiresIn How long a push registration with this token lasts, in seconds from now.
     *     Only for a token with a scope. Default: 30 days.
     */
    public function token(
        string|int $userId,
        ?string $name = null,
        ?string $picture = null,
        ?array $scope = null,
        int $expiresIn = 3600,
        ?int $pushExpiresIn = null,
    ): string {
        return Token::sign($this->app, $userId, $name, $picture, $scope, $expiresIn, $pushExpiresIn);
    }

    /**
     * Returns the app's usage by day, and its total. Days are in UTC.
     *
     * @param string|Omitted $month Such as `2027-01`.
     * @param string|Omitted $from Instead of a month: the first day, such as `2027-01-01`.
     * @param string|Omitted $to The last day.
     * @return Usage
     * @throws CallError
     */
    public function usage(
        string|Omitted $month = Omitted::Value,
        string|Omitted $from = Omitted::Value,
        string|Omitted $to = Omitted::Value,
    ): array {
        return $this->api->send('usage/get', get_defined_vars());
    }

    /**
     * Makes one of RongCloud's calls once, and returns its response.
     *
     * @param string $path Such as `group/join`.
     * @param array<string, mixed> $fields Its parameters, with lists, booleans and objects as they are.
     * @param ?string $file The bytes of a file, only for `file/upload`.
     * @return array<string, mixed>
     * @throws CallError
     */
    public function call(string $path, array $fields = [], ?string $file = null): array
    {
        return Call::send($this->app, $path, $fields, $file);
    }

    /**
     * Returns the events of a webhook's request.
     *
     * @param string $body Exactly as it has arrived.
     * @param iterable<string, string|list<?string>> $headers
     * @return list<WebhookEvent>
     * @throws WebhookError Unless a node has signed the request in the last five minutes.
     */
    public function verifyWebhook(string $body, iterable $headers): array
    {
        return Webhook::verify($this->app, $body, $headers);
    }

    /** Loaders of `.env` files fill `$_ENV`, which `getenv` does not read. */
    private static function variable(string $name): string
    {
        return (string) ($_ENV[$name] ?? getenv($name));
    }
}
