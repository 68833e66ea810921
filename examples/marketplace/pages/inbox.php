<main>
  <h1><?= t('inbox') ?></h1>
  <?php require __DIR__ . '/../chat/element.php' ?>
</main>
