<main>
  <h1><?= t('mail') ?></h1>
  <p><?= t('aboutMail') ?></p>
  <div class="cards">
    <?php foreach (mails($user) as $mail): ?>
      <article class="card">
        <b><?= t('mailSubject', $mail['from'], $mail['about']) ?></b>
        <pre><?= $mail['text'] === '' ? t('noText') : html($mail['text']) ?></pre>
        <a href="/inbox"><?= t('answer') ?></a>
      </article>
    <?php endforeach ?>
  </div>
</main>
