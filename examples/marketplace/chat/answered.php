<?php // The webhook `cards`, with events `card.answered`. Throws if its signature is wrong.

foreach (HONGYAN->verifyWebhook(file_get_contents('php://input'), getallheaders()) as $event) {
    HONGYAN->cards->close(...$event['card'], note: decide_once($event['data'], $event['button']));
}
