/** Photos without metadata, and uploads. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seeded } from '../../tests/support/random.js';
import { messaging } from '../service/messaging.js';
import { Connection } from '../service/connection.js';
import { prepare } from '../view/composer/attachments.js';
import { withoutMetadata } from '../view/media/metadata.js';
import { annsStore, error, FakeClient, settle } from './support/client.js';
import { queueOf } from './support/queue.js';
import { exif, jpegSegment, pngChunk, riffChunk } from './support/photos.js';

const bytes = (...parts) => Buffer.concat(parts.map((part) => Buffer.from(part, 'latin1')));
const cleaned = (file) => Buffer.concat(withoutMetadata(new Uint8Array(file)));
/** Exif data with the orientation 6 alone. */
const TURNED = Buffer.from('4d4d002a00000008' + '0001' + '011200030000000100060000' + '00000000', 'hex');

const SCAN = bytes(jpegSegment(0xda, 'head'), 'ab\xff\x00cd\xff\xd3ef');
const PROFILE = jpegSegment(0xe2, 'ICC_PROFILE\0colours');
const jpeg = (...metadata) =>
  bytes(
    '\xff\xd8',
    ...metadata,
    PROFILE,
    jpegSegment(0xc2, 'frame'),
    SCAN,
    jpegSegment(0xc4, 'table'),
    SCAN,
    '\xff\xd9',
  );
const png = (...metadata) =>
  bytes('\x89PNG\r\n\x1a\n', pngChunk('IHDR', 'head'), ...metadata, pngChunk('IDAT', 'pixels'), pngChunk('IEND', ''));
const webp = (flags, ...metadata) =>
  riffChunk(
    'RIFF',
    bytes('WEBP', riffChunk('VP8X', bytes([flags], '123456789')), riffChunk('VP8 ', 'pixel'), ...metadata),
  );

const PHOTOS = [
  [
    bytes(
      jpeg(
        jpegSegment(0xe1, bytes('Exif\0\0', exif(6))),
        jpegSegment(0xe1, 'http://ns.adobe.com/xap/1.0/\0GPS'),
        jpegSegment(0xfe, 'GPS'),
      ),
      'a video with GPS',
    ),
    jpeg(jpegSegment(0xe1, bytes('Exif\0\0', TURNED))),
  ],
  [jpeg(jpegSegment(0xe1, bytes('Exif\0\0', exif(1)))), jpeg()],
  [png(pngChunk('eXIf', exif(6)), pngChunk('iTXt', 'GPS')), png(pngChunk('eXIf', TURNED))],
  [webp(0x1c, riffChunk('EXIF', exif(6)), riffChunk('XMP ', 'GPS')), webp(0x18, riffChunk('EXIF', TURNED))],
  [webp(0x08, riffChunk('EXIF', exif(1))), webp(0)],
];

test('a photo keeps its pixels, profile and orientation, and nothing else', () => {
  for (const [photo, expected] of PHOTOS) assert.deepEqual(cleaned(photo), expected);
});

test('a damaged photo is refused or cleaned, but causes no exception', () => {
  const next = seeded(7);
  for (const [photo] of PHOTOS) {
    assert.equal(withoutMetadata(new Uint8Array(photo.subarray(0, 60))), null);
    for (let run = 0; run < 2000; run++) {
      const damaged = new Uint8Array(photo);
      for (let i = 0; i < 3; i++) damaged[Math.floor(next() * damaged.length)] = [0, 0xff, next() * 256][i];
      const parts = withoutMetadata(damaged);
      assert.ok(parts === null || Buffer.concat(parts).length <= photo.length, `run ${run}`);
    }
  }
});

function uploading() {
  const [client, store, started] = [new FakeClient(), annsStore(), []];
  client.upload = (blob, options) =>
    new Promise((resolve, reject) => {
      started.push({ ...options, resolve, reject });
      options.signal.onabort = () => reject(options.signal.reason);
    });
  const connection = new Connection(client, async () => {});
  const { sending } = messaging(client, store, () => 'away');
  const encode = async (blob, _, signal) => (await client.upload(blob, { signal })).content;
  const { uploads } = queueOf({ client, store, sending, connection, helpers: { encode } });
  const { key } = store.conversation(1, 'bo');
  const send = (name, more) =>
    uploads.send(key, {
      blob: new Blob(['1234']),
      name,
      type: 'RC:FileMsg',
      content: { name },
      field: 'fileUrl',
      ...more,
    });
  const record = () => uploads.sendRecording(key, { duration: 1, blob: new Blob(['1234']) });
  const setLost = (lost) => Object.assign(connection, { lost }).dispatchEvent(new Event('change'));
  return {
    uploads,
    key,
    started,
    send,
    record,
    setLost,
    items: () => store.thread(key).items,
    sent: () => client.requests('send').map(([m]) => m.content),
  };
}

