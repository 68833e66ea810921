<div class="stack">
  <img class="picture" src="<?= html(summary($listing)['picture']) ?>" alt="">
  <div class="title-row">
    <h1><?= html($listing['title']) ?></h1>
    <span class="price"><?= html($listing['price']) ?></span>
  </div>
  <p><?= html($listing['about']) ?></p>
  <a class="byline" href="/member?id=<?= html($listing['seller']['id']) ?>">
    <span class="avatar"><?= html($listing['seller']['name'][0]) ?></span>
    <b><?= t('soldBy', $listing['seller']['name']) ?></b>
  </a>
  <?php if ($is_buyer): ?>
    <form class="offer" method="post" action="/chat/offer?listing=<?= (int) $listing['id'] ?>">
      <label><?= t('yourOffer') ?> <input name="amount" type="number" min="1" max="<?= MAX_OFFER_EUROS ?>" required></label>
      <button class="primary"><?= t('makeOffer') ?></button>
    </form>
  <?php endif ?>
</div>
<?php if (!$is_buyer): ?>
  <p class="card"><?= t($user ? 'yours' : 'signInFirst') ?></p>
<?php endif ?>
