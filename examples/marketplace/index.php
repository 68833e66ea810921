<?php
// The routes of a pretend marketplace. Its chat is in `chat/`.

require __DIR__ . '/site.php';
require __DIR__ . '/mail.php';
require __DIR__ . '/offers.php';
require __DIR__ . '/chat/backend.php';

switch ($_SERVER['REQUEST_METHOD'] . ' ' . parse_url($_SERVER['REQUEST_URI'], PHP_URL_PATH)) {
    case 'GET /':
        show_page('home');
        break;
    case 'GET /listing':
        show_page('listing', requested_listing());
        break;
    case 'GET /member':
        show_page('member', member: requested_member());
        break;
    case 'GET /inbox':
        show_page(current_user() ? 'inbox' : 'sign-in');
        break;
    case 'GET /mail':
        show_page(current_user() ? 'mail' : 'sign-in');
        break;
    case 'POST /sign-in':
        sign_in($_POST['account'] ?? null);
        header('Location: /', true, 303);
        break;

    case 'POST /chat/token':
        $user = current_user() ?? refuse(401);
        require __DIR__ . '/chat/token.php';
        break;
    case 'POST /chat/prepare':
        [$listing, $buyer, $seller] = requested_deal();
        require __DIR__ . '/chat/prepare.php';
        break;
    case 'POST /chat/offer':
        [$listing, $buyer, $seller] = requested_deal();
        $offer = create_offer($listing, requested_amount());
        $texts = TEXTS[language()];
        require __DIR__ . '/chat/prepare.php';
        require __DIR__ . '/chat/offer.php';
        header("Location: /listing?listing={$listing['id']}", true, 303);
        break;
    case 'POST /chat/answered':
        receive_webhook(__DIR__ . '/chat/answered.php');
        break;
    case 'POST /chat/unread':
        receive_webhook(__DIR__ . '/chat/unread.php');
        break;

    case 'GET /site.css':
        send('text/css', file_get_contents(__DIR__ . '/../shared/site.css'));
        break;
    default:
        return false; // PHP's web server then looks for a file in `public/`
}
