<?php
// Stands in for your table of offers. An offer is a file.

const MAX_OFFER_EUROS = 100_000;

function requested_amount(): int
{
    $range = ['min_range' => 1, 'max_range' => MAX_OFFER_EUROS];
    return filter_input(INPUT_POST, 'amount', FILTER_VALIDATE_INT, ['options' => $range]) ?: refuse(400);
}

function offer_file(string $id): string
{
    return getenv('SITE_DATA') . '/offer-' . hash('sha256', $id);
}

function save_offer(array $offer): array
{
    if (!file_put_contents(offer_file($offer['id']), json_encode($offer), LOCK_EX)) {
        throw new RuntimeException("cannot store the offer {$offer['id']}");
    }
    return $offer;
}

function create_offer(array $listing, int $amount): array
{
    $text = sprintf(TEXTS[language()]['offerText'], $amount, $listing['title']);
    return save_offer(['id' => bin2hex(random_bytes(12)), 'text' => $text, 'language' => language()]);
}

/**
 * Stores the seller's first decision, and returns it in words. An event can arrive twice, and the seller can select
 * both buttons before the card is closed. In a database, use `UPDATE … WHERE decision IS NULL`.
 */
function decide_once(string $id, string $button): string
{
    $offer = json_decode(file_get_contents(offer_file($id)), true, flags: JSON_THROW_ON_ERROR);
    $offer = save_offer($offer + ['decision' => $button]);
    return TEXTS[$offer['language']][$offer['decision'] === 'accept' ? 'accepted' : 'declined'];
}
