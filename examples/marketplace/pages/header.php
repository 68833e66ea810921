<!doctype html>
<html lang="<?= language() ?>">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title><?= t('site') ?></title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/site.css">

<header>
  <a class="brand" href="/"><?= t('site') ?></a>
  <?php if ($user): ?>
    <a href="/inbox"><?= t('inbox') ?><?= $page === 'inbox' ? '' : badge($user) ?></a>
    <a href="/mail"><?= t('mail') ?></a>
  <?php endif ?>
  <form id="sign-in" method="post" action="/sign-in">
    <?php if ($user): ?>
      <?= html($user['name']) ?>
      <button><?= t('signOut') ?></button>
    <?php else: ?>
      <?= t('signInAs') ?>
      <?php foreach (ACCOUNTS as $account): ?>
        <button name="account" value="<?= html($account['id']) ?>"><?= html($account['name']) ?></button>
      <?php endforeach ?>
    <?php endif ?>
  </form>
</header>
