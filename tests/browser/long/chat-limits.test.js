/**
 * The chat page with more data than one response holds.
 */

import assert from 'node:assert/strict';
import { after, afterEach, before, describe } from 'node:test';
import { client, text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { launch } from '../support/browser.js';
import { it } from '../support/it.js';
import { Person, PHONE } from '../support/person.js';
import { Server } from '../support/server.js';

let browser;
let server;

before(async () => {
  server = await Server.start([
    '--set',
    'limits.bytes_per_second=0',
    '--set',
    'limits.sends_per_second=0',
    '--set',
    'limits.frames_per_second=0',
  ]);
  browser = await launch();
  Object.assign(Person, { browser, server });
});

after(async () => {
  await browser?.close();
  await server?.remove();
});

afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

/** Sends messages from another device of this user. */
async function sendAs(user, messages) {
  const one = client({ url: server.origin });
  await one.connect(await server.token(user));
  await Promise.all(messages.map((message) => one.send(message)));
  await one.disconnect();
}

const numbers = (length) => Array.from({ length }, (_, i) => i + 1);

describe('the chat page', () => {
  it('lists 18 chats that end with photos, from short previews', async () => {
    await sendAs(
      'ann',
      numbers(18).map((n) => (n > 2 ? text('x'.repeat(67_000), `u${n}`, { type: 'RC:ImgMsg' }) : text('hi', `u${n}`))),
    );
    const ann = await Person.arrive('Ann', PHONE);
    let bytes = 0;
    ann.page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => (bytes += payload.length)));
    await ann.enter();
    assert.equal(await ann.page.locator('.chat-item').count(), 18);
    assert.equal(await ann.page.locator('.chat-line', { hasText: '[Photo]' }).count(), 16);
    assert.ok(bytes < 50_000, `${bytes} bytes`);
    await ann.leave();
  });

  it('lists further chats on request', async () => {
    await sendAs(
      'bo',
      numbers(1005).map((n) => text('hi', `u${n}`)),
    );
    const bo = await Person.login('Bo');
    assert.equal(await bo.page.locator('.chat-item').count(), 1000);
    const more = bo.page.locator('.list-more button');
    await more.scrollIntoViewIfNeeded();
    await bo.shot('more-chats-desk');
    await more.click();
    await more.waitFor({ state: 'detached' });
    assert.equal(await bo.page.locator('.chat-item').count(), 1005);
    await bo.leave();
  });

  it('opens a chat at the first of 300 unread messages, and unfolds a long text', async () => {
    const long = `${'word '.repeat(4000)}the end`;
    await sendAs('di', [...numbers(299).map((n) => text(`number ${n}`, 'cy')), text(long, 'cy')]);
    const cy = await Person.login('Cy', PHONE);
    await cy.open('di');
    await cy.page.locator('.divider').waitFor();
    assert.equal(await cy.page.locator('.divider + .message .text').textContent(), 'number 1');
    await cy.shot('first-unread-phone');
    const more = cy.page.locator('.message .text button');
    await more.scrollIntoViewIfNeeded();
    await cy.shot('long-text-phone');
    await more.click();
    await until(async () => (await cy.texts()).at(-1) === long, 'the whole text');
    await cy.leave();
  });
});
