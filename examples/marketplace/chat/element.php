<?php // The inbox shows all conversations, and a listing its own. Elsewhere, the element is hidden, and only counts. ?>
<hongyan-chat count="all" logout-form="sign-in" <?= $page === 'inbox' || $is_buyer ? '' : 'hidden' ?>
  <?php if ($is_buyer): ?>group="<?= html(conversation_id($listing, $user)) ?>" greeting="<?= t('greeting') ?>"<?php endif ?>>
  <a slot="empty" class="button primary" href="/"><?= t('browse') ?></a>
</hongyan-chat>
<script type="module" src="<?= html(HONGYAN->url) ?>/sdk/chat.js"></script>
<script type="module">
  const chat = document.querySelector('hongyan-chat');
  <?php if ($is_buyer): ?>
    chat.subject = <?= json(summary($listing)) ?>;
    chat.prepare = () => fetch('/chat/prepare?listing=<?= (int) $listing['id'] ?>', { method: 'POST' });
  <?php endif ?>
  chat.texts = <?= json(TEXTS[language()]['wording']) ?>;
  chat.getToken = () => fetch('/chat/token', { method: 'POST' });
  chat.addEventListener('unread', ({ detail }) => (document.querySelector('#unread').textContent = detail.total || ''));
  chat.addEventListener('person', ({ detail }) => location.assign(`/member?id=${encodeURIComponent(detail.user)}`));
</script>
