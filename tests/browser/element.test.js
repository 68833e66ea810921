/** `<hongyan-chat>` in pages of another origin. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { connect, say, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { Visitor } from './support/site.js';

useChatPage();

const AGGRESSIVE = `<style>
  * { font: italic 26px/3 serif !important; letter-spacing: 4px; text-transform: uppercase; text-align: right; color: #900; box-sizing: content-box; }
  html { font-size: 40px; direction: rtl; --ink: #fff; --accent: #fff; --size: 300px; }
  div, button, p, dialog, textarea, ul, li, svg, .chat, .message, #input { display: none !important; }
</style>`;

describe('the element', () => {
  it('is a whole chat under a strict Content Security Policy, and leaves the page as it is', async (t) => {
    const { origin } = Person.server;
    const policy =
      `default-src 'none'; script-src 'self' ${origin}; style-src 'self'; connect-src ${origin} ${origin.replace('http', 'ws')};
      img-src 'self' data: blob: ${origin}; require-trusted-types-for 'script'`.replace('\n', '');
    await token('bo');
    const ann = await Visitor.of(
      t,
      `<p>${'<br>'.repeat(12)}</p><hongyan-chat token="${await token('ann')}"></hongyan-chat><p>${'<br>'.repeat(40)}</p>`,
      { policy, head: '<link rel="stylesheet" href="/bootstrap.css">' },
    );
    const { page } = ann;
    await ann.event('ready', { user: 'ann' });
    await page.evaluate(() => {
      window.shortcuts = [];
      addEventListener('keydown', (e) => e.key.length === 1 && window.shortcuts.push(e.key) && e.preventDefault());
      scrollTo({ top: 200, behavior: 'instant' });
    });
    const pageState = () =>
      page.evaluate(() => [
        document.title,
        history.length,
        scrollY,
        document.body.childElementCount,
        document.styleSheets.length,
      ]);
    const before = await pageState();

    await say('bo', 'ann', 'Is it in stock?');
    await ann.event('unread', { total: 1 });
    await ann.event('message', { from: 'bo' });
    await ann.item('Bo').locator('.badge').waitFor();
    await ann.press(ann.item('Bo'));
    await ann.event('unread', { total: 0 });
    await ann.event('conversation', { with: 'bo' });
    await page.keyboard.type('yes / no');
    await page.keyboard.press('Control+k');
    await page.keyboard.press('Enter');
    await ann.marked('yes / no', 'Sent');
    assert.deepEqual(await page.evaluate('shortcuts'), ['k'], 'the page gets its shortcuts, but not what is typed');

    await ann.press(ann.message('in stock').locator('.bubble'), 'right');
    await ann.inspect('element-menu');
    await ann.press(page.getByRole('menuitem', { name: 'Forward' }));
    await page.getByRole('dialog', { name: 'Forward to' }).locator('.person').first().waitFor();
    await ann.inspect('element-dialog');
    await page.keyboard.press('Escape');
    await page.locator('dialog').waitFor({ state: 'detached' });
    assert.deepEqual(await pageState(), before);
    await ann.leave();
  });

  it('shows one conversation in a small box, whatever the styles of the page, with the colours, language and functions that it is given', async (t) => {
    const [cy, style] = [
      await connect(t, 'cy'),
      'width: 340px; height: 420px; --hongyan-accent: #ffb3d9; --hongyan-font: monospace',
    ];
    const diToken = await token('di');
    await cy.send(text('First', 'di'));
    const di = await Visitor.of(
      t,
      `<hongyan-chat token="${diToken}" with="cy" lang="zh-CN" theme="dark" disable="voice files recall" style="${style}"></hongyan-chat>`,
      { head: AGGRESSIVE },
    );
    const { page } = di;
    await di.message('First').waitFor();
    // In one step, because the row is replaced when the sender's name arrives.
    const look = await di.run(({ shadowRoot }) => {
      const bubble = shadowRoot.querySelector('.bubble .text').parentElement;
      const { fontSize, fontFamily, textTransform, letterSpacing, direction } = getComputedStyle(bubble);
      const pen = new OffscreenCanvas(1, 1).getContext('2d');
      pen.fillStyle = getComputedStyle(shadowRoot.querySelector('#send')).backgroundColor;
      pen.fillRect(0, 0, 1, 1);
      return [fontSize, fontFamily, textTransform, letterSpacing, direction, [...pen.getImageData(0, 0, 1, 1).data]];
    });
    assert.deepEqual(look, ['15px', 'monospace', 'none', 'normal', 'ltr', [255, 179, 217, 255]]);
    assert.deepEqual(
      await Promise.all(['#side', '#back', '#record', '#attach', '#emoji'].map((id) => page.locator(id).isVisible())),
      [false, false, false, false, true],
    );
    assert.equal(await page.evaluate(() => document.activeElement.localName), 'body', 'it does not take the focus');

    const sent = await di.run((chat) => chat.send('Second'));
    assert.deepEqual([sent.target, sent.content], ['cy', { content: 'Second' }]);
    await di.message('Second').locator('.bubble').click({ button: 'right' });
    assert.deepEqual(await page.locator('.menu > button').allTextContents(), [
      '引用',
      '复制',
      '编辑',
      '删除',
      '置顶',
      '多选',
    ]);
    await di.inspect('element-small');
    await page.keyboard.press('Escape');

    await di.run((chat) => {
      chat.lang = 'en';
      chat.removeAttribute('with');
      chat.setAttribute('room', 'lobby');
    });
    await page.locator('#peer-name', { hasText: 'lobby' }).waitFor();
    await cy.joinRoom('lobby');
    await cy.send({ ...text('In the room', 'lobby'), kind: 4 });
    await di.message('In the room').waitFor();
    await Person.server.api('chatroom/destroy', { chatroomId: 'lobby' });
    await di.event('error', { code: 'room_failed' });
    assert.equal(await page.locator('#input').isVisible(), false);
    assert.equal(await di.run((chat) => chat.send('to nobody').catch((e) => e.code)), 'room_failed');
    await di.run((chat) => chat.open({ room: 'lobby' }));
    await page.locator('#input').waitFor();
    await cy.joinRoom('lobby');
    await di.run((chat) => chat.removeAttribute('room'));
    await di.item('Cy').waitFor();
    await until(async () => (await cy.roomInfo('lobby')).total === 1, 'the user has left the room');
    await di.leave();
  });

  it('counts behind a floating button without loading the chat, and reads only while it is open', async (t) => {
    const edToken = await token('ed');
    const ed = await connect(t, 'ed');
    await ed.setConversation(1, 'noisy', { dnd: true });
    await Promise.all([say('noisy', 'ed', 'ignore me'), token('flo'), say('flo', 'ed', 'one')]);
    // For a sound or a notification, a new message would load the chat.
    const html = `<hongyan-chat token="${edToken}" floating disable="sound notifications"></hongyan-chat>`;
    const visitor = await Visitor.of(t, html, { device: PHONE });
    const { page } = visitor;
    await page.getByRole('button', { name: 'Chat, 1 unread' }).waitFor();
    await say('flo', 'ed', 'two');
    await visitor.event('unread', { total: 2 });
    assert.deepEqual(
      await page.evaluate(() =>
        performance
          .getEntriesByType('resource')
          .map(({ name }) => name)
          .filter((name) => name.includes('/sdk/chat/'))
          .map((name) => name.split('/sdk/chat/')[1]),
      ),
      ['texts/en.js'],
    );
    await visitor.inspect('element-floating-closed');

    await page.getByRole('button', { name: 'Chat, 2 unread' }).click();
    await visitor.open('Flo');
    await visitor.event('unread', { total: 0 });
    await visitor.inspect('element-floating-open');
    await visitor.run((chat) => chat.close());
    await say('flo', 'ed', 'three');
    await visitor.event('unread', { total: 1 });
    assert.equal((await ed.conversation(1, 'flo')).unread, 1);
    await visitor.run((chat) => chat.open({ with: 'flo' }));
    await until(async () => (await ed.conversation(1, 'flo')).unread === 0, 'the message is read');
    await page.keyboard.press('Escape'); // to the list
    await page.keyboard.press('Escape');
    await visitor.event('toggle', { expanded: false });
    await visitor.leave();
  });
});
