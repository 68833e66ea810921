<main>
  <h1><?= t('listings') ?></h1>
  <div class="cards">
    <?php foreach (LISTINGS as $listing): $card = summary($listing) ?>
      <a class="card" href="<?= html($card['link']) ?>">
        <img class="picture" src="<?= html($card['picture']) ?>" alt="">
        <b><?= html($card['title']) ?></b> <?= html($card['text']) ?><br>
        <?= t('soldBy', $listing['seller']['name']) ?>
      </a>
    <?php endforeach ?>
  </div>
</main>
