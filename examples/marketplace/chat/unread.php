<?php // The webhook `unread`. Throws if its signature is wrong. An event can arrive again, with the same id.

foreach (HONGYAN->verifyWebhook(file_get_contents('php://input'), getallheaders()) as $event) {
    $mail = ['from' => $event['message']['from'], 'text' => $event['message']['text']];
    mail_once($event['id'], $event['user'], $mail + ['about' => $event['subject']['title'] ?? '']);
}
