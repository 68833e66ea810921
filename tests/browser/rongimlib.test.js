/**
 * Pages written for RongIMLib 2.0.6, in a real browser. Only the address of the script has been changed.
 * Their origin differs from that of the node. They use WebSocket or long polling.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { collectErrors } from './support/browser.js';
import { it } from './support/it.js';
import { Person } from './support/person.js';
import { host, useRongIMLibPage, Visitor } from './support/rongimlib-page.js';
import { isRecent } from '../support/time.js';
import { until } from '../support/wait.js';

useRongIMLibPage();

/** extended/rongimlib.test.js repeats these tests with long polling. */
const polling = import.meta.url.endsWith('?polling');
const way = polling ? 'long polling' : 'WebSocket';
const n = polling ? 2 : 1; // separate users for each transport

describe(`a 2.x page over ${way}`, () => {
  const [ann, bo] = [`ann${n}`, `bo${n}`];

  it('exchanges text, image and command messages', async () => {
    const a = await Visitor.connect(ann, { polling });
    const b = await Visitor.connect(bo, { polling });
    assert.deepEqual(await a.all('status'), [1, 0]);
    assert.equal(await a.page.evaluate('RongIMClient.getInstance().getConnectionChannel()'), polling ? 0 : 1);

    await a.press(bo, 'send', '你好 <b>&');
    const sent = await a.sees('sent');
    assert.ok(sent.uid && isRecent(sent.time), JSON.stringify(sent));
    const text = await b.sees('text');
    assert.deepEqual([text.from, text.target, text.text, text.uid], [ann, ann, '你好 <b>&', sent.uid]);

    await b.press(ann, 'image');
    assert.equal((await a.sees('image')).uri, 'https://files.example/dot.gif');
    await a.press(bo, 'command');
    assert.deepEqual((await b.sees('command')).data, { door: 'open' });
    assert.deepEqual([...a.faults, ...b.faults], []);
    await a.leave();
    await b.leave();
  });

  it('supports history, unread counts and recalls', async () => {
    const [e, f] = [`ed${n}`, `flo${n}`];
    const a = await Visitor.connect(e, { polling });
    for (const word of ['1', '2', '3', '4', '5']) await a.press(f, 'send', word);
    await a.sees('sent', 5);
    const b = await Visitor.connect(f, { polling });
    await until(async () => (await b.call('getUnreadCount', 1, e, 'CALLBACK')).ok?.[0] === 5, 'unread');
    assert.deepEqual((await b.call('getTotalUnreadCount', 'CALLBACK')).ok, [5]);

    const { ok: [newest, more] } = await b.call('getRemoteHistoryMessages', 1, e, null, 3, 'CALLBACK');
    assert.deepEqual([newest.map((/** @type {any} */ m) => m.content.content), more], [['3', '4', '5'], true]);
    const { ok: [older, rest] } = await b.call('getRemoteHistoryMessages', 1, e, null, 3, 'CALLBACK');
    assert.deepEqual([older.map((/** @type {any} */ m) => m.content.content), rest], [['1', '2'], false]);

    const { ok: [list] } = await b.call('getConversationList', 'CALLBACK', null);
    assert.equal(list.length, 1);
    assert.deepEqual([list[0].targetId, list[0].unreadMessageCount, list[0].latestMessage.content.content], [e, 5, '5']);
    assert.ok((await b.call('clearUnreadCount', 1, e, 'CALLBACK')).ok);
    assert.deepEqual((await b.call('getUnreadCount', 1, e, 'CALLBACK')).ok, [0]);

    const mine = await a.call('getRemoteHistoryMessages', 1, f, null, 1, 'CALLBACK');
    const [last] = /** @type {any[]} */ (mine.ok)[0];
    assert.ok((await a.call('sendRecallMessage', last, 'CALLBACK')).ok);
    const recall = await b.sees('other');
    assert.equal(recall.name, 'RC:RcCmd');
    assert.equal(recall.content.messageUId, last.messageUId);
    assert.deepEqual(await b.call('sendRecallMessage', { ...last }, 'CALLBACK'), { error: 25101 });
    await a.leave();
    await b.leave();
  });

  it('blocks and unblocks users, and lists them', async () => {
    const a = await Visitor.connect(ann, { polling });
    assert.ok((await a.call('addToBlacklist', bo, 'CALLBACK')).ok);
    assert.deepEqual((await a.call('getBlacklist', 'CALLBACK')).ok, [[bo]]);
    const b = await Visitor.connect(bo, { polling });
    await b.press(ann, 'send', 'let me in');
    assert.equal((await b.sees('send error')).code, 405);
    assert.ok((await a.call('removeFromBlacklist', bo, 'CALLBACK')).ok);
    assert.deepEqual((await a.call('getBlacklist', 'CALLBACK')).ok, [[]]);
    await a.leave();
    await b.leave();
  });
});

if (!polling) describe('2.x pages', () => {
  it('show emoji without interpreting HTML in messages', async () => {
    const page = await Person.browser.newPage();
    const faults = collectErrors(page);
    await page.goto(`${host.origin}/emoji.html`);
    assert.equal(await page.locator('#panel > span').count(), 128);
    await page.locator('#panel > span').first().click();
    assert.deepEqual(await page.evaluate('picked'), ['[狞笑]']);
    assert.equal(await page.evaluate(() => /** @type {any} */ (window).show('hi [微笑] <img src=x onerror=document.title=1>')), 'hi 😃 <img src=x onerror=document.title=1>');
    assert.equal(await page.locator('#shown img').count(), 0);
    assert.equal(await page.textContent('#shown'), 'hi 😃 <img src=x onerror=document.title=1>');
    assert.equal(await page.evaluate(() => /** @type {any} */ (window).RongIMLib.RongIMEmoji.emojiToSymbol('😃!')), '[微笑]!');
    assert.equal(await page.title(), 'Emoji demo');
    assert.deepEqual(faults, []);
    await page.close();
  });
});
