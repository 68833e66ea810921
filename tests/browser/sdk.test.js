/** hongyan.js in a page of another origin, in a real browser. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { it } from './support/it.js';
import { open, texts, useProxy, useSdkPage, welcome } from './support/sdk-page.js';
import { until } from '../support/wait.js';

useSdkPage();

describe('the SDK in a page of another origin', () => {
  it('connects over WebSocket and reports the user', async () => {
    const page = await open('ann');
    const info = await welcome(page);
    assert.deepEqual([info.user, info.name, info.resumed], ['ann', 'ann', false]);
    assert.equal(await page.evaluate('client.transport'), 'ws');
    assert.deepEqual(await page.evaluate('seen.states'), ['connecting', 'connected']);
  });

  it('delivers only new messages to a reloaded page', async () => {
    const bo = await open('bo5');
    const ann = await open('ann5');
    await Promise.all([welcome(bo), welcome(ann)]);
    const cursor = () => bo.evaluate(() => Object.entries(localStorage).find(([key]) => key.startsWith('hongyan:cursor:'))?.[1]);
    await until(() => bo.evaluate('seen.live'), 'live');
    const first = await until(cursor, 'the first cursor is stored');
    await ann.evaluate(`text('bo5', 'before')`);
    await until(async () => (await texts(bo)).length === 1, 'the message');
    await until(async () => (await cursor()) !== first, 'the next cursor is stored');
    await bo.goto('about:blank');
    await ann.evaluate(`text('bo5', 'meanwhile')`);
    await bo.goBack();
    await bo.waitForFunction('window.ready');
    assert.equal((await welcome(bo)).resumed, true);
    await until(() => bo.evaluate('seen.live'), 'live');
    assert.deepEqual(await texts(bo), ['meanwhile']);
  });
});

describe('behind a proxy that blocks WebSockets', () => {
  const proxy = useProxy();

  it('falls back to long polling', async () => {
    const ann = await open('ann6', { host: proxy.host });
    const bo = await open('bo6');
    await Promise.all([welcome(ann), welcome(bo)]);
    assert.ok(proxy.box.refused > 0);
    assert.equal(await ann.evaluate('client.transport'), 'poll');
    await ann.evaluate(`text('bo6', 'by letter')`);
    await bo.evaluate(`text('ann6', 'by wire')`);
    await until(async () => (await texts(ann)).length + (await texts(bo)).length === 2, 'both messages');
    assert.deepEqual([await texts(bo), await texts(ann)], [['by letter'], ['by wire']]);
  });
});
