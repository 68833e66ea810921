/**
 * `<hongyan-chat>` behaves like a built-in element: it can be hidden, keeps the focus, and takes the usual results of
 * callbacks.
 */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe } from 'node:test';
import { publish, say, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { AT_NOON, PHONE } from './support/person.js';
import { Visitor } from './support/site.js';
import { until } from '../support/wait.js';

useChatPage();

const TONES = `<script>
  window.tones = 0;
  OscillatorNode.prototype.start = () => (tones += 1);
  OscillatorNode.prototype.stop = () => {};
</script>`;

/** Bootstrap's dialogs do this. */
const FOCUS_TRAP = `<input id="coupon" aria-label="Coupon">
  <script>document.addEventListener('focusin', ({ target }) => target === coupon || coupon.focus())</script>`;

const hasLoadedChat = (page) =>
  page.evaluate(() => performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/element.js')));

describe('the element as a built-in one', () => {
  it('floats above a dialog with the focus, and is hidden as any other element', async (t) => {
    const html = `${FOCUS_TRAP}<hongyan-chat token="${await token('ann')}" with="bo" floating></hongyan-chat><p>After</p>`;
    const visitor = await Visitor.of(t, html);
    const { page } = visitor;
    await page.getByRole('button', { name: 'Chat', exact: true }).click();
    await page.locator('#input').click();
    await page.keyboard.type('help');
    assert.equal(await page.locator('#input').inputValue(), 'help');

    const topOfText = async () => (await page.getByText('After').boundingBox()).y;
    const top = await topOfText();
    await visitor.run((chat) => (chat.style.cssText = 'display: block; height: 500px; margin: 50px'));
    assert.equal(await topOfText(), top);

    for (const attribute of ['hidden', 'style']) {
      await visitor.run((chat, name) => chat.setAttribute(name, 'display: none'), attribute);
      for (const part of ['.shell-button', '.shell-panel']) assert.ok(await page.locator(part).isHidden(), attribute);
      await visitor.run((chat, name) => chat.removeAttribute(name), attribute);
      await page.locator('#input').waitFor();
    }
  });

  it('only counts while it is hidden, sounds for a new message, and can count beyond its conversation', async (t) => {
    const cy = await token('cy');
    await say('di', 'cy', 'earlier');
    const visitor = await Visitor.of(t, `<hongyan-chat token="${cy}" hidden></hongyan-chat>`, { head: TONES });
    const { page } = visitor;
    await visitor.event('unread', { total: 1 });
    assert.equal(await hasLoadedChat(page), false);

    await page.getByRole('heading').click(); // browsers play nothing before
    await say('ed', 'cy', 'new');
    await until(() => page.evaluate('tones > 0'), 'the sound');
    await visitor.event('unread', { total: 2 });

    await visitor.run((chat) => {
      chat.setAttribute('with', 'ed');
      chat.setAttribute('count', 'all');
      chat.hidden = false;
    });
    await visitor.message('new').waitFor();
    await visitor.event('unread', { total: 1 });
    await say('di', 'cy', 'later');
    await visitor.event('unread', { total: 2 });
    await visitor.run((chat) => chat.removeAttribute('count'));
    await visitor.event('unread', { total: 0 });
  });

  it('fills the screen of a phone, and does not cover the next page', async (t) => {
    const html = `<hongyan-chat token="${await token('flo')}" with="bo" floating remember></hongyan-chat>`;
    const visitor = await Visitor.of(t, html, { device: PHONE });
    const { page } = visitor;
    const button = page.getByRole('button', { name: 'Chat', exact: true });
    await button.click();
    await page.locator('#input').waitFor();
    assert.deepEqual(await page.locator('.shell-panel').boundingBox(), { x: 0, y: 0, ...PHONE.viewport });
    await visitor.inspect('element-full-screen');

    await page.getByRole('button', { name: 'Chat options' }).click(); // the close button does not cover it
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Close the chat' }).click();
    await visitor.event('toggle', { expanded: false });

    await button.click();
    await page.reload();
    await visitor.event('ready');
    assert.ok(await page.locator('.shell-panel').isHidden());
  });

  it('takes its token and names as JSON, its own texts, and reports a click on a person', async (t) => {
    const gus = await token('gus');
    await say('hal', 'gus', 'hello');
    const visitor = await Visitor.of(t, '<hongyan-chat with="hal" lang="de"></hongyan-chat>', { device: AT_NOON });
    const { page } = visitor;
    await visitor.run((chat, token) => {
      chat.getToken = async () => Response.json({ token });
      chat.getUsers = async () => Response.json([{ id: 'hal', name: 'Hal of the site' }]);
      chat.texts = { 'compose.hint': '<b>Schreib etwas Nettes</b>' };
      chat.addEventListener('person', ({ detail }) => (window.clicked = detail));
    }, gus);

    await page.getByPlaceholder('<b>Schreib etwas Nettes</b>').waitFor();
    await page.getByRole('button', { name: 'Senden' }).or(page.getByText('Heute')).first().waitFor();
    await page.getByRole('button', { name: 'Hal of the site' }).first().click();
    assert.deepEqual(await page.evaluate('clicked'), { user: 'hal', conversation: { with: 'hal' } });
  });

  it('shows the list, and not its former conversation, when it no longer names one', async (t) => {
    await say('kai', 'jo', 'hello');
    const visitor = await Visitor.of(t, `<hongyan-chat token="${await token('jo')}" with="kai"></hongyan-chat>`, PHONE);
    await visitor.message('hello').waitFor();
    await visitor.run((chat) => chat.removeAttribute('with'));
    await visitor.page.locator('.chat-open', { hasText: 'hello' }).waitFor();
    assert.ok(await visitor.page.locator('#input').isHidden());
  });

  it('keeps the shape of a photo with a caption in the compact layout', async (t) => {
    const html = `<hongyan-chat token="${await token('lu')}" with="max" layout="compact"></hongyan-chat>`;
    const square = await readFile(new URL('../../web/icon-192.png', import.meta.url), 'base64');
    await publish('max', 'lu', 'RC:ImgMsg', { content: square, caption: 'Our logo' });
    const { page } = await Visitor.of(t, html);
    const image = page.locator('.photo img');
    await image.evaluate((img) => img.decode());
    const { width, height } = await image.boundingBox();
    assert.equal(Math.round(width), Math.round(height));
  });

  it('warns of a promise as token, and of an unknown function to disable', async (t) => {
    const visitor = await Visitor.of(t, `<hongyan-chat token="${await token('ivy')}" with="hal"></hongyan-chat>`);
    await visitor.page.locator('#input').waitFor();
    const warnings = [];
    visitor.page.on('console', (line) => warnings.push(line.text()));
    const warned = (words) => until(() => warnings.some((line) => line.includes(words)), words);

    await visitor.run((chat) => {
      chat.setAttribute('disable', 'voice serch');
    });
    await warned('disable[1] is "serch"');
    await visitor.run((chat) => void (chat.token = Promise.resolve('late')));
    await warned('token must be a string');
  });
});
