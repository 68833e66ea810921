<?php // The inbox shows all conversations, and a listing its own. Elsewhere, the element is hidden, and only counts. ?>
<hongyan-chat count="all" <?= $page === 'inbox' || $is_buyer ? '' : 'hidden' ?>
  <?php if ($is_buyer): ?>group="<?= html(group_id($listing, $user)) ?>" greeting="<?= t('greeting') ?>"<?php endif ?>>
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

  // This also ends the chat in other tabs. If the chat's script is missing, the call throws, and the form is sent.
  document.querySelector('#sign-in').addEventListener('submit', (event) => {
    chat.logout().finally(() => event.target.submit());
    event.preventDefault();
  });
</script>