test('files are sent in their order, and a cancelled one is left out', async () => {
  const { uploads, started, send, items, sent } = uploading();
  for (const name of ['a', 'b', 'c', 'd']) send(name);
  await settle();
  started[0].onProgress({ loaded: 2, total: 4 });
  assert.deepEqual(
    items().map((item) => item.upload.loaded),
    [2, 0, 0, 0],
  );
  uploads.drop(items()[2]);
  uploads.drop(items()[0]);
  for (const n of [1, 2]) {
    await settle();
    started[n].resolve({ url: `link${n}` });
  }
  await settle();
  assert.deepEqual(sent(), [
    { name: 'b', fileUrl: 'link1' },
    { name: 'd', fileUrl: 'link2' },
  ]);
  assert.deepEqual([items().map((item) => item.state), uploads.busy], [['sent', 'sent'], false]);
});

test('a failed upload can be repeated, and a photo is sent inline if the server takes no files', async () => {
  const { uploads, started, send, items, sent } = uploading();
  send('a');
  send('photo', { inline: async () => ({ content: 'small' }) });
  for (const [n, code] of ['quota_exceeded', 'not_allowed'].entries()) {
    await settle();
    started[n].reject(error(code));
  }
  await settle();
  assert.deepEqual([items()[0].error, uploads.busy], ['quota_exceeded', true]);
  uploads.retry(items()[0]);
  await settle();
  started[2].resolve({ url: 'link' });
  await settle();
  assert.deepEqual(sent(), [{ content: 'small' }, { name: 'a', fileUrl: 'link' }]);
});

test('a recording waits for the connection, and begins again only after its loss', async () => {
  const { uploads, started, record, setLost, items, sent } = uploading();
  setLost(true);
  record();
  await settle();
  assert.equal(started.length, 0);
  setLost(false);
  await settle();
  setLost(true);
  setLost(false);
  started[0].reject(error('network'));
  await settle();
  started[1].reject(error('network'));
  await settle();
  assert.deepEqual([started.length, items()[0].error], [2, 'network']);
  uploads.retry(items()[0]);
  await settle();
  started[2].resolve({ content: 'amr', duration: 1 });
  await settle();
  assert.deepEqual(sent(), [{ content: 'amr', duration: 1 }]);
});

test('an upload goes on when a lost connection is back, and the next file waits for it', async () => {
  const { started, send, setLost, sent } = uploading();
  send('a');
  send('b');
  await settle();
  setLost(true);
  started[0].reject(error('network'));
  await settle();
  assert.equal(started.length, 1);

  setLost(false);
  for (const n of [1, 2]) {
    await settle();
    started[n].resolve({ url: `link${n}` });
  }
  await settle();
  assert.deepEqual(sent(), [
    { name: 'a', fileUrl: 'link1' },
    { name: 'b', fileUrl: 'link2' },
  ]);
});

test('a cancelled recording does not hold up the next one, whether it waits or is converted', async () => {
  for (const isLost of [true, false]) {
    const { uploads, key, started, record, setLost, sent } = uploading();
    setLost(isLost);
    record();
    record();
    await settle();
    uploads.drop(uploads.unsent(key)[0]);
    setLost(false);
    await settle();
    assert.deepEqual(
      started.map(({ signal }) => signal.aborted),
      isLost ? [false] : [true, false],
    );
    started.at(-1).resolve({ content: 'second' });
    await settle();
    assert.deepEqual([sent(), uploads.unsent(key)], [[{ content: 'second', duration: 1 }], []]);
  }
});

// Node.js decodes no pictures.
test('a photo that cannot be decoded is sent as a file without its metadata', async () => {
  for (const [original, expected] of PHOTOS) {
    const { type, blob, content, needsConsent } = await prepare(new File([original], 'photo'));
    assert.deepEqual([type, content.size, needsConsent], ['RC:FileMsg', expected.length, undefined]);
    assert.deepEqual(Buffer.from(await blob.arrayBuffer()), expected);
  }
});

test('a photo whose metadata cannot be removed needs the consent of the user', async () => {
  const cutOff = PHOTOS[0][0].subarray(0, 120);
  const raw = exif(1);
  for (const file of [
    new File([cutOff], 'photo.jpg'),
    new File([raw], 'IMG_1.HEIC'),
    new File([raw], 'IMG_1.NEF'),
    new File([raw], 'scan', { type: 'image/tiff' }),
  ]) {
    assert.equal((await prepare(file)).needsConsent, true, file.name);
  }
  assert.equal((await prepare(new File(['text'], 'notes.txt'))).needsConsent, undefined);
});
