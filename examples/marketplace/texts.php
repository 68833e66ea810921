<?php

const TEXTS = [
    'en' => [
        'site' => 'Marketplace',
        'signInAs' => 'Sign in as',
        'signOut' => 'Sign out',
        'signInFirst' => 'Sign in to read and write messages.',
        'listings' => 'For sale',
        'soldBy' => 'Seller: %s',
        'yours' => 'This is your listing. The questions of buyers are under Messages.',
        'greeting' => 'Hello! Do you have a question about this item?',
        'inbox' => 'Messages',
        'mail' => 'Mail',
        'aboutMail' => 'A real site would send these mails.',
        'mailSubject' => '%s has written to you about “%s”',
        'noText' => '[A picture or a file]',
        'answer' => 'Read and answer',
    ],
    'zh' => [
        'site' => '二手市场',
        'signInAs' => '选择登录账号',
        'signOut' => '退出登录',
        'signInFirst' => '登录后即可收发消息。',
        'listings' => '在售商品',
        'soldBy' => '卖家：%s',
        'yours' => '这是你发布的商品。买家的咨询在“消息”中。',
        'greeting' => '你好！对这件商品有什么想问的吗？',
        'inbox' => '消息',
        'mail' => '邮件',
        'aboutMail' => '真实的网站会把这些邮件发送出去。',
        'mailSubject' => '%s 就“%s”给你发来了消息',
        'noText' => '[图片或文件]',
        'answer' => '查看并回复',
    ],
];

function language(): string
{
    return str_starts_with($_SERVER['HTTP_ACCEPT_LANGUAGE'] ?? '', 'zh') ? 'zh' : 'en';
}

/** A text in the browser's language, escaped for HTML. */
function t(string $key, string ...$values): string
{
    return html(sprintf(TEXTS[language()][$key], ...$values));
}
