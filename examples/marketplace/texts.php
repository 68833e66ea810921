<?php

const TEXTS = [
    'en' => [
        'site' => 'Second Round',
        'headline' => 'Good things, ready for a second round',
        'lead' => 'Buy from people nearby. Ask the seller anything before you meet.',
        'signInAs' => 'Sign in as',
        'signOut' => 'Sign out',
        'signInFirst' => 'Sign in to read and write messages.',
        'listings' => 'For sale',
        'soldBy' => 'Seller: %s',
        'memberSince' => 'Member since %s',
        'browse' => 'Find something to ask about',
        'yours' => 'This is your listing. The questions of buyers are under Messages.',
        'greeting' => 'Hello! Do you have a question about this item?',
        'yourOffer' => 'Your price in €',
        'makeOffer' => 'Make an offer',
        'offerText' => 'I offer €%d for “%s”.',
        'accept' => 'Accept',
        'decline' => 'Decline',
        'accepted' => 'Offer accepted',
        'declined' => 'Offer declined',
        'inbox' => 'Messages',
        'mail' => 'Mail',
        'aboutMail' => 'A real site would send these mails.',
        'mailSubject' => '%s has written to you about “%s”',
        'noText' => '[A picture or a file]',
        'answer' => 'Read and answer',
        // Replaces texts of the chat.
        'wording' => [
            'list.title' => 'Buying and selling',
            'thread.none.select' => 'Pay only after you have seen the item.',
        ],
    ],
    'zh' => [
        'site' => '二手市场',
        'headline' => '让好物再转一圈',
        'lead' => '买附近的闲置，见面之前先和卖家聊聊。',
        'signInAs' => '选择登录账号',
        'signOut' => '退出登录',
        'signInFirst' => '登录后即可收发消息。',
        'listings' => '在售商品',
        'soldBy' => '卖家：%s',
        'memberSince' => '%s 年加入',
        'browse' => '去逛逛，向卖家提问',
        'yours' => '这是你发布的商品。买家的咨询在“消息”中。',
        'greeting' => '你好！对这件商品有什么想问的吗？',
        'yourOffer' => '你的出价（€）',
        'makeOffer' => '出价',
        'offerText' => '我想以 €%d 买下“%s”。',
        'accept' => '接受',
        'decline' => '拒绝',
        'accepted' => '已接受出价',
        'declined' => '已拒绝出价',
        'inbox' => '消息',
        'mail' => '邮件',
        'aboutMail' => '真实的网站会把这些邮件发送出去。',
        'mailSubject' => '%s 就“%s”给你发来了消息',
        'noText' => '[图片或文件]',
        'answer' => '查看并回复',
        'wording' => [
            'list.title' => '交易消息',
            'thread.none.select' => '请当面验货后再付款。',
        ],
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
