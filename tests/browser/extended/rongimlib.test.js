/** Pages for RongIMLib 2.0.6: refusals, lost connections, several pages, and the main tests with long polling. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';
import { contextWithClock, useRongIMLibPage, Visitor } from '../support/rongimlib-page.js';
import { until } from '../../support/wait.js';
import '../rongimlib.test.js?polling';

useRongIMLibPage();

for (const polling of [false, true]) {
  const way = polling ? 'long polling' : 'WebSocket';
  const n = polling ? 2 : 1; // separate users for each transport

  describe(`a 2.x page over ${way}`, () => {
    const [ann, bo] = [`ann${n}`, `bo${n}`];

    it('reports code 405 if the receiver has blocked the sender', async () => {
      const a = await Visitor.connect(ann, { polling });
      await Person.server.api('user/blacklist/add', { userId: bo, blackUserId: ann });
      await a.press(bo, 'send', 'are you there?');
      assert.deepEqual(await a.sees('send error'), { code: 405, why: 'in the blacklist', text: 'are you there?' });
      await Person.server.api('user/blacklist/remove', { userId: bo, blackUserId: ann });
      await a.press(bo, 'send', 'and now?');
      await a.sees('sent');
      await a.leave();
    });

    it('reports an invalid token once and does not reconnect', async () => {
      const token = await Person.server.token(ann);
      for (const forged of [`${token.slice(0, -4)}AAAA`, 'nonsense', '']) {
        const a = await Visitor.open(ann, { polling, token: forged, context: await contextWithClock() });
        await a.sees('token incorrect');
        assert.equal((await a.staysAway()) > 0, forged !== '', 'an empty token is refused without a request');
        const events = (await a.events()).map((event) => event.what);
        assert.deepEqual(
          events.filter((what) => what !== 'status'),
          ['token incorrect'],
        );
        assert.notEqual((await a.all('status')).at(-1), 0);
        await a.leave();
      }
    });

    it('delivers messages that were sent while the node was down, once and in order', async () => {
      // New users, because a new page also receives the unread messages of earlier tests.
      const [gus, hal] = [`gus${n}`, `hal${n}`];
      const a = await Visitor.connect(gus, { polling });
      const b = await Visitor.connect(hal, { polling });
      await Person.server.kill();
      for (const visitor of [a, b]) {
        await until(
          async () => (await visitor.all('status')).some((status) => status !== 0 && status !== 1),
          `${visitor.id} is offline`,
        );
      }
      for (const word of ['one', 'two', 'three']) await a.press(hal, 'send', word);
      await Person.server.up();
      await a.sees('sent', 3);
      await b.sees('text', 3);
      await a.press(hal, 'send', 'four');
      await b.sees('text', 4);
      assert.deepEqual(
        (await b.all('text')).map((text) => text.text),
        ['one', 'two', 'three', 'four'],
      );
      for (const visitor of [a, b]) assert.equal((await visitor.all('status')).at(-1), 0);
      assert.deepEqual([...a.faults, ...b.faults], []);
      await a.leave();
      await b.leave();
    });

    it('marks messages that were sent while no page was open as offline messages', async () => {
      const [c, d] = [`cy${n}`, `di${n}`];
      const context = await Person.browser.newContext();
      const d1 = await Visitor.open(d, { polling, context });
      await d1.sees('connected');
      await d1.page.close();
      const a = await Visitor.connect(c, { polling });
      await a.press(d, 'send', 'while you were out');
      await a.sees('sent');
      const d2 = await Visitor.open(d, { polling, context });
      const text = await d2.sees('text');
      assert.deepEqual([text.text, text.offline], ['while you were out', true]);
      await a.press(d, 'send', 'marker');
      assert.equal((await d2.sees('text', 2)).text, 'marker', 'the message arrives once');
      await a.leave();
      await d2.leave();
    });
  });
}

describe('several 2.x pages', () => {
  it('exchange messages between WebSocket and long polling', async () => {
    const a = await Visitor.connect('gus');
    const b = await Visitor.connect('hal', { polling: true });
    await a.press('hal', 'send', 'from a socket');
    assert.equal((await b.sees('text')).text, 'from a socket');
    await b.press('gus', 'send', 'from a poll');
    assert.equal((await a.sees('text')).text, 'from a poll');
    await a.leave();
    await b.leave();
  });

  it('get status 6 when another session of the same device replaces theirs', async () => {
    const a = await Visitor.open('ida', { context: await contextWithClock() });
    await a.sees('connected');
    const device = await a.page.evaluate(() => sessionStorage.getItem('hongyan:device'));
    const hello = JSON.stringify({ t: 'hello', v: 1, token: await Person.server.token('ida'), device });
    const other = await fetch(`${Person.server.origin}/v1/poll`, { method: 'POST', body: hello });
    assert.equal(other.status, 200);
    const { sid } = await other.json();
    await until(async () => (await a.all('status')).at(-1) === 6, 'kicked');
    assert.equal(await a.page.textContent('#status'), 'kicked');
    assert.ok((await a.staysAway()) > 0);
    assert.equal((await a.all('status')).at(-1), 6, 'it does not replace the other session in turn');
    const deleted = await fetch(`${Person.server.origin}/v1/poll/${sid}`, { method: 'DELETE' });
    assert.ok(deleted.ok, `the other session has ended: ${deleted.status}`);
    await a.leave();
  });

  it('receive the same messages if they belong to one user', async () => {
    const context = await Person.browser.newContext();
    const j1 = await Visitor.open('jo', { context });
    await j1.sees('connected');
    const j2 = await Visitor.open('jo', { context });
    await j2.sees('connected');
    const a = await Visitor.connect('kim');
    await a.press('jo', 'send', 'to both');
    assert.equal((await j1.sees('text')).text, 'to both');
    assert.equal((await j2.sees('text')).text, 'to both');
    assert.equal((await j1.all('status')).at(-1), 0);
    await context.close();
    await a.leave();
  });
});
