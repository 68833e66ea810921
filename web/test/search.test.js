/** The search for messages: excerpts, days, the older part of a history, and the list of files without an index. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { takeSnapshot } from '../model/snapshot.js';
import { messaging } from '../service/messaging.js';
import { Search } from '../service/search.js';
import { excerpt, startOfDay } from '../view/search.js';
import { annsStore, error, FakeClient, message, settle } from './support/client.js';

const marked = (text, query) =>
  excerpt(text, query)
    .map((part) => (part.marked ? `[${part.text}]` : part.text))
    .join('');
const id = (n) => String(n).padStart(26, '0');

/** Ann with an open chat of 500 messages. Each tenth is a file. */
async function longChat() {
  const [client, store] = [new FakeClient(), annsStore()];
  const all = Array.from({ length: 500 }, (_, n) =>
    message(n + 1, { id: id(n + 1), ...(n % 10 === 0 && { type: 'RC:FileMsg' }) }),
  );
  client.answers.history = (_kind, _target, { before, after, limit }) => {
    const found = all.filter((m) => (after ? m.id > after : !before || m.id < before));
    return { messages: after ? found.slice(0, limit) : found.slice(-limit), more: found.length > limit };
  };
  const chat = messaging(client, store, () => 'away');
  chat.open(store.conversation(1, 'bo').key);
  await settle();
  return { client, store, chat, all, shown: () => store.thread('1:bo').items.map((item) => Number(item.id)) };
}

test('an excerpt marks each word as the server compares it', () => {
  assert.equal(marked('Straße ＡＢ re\u0301sumé', 'SS ab résume'), 'Stra[ß]e [ＡＢ] [re\u0301sumé]');
  assert.equal(marked(`${'😀'.repeat(40)}北京 (.*)`, '京 (.*'), `…${'😀'.repeat(13)}北[京] [(.*])`);
  assert.equal(marked('one\ntwo', ''), 'one two');
});

test('days are local, and times are not negative', () => {
  assert.equal(startOfDay('2026-03-31', 1), new Date(2026, 3, 1).getTime() * 1000);
  assert.deepEqual([startOfDay(''), startOfDay('0002-01-01')], [undefined, 0]);
});

test('an older part of the history has no holes, and is not stored', async () => {
  const { client, store, chat, all, shown } = await longChat();
  assert.deepEqual(
    [await chat.history.reach(id(999)), await chat.history.reach('not an id'), await chat.history.reach(id(5))],
    ['gone', 'gone', 'found'],
  );
  all.push(message(501, { id: id(501) }));
  client.emit('message', all[500]);
  assert.deepEqual([shown()[0], shown().at(-1), takeSnapshot(store).conversations[0].messages], [1, 64, []]);
  for (let pages = 0; pages < 5; pages++) await chat.history.loadNewer();
  client.emit('message', message(502, { id: id(502) }));
  assert.deepEqual(
    shown(),
    Array.from({ length: 502 }, (_, n) => n + 1),
  );
});

test('files come from the history while the index is incomplete, or if search is off', async () => {
  const { client, store } = await longChat();
  for (const answer of [
    async () => ({ messages: [], more: false, indexing: true }),
    () => Promise.reject(error('not_supported')),
  ]) {
    client.searchMessages = answer;
    const [search, found] = [new Search(client, store), []];
    for (let page = {}; found.length === 0 || page.next; found.push(...page.messages))
      page = await search.ofTypes({ kind: 1, target: 'bo' }, ['RC:FileMsg'], page.next);
    assert.deepEqual(
      found.map((m) => Number(m.id)),
      Array.from({ length: 50 }, (_, n) => 491 - 10 * n),
    );
  }
});

test('a search for users fails if a part of it fails and nobody is found', async () => {
  const client = new FakeClient();
  client.answers.searchUsers = { users: [], more: false };
  const search = new Search(client, annsStore());

  search.byHandle = () => Promise.reject(error('not_found'));
  assert.deepEqual(await search.find('zoe'), []);

  search.friends = () => Promise.reject(error('timeout'));
  await assert.rejects(search.find('zoe'), { code: 'timeout' });
});
