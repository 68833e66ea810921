<?php // Sends the $offer of $buyer as a card, which only $seller can answer.

HONGYAN->messages->send(conversation: conversation_id($listing, $buyer), from: $buyer['id'], text: $offer['text'], card: [
    'buttons' => [['id' => 'accept', 'label' => $texts['accept'], 'style' => 'primary'], ['id' => 'decline', 'label' => $texts['decline']]],
    'for' => [$seller['id']],
    'data' => $offer['id'],
]);
