<?php // What the chat's routes and its element share.

require __DIR__ . '/../../../sdk/php/autoload.php'; // with Composer: vendor/autoload.php

const HONGYAN = new Hongyan\Backend();

function conversation_id(array $listing, array $buyer): string
{
    return "listing-{$listing['id']}-{$buyer['id']}";
}
