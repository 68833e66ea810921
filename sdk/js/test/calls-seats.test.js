/** The pure rules of group calls: which seats count, what a record says, and who speaks. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readRecord } from '../calls.js';
import { foldSeats } from '../calls/seats.js';
import { Voice } from '../calls/voice.js';

const { cases } = JSON.parse(readFileSync(new URL('../../call-seat-vectors.json', import.meta.url), 'utf8'));

for (const { name, record, ...expected } of cases) {
  test(name, () => {
    const { id, from, time, video, device, expansion } = record;
    const entries = Object.entries(expansion);
    for (const keys of [entries, entries.toReversed()].map(Object.fromEntries)) {
      const { seats, seconds } = foldSeats({ id, from, time, call: { video, device } }, keys);
      const turnedAway = seats.filter(({ end, left }) => end && left === undefined);
      const actual = {
        seats: seats
          .filter((seat) => !turnedAway.includes(seat))
          .map(({ at, left = null, end = null, ...seat }) => ({ ...seat, joined: at, left, exit: end })),
        turned_away: Object.fromEntries(turnedAway.map(({ seat, end }) => [seat, end])),
        over: seats.every(({ end }) => end),
        seconds,
      };
      assert.deepEqual(actual, expected);
    }
  });
}

test('the record of a group call reads differently for the caller, the rung and the others', () => {
  const call = { video: true, device: 'web', ring: ['bo', 'cy'] };
  const read = (user, expansion, now = 0) =>
    readRecord({ id: 'a', from: 'ann', time: 0, call, expansion }, { user, now });
  const join = (user) => ({ [`seat:${user}`]: JSON.stringify({ user, device: 'web', at: 1000 }) });
  const end = (reason) => ({ end: reason, ended: '62000' });

  for (const [expected, expansion, now] of [
    ['active ringing ringing active', undefined, 59_999],
    ['active active active active', undefined, 60_000],
    ['active active ringing active', join('bo')],
    ['active active ringing ringing', { 'refusal:0:cy': 'declined', 'ring:9000:cy': 'a', 'ring:9000:di': 'a' }, 65_000],
    ['active ringing active active', { 'refusal:0:cy': 'declined' }],
    ['cancelled missed declined cancelled', { 'refusal:0:cy': 'declined', ...end('cancelled') }],
    ['no_answer missed missed no_answer', end('no_answer')],
    ['finished finished missed finished', { ...join('bo'), ...end('hangup') }],
    ['finished finished missed finished', join('bo'), 86_400_000],
  ]) {
    assert.equal(['ann', 'bo', 'cy', 'di'].map((user) => read(user, expansion, now).outcome).join(' '), expected);
  }

  const four = { ...join('bo'), ...join('cy'), ...join('di') };
  const everybody = ['ann', 'bo', 'cy', 'di'];
  assert.partialDeepStrictEqual(read('ed', four), { isGroup: true, isFull: true, people: everybody, seconds: 0 });
  assert.deepEqual(read('bo', { ...four, 'removed:bo': '2000' }).people, ['ann', 'cy', 'di']);
  assert.deepEqual(
    everybody.map((user) => read(user, { ...four, 'removed:bo': '2000' }).isRemoved),
    [false, true, false, false],
  );
  const over = read('ed', { ...four, ...join('ed'), ...end('hangup') });
  assert.deepEqual([over.people, over.everybody, over.isFull, over.seconds], [[], everybody, false, 61]);

  const erased = { 'taken:x': JSON.stringify({ user: 'x', device: '', at: 1000 }) };
  assert.deepEqual(read('ed', erased).people, ['ann']);
  const past = read('ed', { ...erased, ...end('hangup') });
  assert.deepEqual([past.outcome, past.everybody, past.seconds], ['finished', ['ann'], 61]);
});

test('a click is no speech, and a short pause does not end speech', () => {
  const sound = '..x......xx.x...x....x......';
  const shown = '..........xxxxxxxxxxxxxxxx..';
  let totalAudioEnergy = 0;
  for (const statisticsOf of [
    (level) => ({ audioLevel: level }),
    (level, index) => ({
      totalAudioEnergy: (totalAudioEnergy += level ** 2 / 4),
      totalSamplesDuration: (index + 1) / 4,
    }),
  ]) {
    const voice = new Voice();
    const marks = [...sound].map((mark, index) => {
      voice.measure(statisticsOf(mark === 'x' ? 0.2 : 0.01, index));
      return voice.isSpeaking ? 'x' : '.';
    });
    assert.equal(marks.join(''), shown);
  }
});
