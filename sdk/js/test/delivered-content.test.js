/** What the server says about a message: who has made it, whether it is locked, and what it has delivered. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { applyAmendment } from '../amendments.js';
import { plain } from './support/page.js';
import { ask, rongPages } from './support/rong-pages.js';
import { entry, SessionHarness, transmitted } from './support/session-harness.js';

test('messages have the origin and the lock of their frames', () => {
  const harness = SessionHarness.connected();
  harness.push('C1', entry(1, { origin: 'server', locked: true }), entry(2, { origin: 'client' }), entry(3));
  assert.deepEqual(
    harness.events('message').map(({ origin, locked }) => [origin, locked]),
    [
      ['server', true],
      ['client', undefined],
      [undefined, undefined],
    ],
  );
});

test('an edit that locks a message does so on the device', () => {
  const harness = SessionHarness.connected();
  harness.push('C1', entry(1));
  const [message] = harness.events('message');
  const { kind, target, id } = message;
  const edit = { t: 'amend', what: 'edit', kind, target, id, by: message.from, content: { content: 'new' } };
  harness.push('C2', { ...edit, at: 5 }, { ...edit, at: 6, locked: true });

  const locks = harness.events('amended').map((amendment) => applyAmendment(message, amendment).locked);
  assert.deepEqual(locks, [undefined, true]);
});

test('an id that is used in two conversations is two messages, each with its own amendments', () => {
  const harness = SessionHarness.connected();
  const inGroup = entry(1, { kind: 3, to: 'club' });
  const edit = (kind, target, at) => ({
    t: 'amend',
    what: 'edit',
    kind,
    target,
    id: 'M1',
    by: 'bo',
    at,
    content: { content: `edit ${at}` },
  });
  harness.push('C1', entry(1), inGroup, entry(1), inGroup, edit(1, 'bo', 9), edit(3, 'club', 8));
  assert.deepEqual(
    harness.events('message').map(({ target }) => target),
    ['bo', 'club'],
  );
  assert.deepEqual(
    harness.events('amended').map(({ target }) => target),
    ['bo', 'club'],
  );
});

test('the result of a send has the content that the server has delivered', () => {
  const harness = SessionHarness.connected();
  const send = (key, fields) => {
    const [{ r }] = transmitted(harness.send(key), 'send');
    harness.frames({ t: 'ok', r, id: `M${r}`, at: r, ...fields });
    return harness.settled(key).message;
  };
  assert.deepEqual(send('darn it', { content: { content: '**** it' } }).content, { content: '**** it' });
  assert.equal(send('secret', { content: '' }).content, '');
  const unchanged = send('hello', {});
  assert.deepEqual([unchanged.content, unchanged.origin], [{ content: 'hello' }, 'client']);
});

describe('RongIMLib', () => {
  const rong = rongPages();

  test('gives the sender the content that the server has delivered', async () => {
    const page = await rong.connected('ann');
    const [kept, changed] = ['hello', 'darn it'].map((text) => page.run('RongIMLib').TextMessage.obtain(text));
    assert.equal((await ask(page, 'sendMessage', 1, 'bo', kept, '$cb')).ok[0].content, kept);
    rong.server.service.rewrite = (content) => ({ ...content, content: '**** it' });
    const {
      ok: [{ content }],
    } = await ask(page, 'sendMessage', 1, 'bo', changed, '$cb');
    assert.deepEqual(plain(content), { content: '**** it', extra: '', messageName: 'TextMessage' });
    assert.ok(content instanceof page.run('RongIMLib.TextMessage'));
    assert.equal(changed.content, 'darn it');
  });

  test("does not take a client's message for a recall", async () => {
    const page = await rong.connected('ann');
    for (const origin of ['client', 'server'])
      rong.server.service.deliver('bo', 'ann', { messageUId: 'M1' }, { type: 'RC:RcCmd', origin });
    await until(() => page.window.received.length === 2);
    assert.deepEqual(
      page.window.received.map((m) => [m.origin, m.messageType]),
      [
        ['client', 'UnknownMessage'],
        ['server', 'RecallCommandMessage'],
      ],
    );
  });
});
