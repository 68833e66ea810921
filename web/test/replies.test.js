/** The roots of replies, their counts, and the thread of their panel. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { smallestUlid } from '../../sdk/js/host/values.js';
import { forwarded, referenceTo, rootOf, withoutQuote } from '../model/replies.js';
import { underRoot } from '../model/reply-thread.js';
import { Changes } from '../service/changes.js';
import { Receiving } from '../service/receiving.js';
import { ReplyCounts } from '../service/reply-counts.js';
import { ReplyThread } from '../service/reply-thread.js';
import { annsStore, error, FakeClient, groupMessage, settle } from './support/client.js';

const CLUB = { kind: 3, target: 'club' };
const idOf = (n) => smallestUlid(n);
const text = (n) => groupMessage(n, { id: idOf(n) });
const reply = (n, original) => ({
  ...text(n),
  type: 'RC:ReferenceMsg',
  content: { ...referenceTo(original), content: `reply ${n}` },
});
const ROOT = text(1);

/** A page that has these messages of the club, and a node that answers with `answer`. */
function pageWith(messages, { more = false, detached, answer = () => error('bad_frame') } = {}) {
  const store = annsStore();
  const client = new FakeClient();
  for (const name of ['replies', 'replyCounts']) {
    client[name] = async (_, ...parameters) => {
      client.asked.push([name, ...parameters]);
      const result = await answer(...parameters);
      if (result instanceof Error) throw result;
      return result;
    };
  }
  new Receiving(client, store, { list: {} }, () => 'reading');
  new Changes(client, store);

  const { key } = store.conversation(CLUB.kind, CLUB.target);
  store.setOpen(key);
  store.thread(key).detached = detached;
  store.addHistory(key, messages, more, true);
  return { store, client, names: { load() {} } };
}

const threadOf = (page) => new ReplyThread(page, ROOT.id, new AbortController().signal);
const shown = ({ thread }) => thread.items.map(({ time }) => time);

test('a reply to a reply names the root, which no copy and no quote keeps', () => {
  const first = reply(2, ROOT);
  const photo = { ...reply(3, first), type: 'RC:ImgMsg' };
  assert.equal(first.content['hy:root'], undefined);
  assert.equal(rootOf(first), ROOT.id);
  assert.equal(rootOf(reply(4, photo)), ROOT.id);
  assert.equal(rootOf({ content: { 'hy:root': ROOT.id } }), '');

  assert.equal(photo.content['hy:root'], ROOT.id);
  for (const copy of [forwarded(photo, 'ann').content, withoutQuote(photo).content, referenceTo(photo).referMsg])
    assert.equal('hy:root' in copy, false);
});

test('the quote of a root reaches only those who are in both audiences', () => {
  const place = { root: ROOT.id, me: 'ann', reply: { fields: referenceTo(ROOT), options: { to: ['bo', 'cy'] } } };
  const receivers = (to) => underRoot({ content: { content: 'Yes' }, options: { to } }, place).options.to;
  assert.deepEqual(receivers(undefined), ['bo', 'cy']);
  assert.deepEqual(receivers(['cy', 'di']), ['cy']);
  assert.deepEqual(receivers(['di']), ['ann']);
});

test('the newest part of a history is counted and listed without a request', () => {
  const page = pageWith([ROOT, reply(2, ROOT), text(3), reply(4, ROOT)]);
  const { client } = page;
  const counts = new ReplyCounts(client, page.store);
  const replies = threadOf(page);
  assert.equal(counts.show(ROOT.id), 2);

  client.emit('message', reply(5, reply(2, ROOT)));
  assert.equal(counts.show(ROOT.id), 3);
  client.emit('recall', { ...CLUB, id: idOf(2) });
  client.emit('amended', { ...CLUB, what: 'hide', id: idOf(4) });
  assert.equal(counts.show(ROOT.id), 1);
  assert.deepEqual(shown(replies), [1, 5]);
  assert.deepEqual(client.asked, []);
});

test('in an older part, a burst of replies causes one further request', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let total = 7;
  const { client, store } = pageWith([ROOT, text(2)], { detached: idOf(2), answer: () => ({ [ROOT.id]: total }) });
  const counts = new ReplyCounts(client, store);
  const draw = () => [counts.show(ROOT.id), counts.show(idOf(2))];
  draw();
  await settle();
  assert.deepEqual(draw(), [7, 0]);

  for (; total < 50; total++) {
    client.emit('message', reply(100 + total, ROOT));
    draw();
  }
  t.mock.timers.tick(1000);
  await settle();
  assert.deepEqual(draw(), [50, 0]);
  assert.deepEqual(client.requests('replyCounts'), [[[ROOT.id, idOf(2)]], [[ROOT.id]]]);
});

test('with a node that does not know the requests, the loaded replies are shown', async () => {
  const page = pageWith([ROOT, reply(2, ROOT)], { detached: idOf(2) });
  const counts = new ReplyCounts(page.client, page.store);
  const replies = threadOf(page);
  counts.show(ROOT.id);
  await settle();
  assert.equal(counts.show(ROOT.id), 1);
  assert.deepEqual(shown(replies), [1, 2]);
  assert.equal(replies.thread.loading, 'failed');
  assert.equal(page.client.asked.length, 2);
});

test('older replies are requested, and get the changes that their answer lacks', async () => {
  const { promise, resolve } = Promise.withResolvers();
  const page = pageWith([text(10), reply(11, ROOT)], { more: true, answer: () => promise });
  const replies = threadOf(page);
  assert.deepEqual(shown(replies), [11]);

  page.client.emit('recall', { ...CLUB, id: idOf(2) });
  resolve({ root: ROOT, messages: [reply(2, ROOT), reply(3, ROOT)], more: false });
  await settle();
  assert.deepEqual(shown(replies), [1, 3, 11]);
  assert.deepEqual(page.client.requests('replies'), [[ROOT.id, { before: idOf(10), limit: 30 }]]);
});

test('a new session replaces the replies that the conversation does not have', async () => {
  let messages = [reply(2, ROOT), reply(3, ROOT)];
  const page = pageWith([text(10)], { more: true, answer: () => ({ root: ROOT, messages, more: false }) });
  const replies = threadOf(page);
  await settle();
  assert.deepEqual(shown(replies), [1, 2, 3]);

  messages = [reply(3, ROOT)];
  page.client.emit('live');
  await settle();
  assert.deepEqual(shown(replies), [1, 3]);
});
