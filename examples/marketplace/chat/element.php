<?php // With $listing, the element shows the conversation about it. Otherwise it shows all conversations. ?>
<?php if ($listing): ?>
  <hongyan-chat group="<?= html(group_id($listing, $user)) ?>" greeting="<?= t('greeting') ?>"></hongyan-chat>
<?php else: ?>
  <hongyan-chat></hongyan-chat>
<?php endif ?>
<script type="module" src="<?= html(getenv('HY_URL')) ?>/sdk/chat.js"></script>
<script type="module">
  const chat = document.querySelector('hongyan-chat');
  <?php if ($listing): ?>
    chat.subject = <?= json_encode(summary($listing), JSON_HEX_TAG) ?>;
    chat.prepare = () => fetch('/chat/prepare?listing=<?= (int) $listing['id'] ?>', { method: 'POST' });
  <?php endif ?>
  chat.getToken = () => fetch('/chat/token', { method: 'POST' });
</script>
