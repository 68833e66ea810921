<?php // Creates the conversation of $buyer and $seller about $listing. A repetition changes nothing.

HONGYAN->users->put($seller['id'], name: $seller['name']); // the buyer sees a name before the first answer

$members = [$buyer['id'] => 'write', $seller['id'] => 'write'];
HONGYAN->conversations->put(conversation_id($listing, $buyer), ...summary($listing), members: $members);
