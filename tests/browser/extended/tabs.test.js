/**
 * Several tabs of one browser, and what they leave in its storage.
 */

import assert from 'node:assert/strict';
import { after, afterEach, before, describe } from 'node:test';
import { publishText } from '../../support/server-api.js';
import { launch } from '../support/browser.js';
import { Host } from '../support/host.js';
import { it } from '../support/it.js';
import { Server } from '../support/server.js';
import { until } from '../../support/wait.js';

let browser;
let server;
let host;

before(async () => {
  server = await Server.start(['--set', 'limits.bytes_per_second=0']);
  host = await Host.start(server.origin);
  browser = await launch();
});

afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

after(async () => {
  await browser?.close();
  await host?.stop();
  await server?.remove();
});

/** A browser without these APIs. Pages that are loaded over http have no `Navigator.prototype.locks`. */
async function browserWithout(...names) {
  const context = await browser.newContext();
  await context.addInitScript(names.map((name) => `delete ${name};`).join(''));
  return context;
}

/** Opens a tab, and waits until it has received what it has missed. */
async function open(context, user) {
  const page = await context.newPage();
  await page.goto(`${host.origin}/sdk.html?token=${encodeURIComponent(await server.token(user))}`);
  await page.waitForFunction('window.seen?.live', null, { polling: 20 });
  return page;
}

const publish = (user, content) => publishText(server, 'private', 'shop', user, content);
const texts = (page) => page.evaluate('seen.messages.map((m) => m.content.content)');
const receives = (page, content) => until(async () => (await texts(page)).includes(content), content);
const transition = (page, name) =>
  page.evaluate(`dispatchEvent(new PageTransitionEvent('${name}', { persisted: true }))`);

describe('tabs', () => {
  it('seven that poll can send and receive, although the browser has six connections', async () => {
    const context = await browserWithout('window.WebSocket', 'Navigator.prototype.locks');
    // A poll that waits holds its connection for 25 s. With six of them, a send would have to wait, too.
    const waits = new Map();
    context.on('request', (request) => {
      const wait = new URL(request.url()).searchParams.get('wait');
      if (wait) waits.set(request.frame(), wait !== '0');
    });
    const pages = [];
    for (let i = 0; i < 7; i += 1) pages.push(await open(context, 'ann'));
    await until(() => waits.size === 7, 'all tabs poll');
    const waiting = [...waits.values()].filter(Boolean).length;
    assert.ok(waiting > 0 && waiting < 6, `${waiting} polls wait`);
    for (const page of [pages[0], pages[6]]) await page.evaluate("text('bo', 'hi')");
    await publish('ann', 'news');
    for (const page of pages) await receives(page, 'news');
  });

  it('a new one that takes the name of a closed one does not repeat what another has received', async () => {
    const context = await browser.newContext();
    const [first, second] = [await open(context, 'cy'), await open(context, 'cy')];
    const name = await second.evaluate('client.device');
    await second.close();
    await publish('cy', 'old');
    await receives(first, 'old');
    await first.evaluate("client.read(1, 'shop')");
    await until(
      () => first.evaluate('navigator.locks.query().then(({ held }) => held.length === 1)'),
      'the name is free',
    );
    const third = await open(context, 'cy');
    await publish('cy', 'new');
    await receives(third, 'new');
    assert.deepEqual([await third.evaluate('client.device'), await texts(third)], [name, ['new']]);
  });

  for (const order of ['after', 'before']) {
    it(`one without Web Locks stays connected if a second one is opened ${order} it returns from the back/forward cache`, async () => {
      const context = await browserWithout('Navigator.prototype.locks');
      const first = await open(context, `di-${order}`);
      await transition(first, 'pagehide');
      if (order === 'after') await transition(first, 'pageshow');
      const second = await open(context, `di-${order}`);
      if (order === 'before') await transition(first, 'pageshow');
      await publish(`di-${order}`, 'news');
      for (const page of [first, second]) await receives(page, 'news');
      assert.notEqual(await first.evaluate('client.device'), await second.evaluate('client.device'));
    });
  }

  it('60 messages of 100 kB that were sent offline arrive after a reload', async () => {
    const context = await browser.newContext();
    const page = await open(context, 'ed');
    const address = page.url();
    await server.kill();
    await until(async () => (await page.evaluate('client.state')) !== 'connected', 'the client is disconnected');
    await page.evaluate("for (let i = 0; i < 60; i += 1) text('fay', String(i).padEnd(100_000)); undefined");
    const stored = () =>
      page.evaluate(
        () =>
          new Promise((done) => {
            indexedDB.open('hongyan').onsuccess = ({ target }) => {
              target.result.transaction('unsent').objectStore('unsent').count().onsuccess = (event) =>
                done(event.target.result);
            };
          }),
      );
    await until(async () => (await stored()) > 0, 'the contents are stored');
    await page.goto('about:blank');
    await server.up();
    await page.goto(address);
    await until(() => page.evaluate('window.seen?.sent.length === 60'), 'all are sent');
    assert.deepEqual(
      await page.evaluate('seen.sent.map((m) => [Number(m.content.content), m.content.content.length])'),
      Array.from({ length: 60 }, (_, i) => [i, 100_000]),
    );
    await until(async () => (await stored()) === 0, 'the contents are removed');
  });
});
