<?php
// Stands in for your site: accounts, listings, pages, and a sign-in without passwords. Do not copy the sign-in.

require __DIR__ . '/texts.php';

const ACCOUNTS = [
    'ann' => ['id' => 'ann', 'name' => 'Ann'],
    'bo' => ['id' => 'bo', 'name' => 'Bo'],
    'cy' => ['id' => 'cy', 'name' => 'Cy'],
];

const LISTINGS = [
    1 => ['id' => 1, 'seller' => ACCOUNTS['bo'], 'title' => 'Road bike', 'price' => '€240', 'emoji' => '🚲'],
    2 => ['id' => 2, 'seller' => ACCOUNTS['bo'], 'title' => 'Guitar', 'price' => '€90', 'emoji' => '🎸'],
    3 => ['id' => 3, 'seller' => ACCOUNTS['cy'], 'title' => 'Camera', 'price' => '€150', 'emoji' => '📷'],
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

function can_buy(array $user, array $listing): bool
{
    return $user['id'] !== $listing['seller']['id'];
}

/** What cards show of a listing, on the site and in the chat. */
function summary(array $listing): array
{
    return [
        'title' => $listing['title'],
        'text' => $listing['price'],
        'picture' => getenv('SITE_URL') . "/picture?listing={$listing['id']}",
        'link' => getenv('SITE_URL') . "/listing?listing={$listing['id']}",
    ];
}

function picture(array $listing): string
{
    return <<<SVG
        <svg xmlns="http://www.w3.org/2000/svg" width="320" height="180" viewBox="0 0 320 180">
          <rect width="320" height="180" fill="#dfe8f5"/>
          <text x="160" y="125" font-size="100" text-anchor="middle">{$listing['emoji']}</text>
        </svg>
        SVG;
}

/** The number for the header. The site works without it while the chat is down. */
function badge(array $user): string
{
    try {
        $count = unread_count($user);
        return $count > 0 ? " ($count)" : '';
    } catch (RuntimeException $error) {
        error_log($error->getMessage());
        return '';
    }
}

function show_page(string $page, ?array $listing = null): void
{
    $user = current_user();
    require __DIR__ . '/pages/header.php';
    require __DIR__ . "/pages/$page.php";
}
