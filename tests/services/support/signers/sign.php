<?php
// Signs tokens without a library, and prints them as JSON. The arguments are the key and the secret of an app.

[, $key, $secret] = $argv;

function base64url(string $bytes): string {
    return rtrim(strtr(base64_encode($bytes), '+/', '-_'), '=');
}

function signed_part($user, array $claims = []): string {
    global $key;
    $usual = ['iss' => $key, 'aud' => 'hongyan', 'sub' => $user, 'iat' => time(), 'exp' => time() + 3600];
    return base64url('{"typ":"JWT","alg":"HS256"}') . '.' . base64url(json_encode($claims + $usual));
}

function sign($user, array $claims = []): string {
    global $secret;
    $signed = signed_part($user, $claims);
    return $signed . '.' . base64url(hash_hmac('sha256', $signed, $secret, true));
}

$part = signed_part('ann');
echo json_encode([
    'full' => sign('ann', ['name' => '安 Smith', 'picture' => 'https://example.com/ann.png', 'iat' => microtime(true)]),
    'viewer' => sign(42, ['scope' => ['rooms' => [7 => 'read']]]),
    // PHP writes this as a list.
    'empty' => sign('cy', ['scope' => []]),
    'mistakes' => [
        [$part . '.' . base64url(hash_hmac('sha256', $part, $secret)), 'the 32 raw bytes'],
        [$part . '.' . base64_encode(hash_hmac('sha256', $part, $secret, true)), 'base64url, without ='],
        [sign('ann', ['exp' => date('c', time() + 3600)]), 'exp must be a number of seconds'],
        [sign('ann', ['scope' => ['rooms' => [0 => 'read']]]), 'scope.rooms must be an object'],
    ],
]);
