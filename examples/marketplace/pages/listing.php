<main class="with-chat">
  <div>
    <img class="picture" src="<?= html(summary($listing)['picture']) ?>" alt="">
    <h1><?= html($listing['title']) ?></h1>
    <?= html($listing['price']) ?> · <?= t('soldBy', $listing['seller']['name']) ?>
  </div>
  <?php if (!$user): ?>
    <p><?= t('signInFirst') ?></p>
  <?php elseif (can_buy($user, $listing)): ?>
    <?php require __DIR__ . '/../chat/element.php' ?>
  <?php else: ?>
    <p><?= t('yours') ?></p>
  <?php endif ?>
</main>
