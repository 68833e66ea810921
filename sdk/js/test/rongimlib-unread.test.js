/** RongIMLib 2.x: unread counts, which pages read without waiting. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../../tests/support/wait.js';
import { plain } from './support/page.js';
import { ask, rongPages } from './support/rong-pages.js';

const rong = rongPages();
const { load, connected, native } = rong;

/** Reads the counts as a page for 2.0.6 does. */
const AT_ONCE = `var im = RongIMClient.getInstance();
  function counts(id) {
    var one, total;
    im.getUnreadCount(1, id, { onSuccess: function (n) { one = n; } });
    im.getTotalUnreadCount({ onSuccess: function (n) { total = n; } });
    return one + ' of ' + total;
  }`;

const deliver = (from, count = 1, more = {}) =>
  Array.from({ length: count }, () => rong.server.service.deliver(from, 'ann', { content: 'hi' }, more));

test('counts are known when connect succeeds, and in the message listener', async () => {
  deliver('bo', 2);
  deliver('cy');
  const page = load();
  page.run(`${AT_ONCE}
    RongIMClient.setOnReceiveMessageListener({ onReceived: function (m) { if (!m.offLineMessage) log.push(counts('bo')); } });
    RongIMClient.connect('token-ann', { onSuccess: function () { log.push(counts('bo'), counts('nobody'), im.getUnreadCount(1, 'bo')); } });`);
  await until(() => page.window.log.length === 3);
  deliver('bo');
  deliver('bo', 1, { counted: false });
  await until(() => page.window.log.length === 5);
  assert.deepEqual(plain(page.window.log), ['2 of 3', '0 of 3', 2, '3 of 4', '3 of 4']);
});

test('what a page reads right after clearUnreadCount is cleared', async () => {
  deliver('bo', 2);
  deliver('cy');
  const page = await connected('ann');
  assert.equal(page.run(`${AT_ONCE} im.clearUnreadCount(1, 'bo'); counts('bo')`), '0 of 1');
  const {
    ok: [list],
  } = await ask(page, 'getConversationList', '$cb');
  assert.deepEqual(plain(list.map((c) => c.unreadMessageCount)), [1, 0]);
});

test('a count returns if the server does not clear it', async () => {
  deliver('bo', 2);
  const page = await connected('ann');
  rong.server.service.refuse = ({ t }) => (t === 'read' ? { code: 'internal' } : null);
  assert.deepEqual(await ask(page, 'clearUnreadCount', 1, 'bo', '$cb'), { error: [-2] });
  assert.deepEqual(await ask(page, 'getUnreadCount', 1, 'bo', '$cb'), { ok: [2] });
});

test('counts follow recalls and other devices', async () => {
  const [page, phone, bo] = await Promise.all([connected('ann'), native('ann'), native('bo')]);
  page.run(AT_ONCE);
  const sent = await Promise.all([1, 2].map(() => bo.send({ kind: 1, target: 'ann', type: 'RC:TxtMsg', content: {} })));
  await bo.recall(sent[0]);
  await until(() => page.window.received.length === 3 && phone.texts().length === 2);
  assert.deepEqual(
    [await ask(page, 'getUnreadCount', 1, 'bo', '$cb'), await ask(page, 'getTotalUnreadCount', '$cb')],
    [{ ok: [1] }, { ok: [1] }],
  );
  await phone.read(1, 'bo');
  await until(() => page.run("counts('bo')") === '0 of 0');
});

test('clearTotalUnreadCount clears all conversations, also on the server', async () => {
  for (let i = 0; i < 12; i += 1) deliver(`user-${i}`);
  const [page, phone] = await Promise.all([connected('ann'), native('ann')]);
  assert.deepEqual(await ask(page, 'getConversationUnreadCount', [1, 3], '$cb'), { ok: [12] });
  assert.deepEqual(await ask(page, 'getConversationUnreadCount', 3, '$cb'), { ok: [0] });
  assert.deepEqual(await ask(page, 'clearTotalUnreadCount', '$cb'), { ok: [true] });
  assert.deepEqual([await ask(page, 'getTotalUnreadCount', '$cb'), await phone.unread()], [{ ok: [0] }, 0]);
});

test('setUnreadCount and clearUnreadCountByTimestamp change a count', async () => {
  deliver('bo');
  const page = await connected('ann');
  assert.equal(page.run(`${AT_ONCE} im.setUnreadCount(1, 'bo', 5); counts('bo')`), '5 of 5');
  page.run("im.setUnreadCount(1, 'bo', 1)");
  for (const [time, left] of [
    [1, 1],
    [Date.now(), 0],
  ]) {
    await ask(page, 'clearUnreadCountByTimestamp', 1, 'bo', time, '$cb');
    assert.deepEqual(await ask(page, 'getUnreadCount', 1, 'bo', '$cb'), { ok: [left] });
  }
});

test('a long catch-up causes one reload, which corrects the counts', async () => {
  // The test decides when the delay before a reload, one second, has passed.
  const delayed = [];
  const timers = { setTimeout: (run, ms) => (ms === 1000 ? void delayed.push(run) : setTimeout(run, ms)) };
  const passDelay = () => delayed.splice(0).forEach((run) => run());

  const { service } = rong.server;
  deliver('bo', 300);
  let [loads, isSlow] = [0, true];
  const acks = [];
  service.refuse = (frame, session) => {
    if (frame.t === 'unread') loads += 1;
    if (frame.t !== 'ack' || !isSlow) return null;
    acks.push(() => session.on_ack(frame));
    return { t: 'ignored' };
  };
  const page = await connected('ann', {}, timers);
  await until(() => delayed.length > 0);
  passDelay();
  // The answer to this request follows that to a reload.
  await ask(page, 'getBlacklist', '$cb');
  assert.equal(loads, 1);
  service.conversation(service.user('ann'), 1, 'bo').read = 100; // without an event
  isSlow = false;
  for (const ack of acks) ack();
  await until(() => {
    passDelay();
    return page.run("RongIMClient.getInstance().getUnreadCount(1, 'bo')") === 200;
  });
  assert.equal(loads, 2);
});

test('another user does not get the counts of the previous one', async () => {
  deliver('bo');
  const page = await connected('ann');
  page.run("RongIMClient.connect('token-cy', {})");
  assert.deepEqual(await ask(page, 'getUnreadCount', 1, 'bo', '$cb'), { ok: [0] });
});

test('connect succeeds although the counts cannot be loaded', async () => {
  deliver('bo');
  rong.server.service.refuse = ({ t }) => (t === 'unread' ? { code: 'internal' } : null);
  const page = await connected('ann');
  assert.deepEqual(await ask(page, 'getUnreadCount', 1, 'bo', '$cb'), { ok: [1] });
  assert.deepEqual(await ask(page, 'getTotalUnreadCount', '$cb'), { error: [-2] });
});
