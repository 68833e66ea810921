<?php
// Stands in for your site: sessions, pages, and a sign-in without passwords. Do not copy the sign-in.

require __DIR__ . '/data.php';
require __DIR__ . '/texts.php';

/** The CSS classes of each page. */
const LAYOUTS = [
    'home' => 'stack',
    'member' => 'stack',
    'listing' => 'listing',
    'inbox' => 'fills-window',
    'mail' => 'stack narrow',
    'sign-in' => 'stack narrow',
];

// Errors go to the terminal, and never to visitors.
ini_set('display_errors', '0');
ini_set('log_errors', '1');
ini_set('error_log', '/dev/stderr');

function refuse(int $status): never
{
    http_response_code($status);
    exit;
}

function send(string $type, string $body): void
{
    header("Content-Type: $type");
    echo $body;
}

function html(string $text): string
{
    return htmlspecialchars($text, ENT_QUOTES | ENT_SUBSTITUTE);
}

/** A value as code for a `script` element, which no text in it can end. */
function json(mixed $value): string
{
    return json_encode($value, JSON_HEX_TAG | JSON_THROW_ON_ERROR);
}

function open_session(): void
{
    // With SameSite, a POST from another site has no session.
    $cookie = ['cookie_samesite' => 'Lax', 'cookie_httponly' => true, 'use_strict_mode' => true];
    session_start($cookie + ['save_path' => getenv('SITE_DATA')]);
}

function sign_in(mixed $account): void
{
    open_session();
    session_regenerate_id(true);
    $_SESSION['account'] = is_string($account) ? $account : '';
}

function current_user(): ?array
{
    if (isset($_COOKIE[session_name()]) && session_status() === PHP_SESSION_NONE) {
        open_session();
    }
    return ACCOUNTS[$_SESSION['account'] ?? ''] ?? null;
}

function requested_listing(): array
{
    return LISTINGS[(int) ($_GET['listing'] ?? 0)] ?? refuse(404);
}

function requested_member(): array
{
    return ACCOUNTS[(string) filter_input(INPUT_GET, 'id')] ?? refuse(404);
}

function can_buy(array $user, array $listing): bool
{
    return $user['id'] !== $listing['seller']['id'];
}

/** The session names the buyer, and the listing its seller. So nobody can enter the conversation of others. */
function requested_deal(): array
{
    $buyer = current_user() ?? refuse(401);
    $listing = requested_listing();
    can_buy($buyer, $listing) or refuse(403);
    return [$listing, $buyer, $listing['seller']];
}

function receive_webhook(string $handler): void
{
    try {
        require $handler;
    } catch (Hongyan\WebhookError) {
        refuse(401);
    }
}

/** What cards show of a listing, on the site and in the chat. */
function summary(array $listing): array
{
    return [
        'title' => $listing['title'],
        'text' => $listing['price'],
        'picture' => getenv('SITE_URL') . $listing['picture'],
        'link' => getenv('SITE_URL') . "/listing?listing={$listing['id']}",
    ];
}

function show_page(string $page, ?array $listing = null, ?array $member = null): void
{
    $user = current_user();
    $is_buyer = $user && $listing && can_buy($user, $listing);
    $listings = array_filter(LISTINGS, fn($item) => !$member || $item['seller'] === $member);
    require __DIR__ . '/pages/layout.php';
}
