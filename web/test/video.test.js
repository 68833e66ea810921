/** Videos without metadata. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { forSeeds } from '../../tests/support/random.js';
import { prepare } from '../view/composer/attachments.js';
import { withoutVideoMetadata } from '../view/media/video-metadata.js';
import { box, largeBox, PLACE, track } from './support/videos.js';

const TYPE = box('ftyp', 'isom');
const ANDROID = box('udta', box('\xa9xyz', `\0\x12\x15\xc7${PLACE}`));
const APPLE = box(
  'meta',
  box('keys', box('mdta', 'com.apple.quicktime.location.ISO6709')),
  box('ilst', box('\0\0\0\x01', box('data', PLACE))),
);

const fileOf = (...boxes) => new File(boxes, 'clip.mp4', { type: 'video/mp4' });
const bytesOf = async (blob) => Buffer.from(await blob.arrayBuffer());
const emptied = (metadata) => box('free', Buffer.alloc(metadata.length - 8));

test('a video of a phone is sent without its place and without a warning, and its frames stay where they are', async () => {
  for (const metadata of [ANDROID, APPLE]) {
    const video = (last) => fileOf(TYPE, box('moov', track('avc1'), track('mebx'), last), box('mdat', 'frames'));
    const { blob, name, mayHavePlace } = await prepare(video(metadata));
    assert.deepEqual(await bytesOf(blob), await bytesOf(video(emptied(metadata))));
    assert.deepEqual([name, blob.type, mayHavePlace], ['clip.mp4', 'video/mp4', false]);
  }
});

test('a video with a route between its frames loses its metadata, and causes a warning', async () => {
  const { file, mayHavePlace } = await withoutVideoMetadata(fileOf(TYPE, box('moov', track('gpmd'), ANDROID)));
  assert.equal((await bytesOf(file)).includes(PLACE), false);
  assert.equal(mayHavePlace, true);
});

test('another format, a damaged file and one beyond the limits stay as they are, and cause a warning', async () => {
  const movie = box('moov', track('avc1'), ANDROID);
  for (const file of [
    fileOf(),
    fileOf(Buffer.from('\x1a\x45\xdf\xa3 a WebM file', 'latin1')),
    fileOf(TYPE, APPLE),
    fileOf(TYPE, movie.subarray(0, -1)),
    fileOf(TYPE, movie, ...Array(10_000).fill(box('moof'))),
  ]) {
    const result = await withoutVideoMetadata(file);
    assert.equal(result.file, file);
    assert.equal(result.mayHavePlace, true);
  }
});

/** A random video, and the same one as it has to be sent. @param {() => number} random */
function randomVideo(random) {
  const choices = Array.from({ length: 64 }, random);

  function build(isClean) {
    let next = 0;
    const pick = (list) => list[Math.floor(choices[next++] * list.length)];
    function metadata(names) {
      const make = pick([box, box, largeBox]);
      const data = PLACE.repeat(pick([0, 1, 40]));
      const name = pick([null, ...names]);
      if (!name) return Buffer.alloc(0);
      return isClean ? make('free', Buffer.alloc(data.length)) : make(name, data);
    }
    const anywhere = () => metadata(['udta', 'meta', 'uuid', 'free', 'skip', 'sefd']);

    const ofTrack = () => [metadata(['udta', 'meta']), pick(['', box('uuid', 'projection')]), pick(['', '\0\0\0\0'])];
    const tracks = [track('hvc1', ...ofTrack()), track('mp4a', ...ofTrack())];
    const movie = pick([box, largeBox])('moov', anywhere(), ...tracks, anywhere());
    // Frames can look like metadata.
    const frames = pick([box, largeBox])('mdat', box('udta', 'frames'));
    const endless = Buffer.from('\0\0\0\0mdatframes');
    const [first, last] = pick([
      [movie, frames],
      [frames, movie],
    ]);
    return Buffer.concat([TYPE, anywhere(), first, anywhere(), last, pick([anywhere(), endless])]);
  }
  return { video: build(false), clean: build(true) };
}

test('any video loses its metadata, and nothing else', () =>
  forSeeds(400, async (random) => {
    const { video, clean } = randomVideo(random);
    const { file, mayHavePlace } = await withoutVideoMetadata(fileOf(video));
    assert.deepEqual(await bytesOf(file), clean);
    assert.equal(mayHavePlace, false);
  }));

test('a damaged video keeps its length, and its bytes change only to those of empty boxes', () =>
  forSeeds(400, async (random) => {
    const below = (limit) => Math.floor(random() * limit);
    const { video } = randomVideo(random);
    for (let flips = below(4); flips > 0; flips--) video[below(video.length)] = [0, 1, 255, below(256)][below(4)];
    const damaged = video.subarray(0, below(2) ? below(video.length) : video.length);

    const sent = await bytesOf((await withoutVideoMetadata(fileOf(damaged))).file);
    assert.equal(sent.length, damaged.length);
    assert.ok(sent.every((byte, at) => byte === damaged[at] || Buffer.from('\0free').includes(byte)));
  }));
