<?php
$node = getenv('HY_URL') ?: 'http://127.0.0.1:8080';
$user = ['userId' => 'ann', 'name' => 'Ann']; // in your site: the user who is logged in
[$nonce, $time] = [bin2hex(random_bytes(8)), time()];
$signature = sha1(getenv('HY_SECRET') . $nonce . $time);
$response = file_get_contents("$node/user/getToken.json", false, stream_context_create(['http' => [
    'method' => 'POST',
    'header' => ['Content-Type: application/x-www-form-urlencoded', 'App-Key: ' . getenv('HY_KEY'),
        "Nonce: $nonce", "Timestamp: $time", "Signature: $signature"],
    'content' => http_build_query($user),
    'ignore_errors' => true,
]]));
$token = json_decode((string) $response)->token ?? exit(htmlspecialchars("No token from $node: $response"));
header('Cache-Control: no-store'); // the page contains the token
?>
<!doctype html>
<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Chat</title>
<script type="module" src="<?= htmlspecialchars($node) ?>/sdk/chat.js"></script>
<hongyan-chat token="<?= htmlspecialchars($token) ?>"></hongyan-chat>
