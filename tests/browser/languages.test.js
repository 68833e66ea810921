/** Languages and wording, in the element and on the chat page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import english from '../../web/texts/en.json' with { type: 'json' };
import { LANGUAGES } from '../../web/texts/words.js';
import { say, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { AT_NOON, DESK, Person } from './support/person.js';
import { Visitor } from './support/site.js';
import { watchToasts } from './support/watch.js';
import { until } from '../support/wait.js';

useChatPage();

describe('the language of the element', () => {
  it('is requested together with the code, and no other one is', async (t) => {
    const visitor = await Visitor.of(t, '');
    const { page } = visitor;
    const held = [];
    await page.route('**/sdk/chat/**', (route) => held.push(route));
    await page.evaluate(
      (token) =>
        document.querySelector('main').insertAdjacentHTML('beforeend', `<hongyan-chat lang="de-AT" token="${token}">`),
      await Person.server.token('lena'),
    );
    const requested = () => held.map((route) => route.request().url().split('/sdk/chat/')[1]).sort();
    await until(() => held.length >= 3, 'three requests, although none has been answered');
    assert.deepEqual(requested(), ['lean/element.js', 'lean/list.js', 'texts/de.js']);
    await Promise.all(held.map((route) => route.continue()));
    await page.getByText('Noch keine Chats').waitFor();
    assert.deepEqual(
      requested().filter((name) => name.startsWith('texts/')),
      ['texts/de.js'],
    );

    // Only the first request finds an open connection, which the largest file uses best.
    const [code, texts] = await page.evaluate(() =>
      ['lean/element.js', 'texts/de.js'].map(
        (file) => performance.getEntriesByType('resource').find(({ name }) => name.endsWith(file)).startTime,
      ),
    );
    assert.ok(code <= texts, 'the code is requested before the texts');
    await visitor.leave();
  });

  it('sets clock and direction, and times follow the time zone', async (t) => {
    await say('lars', 'luz', 'Hello');
    const element = `<hongyan-chat with="lars" lang="en-US" token="${await Person.server.token('luz')}"></hongyan-chat>`;
    const visitor = await Visitor.of(t, element);
    const devtools = await visitor.context.newCDPSession(visitor.page);
    for (const timeZone of ['Europe/Berlin', 'Asia/Kolkata']) {
      await visitor.message('Hello').waitFor();
      await devtools.send('Emulation.setTimezoneOverride', { timezoneId: timeZone });
      await say('lars', 'luz', timeZone);
      const time = visitor.message(timeZone).locator('time');
      const expected = new Date(await time.getAttribute('datetime')).toLocaleTimeString('en-US', {
        timeStyle: 'short',
        timeZone,
      });
      assert.deepEqual((await time.textContent()).split(/\s/), expected.split(/\s/));
    }

    await visitor.run((chat) => void (chat.lang = 'ar'));
    await visitor.page.locator('.frame[dir=rtl][lang=ar]').getByPlaceholder('كتابة رسالة').waitFor();
    await visitor.run((chat) => void (chat.lang = 'he'));
    await visitor.page.locator('.frame[dir=ltr][lang=en]').getByPlaceholder('Write a message').waitFor();
    await visitor.leave();
  });

  it('takes the texts of the site as text, and warns of a wrong one', async (t) => {
    await say('lars', 'lotte', 'Hello');
    const element = `<hongyan-chat token="${await Person.server.token('lotte')}"></hongyan-chat>`;
    const visitor = await Visitor.of(t, element, { device: AT_NOON });
    const { page } = visitor;
    const warnings = [];
    page.on('console', (line) => line.type() === 'warning' && warnings.push(line.text()));
    await visitor.open('lars');

    const markup = (key) => `<marquee>${key}</marquee> **&amp;**`;
    const texts = Object.fromEntries(Object.keys(english).map((key) => [key, markup(key)]));
    await visitor.run((chat, own) => void (chat.texts = own), { ...texts, 'list.titel': 'Inbox', save: 'Keep {name}' });
    await page.getByPlaceholder(markup('compose.hint')).waitFor();
    await page.getByText(markup('today')).waitFor();
    await page.getByRole('button', { name: markup('list.new') }).click();
    await page.getByRole('dialog', { name: markup('new.title') }).waitFor();
    assert.equal(await page.locator('marquee').count(), 0);
    assert.deepEqual(warnings.sort(), [
      'hongyan-chat: bad_value: texts["list.titel"] is ignored: there is no text with this key',
      'hongyan-chat: bad_value: texts["save"] is ignored: it has no parameter {name}. Its parameters: none',
    ]);
    await visitor.leave();
  });
});

describe('the language of the chat page', () => {
  it('highlights a mention of everyone in any language', async () => {
    const lia = await Person.login('Lia');
    const mentions = Object.values(LANGUAGES).map(({ everyone }) => `@${everyone}`);
    for (const userId of ['lia', 'lars'])
      await Person.server.api('group/join', { userId, groupId: 'polyglots', groupName: 'Polyglots' });
    await Person.server.api('message/group/publish', {
      fromUserId: 'lars',
      toGroupId: 'polyglots',
      objectName: 'RC:TxtMsg',
      isMentioned: '1',
      content: JSON.stringify({ content: mentions.join(' '), mentionedInfo: { type: 1 } }),
    });
    await lia.open('Polyglots');
    await lia.message('@everyone').waitFor();
    assert.deepEqual(await lia.page.locator('.message .mention-me').allTextContents(), mentions);

    await Person.server.api('message/group/publish', {
      fromUserId: 'lars',
      toGroupId: 'polyglots',
      objectName: 'RC:TxtMsg',
      content: JSON.stringify({ content: '@الجميع are you coming?', mentionedInfo: { type: 1 } }),
    });
    await lia.page.locator('.chat-line bdi:dir(ltr)', { hasText: 'are you coming?' }).waitFor();
    await lia.leave();
  });

  it('has keywords for emoji', async () => {
    for (const language of Object.keys(LANGUAGES)) {
      const keywords = await (await fetch(`${Person.server.origin}/sdk/emoji-${language}.json`)).json();
      for (const emoji of ['😂', '❤️', '👍']) assert.ok(keywords[emoji].length > 0, `${emoji} in ${language}`);
    }
  });

  it('stays if another one cannot be loaded, and is there without a network', async () => {
    const leo = await Person.arrive('Leo', { ...DESK, locale: 'fr-CA', serviceWorkers: 'allow' });
    const { page, context } = leo;
    const choice = page.locator('[data-language]:visible');
    await page.getByLabel('Votre nom').fill('Leo');
    await page.keyboard.press('Enter');
    await page.locator('#chat').waitFor();
    assert.deepEqual(
      await choice.locator('option').allTextContents(),
      Object.values(LANGUAGES).map(({ name }) => name),
    );

    await page.evaluate('navigator.serviceWorker.ready');
    await choice.selectOption('ar');
    await page.locator('html[dir=rtl][lang=ar]').waitFor();
    const isKept = async () => {
      const requests = await (await caches.open((await caches.keys())[0])).keys();
      return requests.some(({ url }) => url.endsWith('/texts/ar.js'));
    };
    await until(() => page.evaluate(isKept), 'the service worker keeps the file');

    await (await context.newCDPSession(page)).send('Network.clearBrowserCache');
    await context.setOffline(true);
    await page.reload();
    await page.locator('html[dir=rtl][lang=ar] #chat').waitFor();
    const toast = await watchToasts(page);
    await choice.selectOption('ja');
    await toast(/./);
    assert.equal(await choice.inputValue(), 'ar');
    assert.equal(await page.evaluate("localStorage.getItem('hongyan.language')"), 'ar');

    await page.evaluate("localStorage.setItem('hongyan.language', 'ko')");
    await page.reload();
    await page.locator('html[dir=ltr][lang=en] #chat').waitFor();
  });
});
