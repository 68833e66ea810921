<?php

// Runs one request of suite.js from each line of the input, with the package for PHP.

namespace Hongyan;

require __DIR__ . '/../../../../sdk/php/autoload.php';

// As in frameworks, a warning is an exception.
error_reporting(E_ALL);
set_error_handler(fn ($level, $message) => throw new \ErrorException($message));

/** The package finds this function before the global one. */
function time(): int
{
    return $GLOBALS['request']['now'] ?? \time();
}

function microtime(bool $asFloat): float
{
    return $GLOBALS['request']['now'] ?? \microtime($asFloat);
}

/** Records a pause of the package, in seconds, instead of waiting. */
function usleep(int $microseconds): void
{
    $GLOBALS['pauses'][] = $microseconds / 1e6;
}

function runMethod(Backend $backend, array $request, ?string $file): mixed
{
    $names = explode('.', $request['method']);
    $owner = count($names) > 1 ? $backend->{$names[0]} : $backend;
    $first = $file ?? $request['id'] ?? null;
    return $owner->{end($names)}(...($first === null ? [] : [$first]), ...$request['fields'] ?? []);
}

function prove(array $request): string
{
    $app = new App('', $request['signer']['key'], $request['signer']['secret'], 1);
    $parts = array_map(fn ($name) => $request[$name], ['route', 'query', 'body', 'time', 'until', 'nonce']);
    return Proof::make($app, ...$parts);
}

function tokenAfter(Backend $backend, array $request): string
{
    runMethod($backend, $request, null);
    return $backend->token($request['id']);
}

function answer(array $request): array
{
    try {
        $backend = new Backend(...$request['app'] + ['timeout' => 600]);
        $file = isset($request['file']) ? hex2bin($request['file']) : null;
        return ['value' => match ($request['job']) {
            'url' => $backend->url,
            'token' => $backend->token($request['userId'], ...$request['options'] ?? []),
            'call' => $backend->call($request['path'], $request['fields'] ?? [], $file),
            'method' => runMethod($backend, $request, $file),
            'tokenAfter' => tokenAfter($backend, $request),
            'proof' => prove($request),
            'webhook' => $backend->verifyWebhook($request['body'], $request['headers']),
            'text' => Message::text($request['message']),
        }];
    } catch (CallError $error) {
        $details = ['code' => $error->getCode(), 'kind' => $error->kind, 'reason' => $error->reason];
        return ['error' => 'call', 'message' => $error->getMessage()] + $details;
    } catch (WebhookError $error) {
        return ['error' => 'webhook', 'message' => $error->getMessage()];
    } catch (\InvalidArgumentException | \Error $error) {
        return ['error' => 'argument', 'message' => $error->getMessage()];
    }
}

while ($line = fgets(STDIN)) {
    $request = json_decode($line, true, flags: JSON_THROW_ON_ERROR);
    $pauses = [];
    $answer = answer($request);
    echo json_encode($answer + ['pauses' => $pauses], JSON_THROW_ON_ERROR), "\n";
}
