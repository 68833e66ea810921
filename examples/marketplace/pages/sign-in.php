<main>
  <h1><?= t('signInFirst') ?></h1>
</main>
