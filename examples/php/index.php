<?php
require __DIR__ . '/../../sdk/php/autoload.php';
$hongyan = new Hongyan\Backend();
if ($_SERVER['REQUEST_METHOD'] === 'POST') {
    exit($hongyan->token('ann', name: 'Ann')); // in your site: the user who is logged in
}
?>
<!doctype html>
<meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Chat</title>
<script type="module" src="<?= htmlspecialchars($hongyan->url) ?>/sdk/chat.js"></script>
<hongyan-chat></hongyan-chat>
<script type="module">
  document.querySelector('hongyan-chat').getToken = () => fetch('', { method: 'POST' });
</script>
