<?php
// What a back end in PHP needs of Hongyan: tokens for its users, calls of the server API, and webhooks.

function base64url(string $bytes): string
{
    return rtrim(strtr(base64_encode($bytes), '+/', '-_'), '=');
}

/** A JWT for an hour. The scope says what it allows. */
function sign_token(array $user, array $scope): string
{
    $claims = ['iss' => getenv('HY_KEY'), 'aud' => 'hongyan', 'iat' => time(), 'exp' => time() + 3600];
    $claims += ['sub' => $user['id'], 'name' => $user['name'], 'scope' => $scope];
    $signed = base64url('{"alg":"HS256","typ":"JWT"}') . '.' . base64url(json_encode($claims));
    return $signed . '.' . base64url(hash_hmac('sha256', $signed, getenv('HY_SECRET'), true));
}

/** Calls the server API. Throws if the call fails. */
function hongyan(string $path, array $fields): array
{
    [$nonce, $time] = [bin2hex(random_bytes(8)), time()];
    $headers = ['Content-Type: application/json', 'App-Key: ' . getenv('HY_KEY'), "Nonce: $nonce", "Timestamp: $time"];
    $headers[] = 'Signature: ' . sha1(getenv('HY_SECRET') . $nonce . $time);

    $request = ['method' => 'POST', 'header' => $headers, 'content' => json_encode($fields)];
    $context = stream_context_create(['http' => $request + ['timeout' => 10, 'ignore_errors' => true]]);
    $response = file_get_contents(getenv('HY_URL') . "/$path.json", false, $context);
    $result = json_decode((string) $response, true);
    return ($result['code'] ?? 0) === 200 ? $result : throw new RuntimeException("$path failed: $response");
}

/** Whether Hongyan has signed this request in the last five minutes, as Standard Webhooks describes. */
function is_signed(string $body): bool
{
    $time = (int) ($_SERVER['HTTP_WEBHOOK_TIMESTAMP'] ?? 0);
    $signed = ($_SERVER['HTTP_WEBHOOK_ID'] ?? '') . ".$time.$body";
    $expected = 'v1,' . base64_encode(hash_hmac('sha256', $signed, getenv('HY_SECRET'), true));

    // While the app has several secrets, there is a signature for each.
    $signatures = explode(' ', $_SERVER['HTTP_WEBHOOK_SIGNATURE'] ?? '');
    return abs(time() - $time) < 300 && array_filter($signatures, fn($given) => hash_equals($expected, $given));
}
