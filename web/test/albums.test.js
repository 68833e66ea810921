/** Which photos of a thread form an album. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wholeAlbum } from '../chat/albums.js';
import { markAlbums } from '../model/albums.js';
import { rowsOf } from '../model/rows.js';
import { annsStore, FakeClient, message, ui } from './support/client.js';

const NOON = new Date(2026, 0, 5, 12).getTime();

/**
 * The numbers of the photos of each album. The photos are a second apart, and differ from an ordinary one by `changes`.
 */
function albumsOf(...changes) {
  const items = changes.map((change, n) => ({
    ...{ id: String(n), kind: 3, target: 'team', from: 'bo', state: 'sent', time: NOON + n * 1000, type: 'RC:ImgMsg' },
    ...change,
    content: { content: 'thumbnail', ...change.content },
  }));
  const rows = rowsOf({ items }, undefined);
  markAlbums(rows, ({ what }) => what.as === 'image');
  const albums = new Set(rows.map((row) => row.album).filter(Boolean));
  return [...albums].map((album) => album.map(({ item }) => item.id).join(''));
}

test('photos that follow each other form an album, and a single one does not', () => {
  assert.deepEqual(albumsOf({}, {}, {}), ['012']);
  assert.deepEqual(albumsOf({}), []);
  assert.deepEqual(albumsOf({}, { time: NOON + 60_000 }, { time: NOON + 120_001 }), ['01']);
});

test('a photo with a caption or a quote begins an album', () => {
  for (const content of [{ caption: 'Hill' }, { referMsgUid: 'x' }])
    assert.deepEqual(albumsOf({}, {}, { content }, {}), ['01', '23']);
});

test('the photos of an album have the same sender, first author and audience', () => {
  for (const other of [{ from: 'cy' }, { content: { forwardedFrom: 'cy' } }, { to_users: ['ann'] }])
    assert.deepEqual(albumsOf({}, {}, other, other, {}), ['01', '23']);
});

test('a text, a recalled photo and a failed one end an album', () => {
  for (const other of [{ type: 'RC:TxtMsg' }, { recalled: true }, { mine: true, state: 'failed' }])
    assert.deepEqual(albumsOf({}, {}, other, {}, {}), ['01', '34']);
});

const photo = (n, over) => message(n, { type: 'RC:ImgMsg', content: { content: 'thumbnail' }, ...over });

test('a recalled album leaves one line, unless another sender, a moderator or a text comes between', () => {
  const linesOf = (...changes) => {
    const items = changes.map((change, n) => photo(n, { recalled: true, ...change }));
    return rowsOf({ items }, undefined).filter((row) => row.as === 'line').length;
  };
  assert.equal(linesOf({}, {}, {}), 1);
  for (const other of [{ from: 'cy' }, { admin: true }, { type: 'RC:TxtMsg' }, { time: 70_000 }])
    assert.equal(linesOf({}, {}, other, {}), 3);
});

test('an album is completed beyond both ends of the loaded history', async () => {
  const store = annsStore();
  const client = new FakeClient();
  store.addHistory('1:bo', [photo(3), photo(4)], true, true);
  const thread = Object.assign(store.thread('1:bo'), { detached: 'm004' });
  client.pages = [{ messages: [message(1), photo(2)] }, { messages: [photo(5), message(6)] }];

  const album = await wholeAlbum({ ui, store, client }, thread.items);
  assert.deepEqual(
    album.map(({ time }) => time),
    [2, 3, 4, 5],
  );
});
