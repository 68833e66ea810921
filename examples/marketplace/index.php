<?php
// The routes of a pretend marketplace. Its chat is in `chat/`.

require __DIR__ . '/site.php';
require __DIR__ . '/mail.php';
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
        // The session names the buyer, and the listing its seller. So nobody can enter the conversation of others.
        $buyer = current_user() ?? refuse(401);
        $listing = requested_listing();
        $seller = $listing['seller'];
        can_buy($buyer, $listing) or refuse(403);
        require __DIR__ . '/chat/prepare.php';
        break;
    case 'POST /chat/unread':
        try {
            require __DIR__ . '/chat/unread.php';
        } catch (Hongyan\WebhookError) {
            refuse(401);
        }
        break;

    case 'GET /site.css':
        send('text/css', file_get_contents(__DIR__ . '/../shared/site.css'));
        break;
    default:
        return false; // PHP's web server then looks for a file in `public/`
}
