<?php
require __DIR__ . '/../../sdk/php/autoload.php';
$hongyan = new Hongyan\Backend();
$token = $hongyan->token('ann', name: 'Ann'); // in your site: the user who is logged in
header('Cache-Control: no-store'); // the page contains the token
?>
<!doctype html>
<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Chat</title>
<script type="module" src="<?= htmlspecialchars($hongyan->url) ?>/sdk/chat.js"></script>
<hongyan-chat token="<?= htmlspecialchars($token) ?>"></hongyan-chat>
