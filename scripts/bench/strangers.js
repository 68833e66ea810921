/**
 * Ordinary users beside some who do all that the policy `public` allows, relative to the same users alone.
 *
 * Each ordinary user writes every `--every` ms, in turn to a chatroom, a group and one person. The abusers are in the same room and group,
 * and are new in each round, so that they have their whole bursts. The receiver of the webhook `messages` needs `--event` ms for an event.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/strangers.js [--users 100] [--abusers 10] [--every 5000] [--event 20] [--seconds 30] [--rounds 3]
 */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Device } from '../../tests/services/support/push.js';
import { Nodes, Receiver } from '../../tests/services/support/webhooks.js';
import { say, to } from '../../tests/services/support/wire.js';
import { settled } from '../../tests/support/admin.js';
import { options, report } from './support/webhooks.js';

const { users, abusers, every, event, seconds, rounds } = options({
  users: 100,
  abusers: 10,
  every: 5_000,
  event: 20,
  seconds: 30,
  rounds: 3,
});
const [ROOM, CLUB] = [to('show', 4), to('club', 3)];
const DEFAULT_LIMITS = {
  'limits.sends_per_second': 100,
  'limits.frames_per_second': 500,
  'limits.bytes_per_second': 1 << 20,
};

/** @typedef {{ms: number[], eventMs: number[], lost: number}} Result `lost`: messages that were refused or discarded */

/** @param {Device[]} devices @param {Result} result */
async function chat(devices, result) {
  const end = Date.now() + seconds * 1_000;
  const write = async (/** @type {Device} */ device, /** @type {number} */ n) => {
    await sleep((every * n) / users);
    for (let turn = n; Date.now() < end; turn++) {
      const start = performance.now();
      const answer = await device.ask(say([ROOM, CLUB, to(`user${n ^ 1}`)][turn % 3], `ordinary ${Date.now()}`));
      result.ms.push(performance.now() - start);
      result.lost += Number(answer.t !== 'ok' || answer.dropped === true);
      device.frames.length = 0;
      await sleep(every);
    }
  };
  await Promise.all(devices.map(write));
}

/** Registers users as members of the group. @param {any} node @param {string} prefix @param {number} count */
async function register(node, prefix, count) {
  const ids = Array.from({ length: count }, (_, n) => `${prefix}${n}`);
  const tokens = await Promise.all(ids.map((id) => node.token(id)));
  await node.api('group/join', [['groupId', 'club'], ['groupName', 'Club'], ...ids.map((id) => ['userId', id])]);
  return tokens;
}

/** @param {Result} result */
const p99 = ({ ms }) => ms.toSorted((a, b) => a - b)[Math.floor(ms.length * 0.99)];

/** @type {Result} */
let current;
const receiver = await new Receiver().start();
receiver.answer = async ({ text }) => {
  if (text?.startsWith('ordinary ')) current.eventMs.push(Date.now() - Number(text.split(' ')[1]));
  receiver.requests.length = receiver.accepted.length = 0;
  await sleep(event);
};

const group = new Nodes();
group.app = { policy: 'public' };
try {
  const [node] = await group.start(1, receiver.hooks('messages'), DEFAULT_LIMITS);
  await node.api('chatroom/create_new', { chatroomId: 'show' });
  const tokens = await register(node, 'user', users);
  const devices = await Promise.all(tokens.map((token) => Device.connect(node, '', { token })));
  for (const device of devices) await device.ok({ t: 'room_join', ...ROOM });

  /** @type {Result[]} */
  const [calm, abused] = [[], []];
  for (let round = 0; round < rounds; round++) {
    calm.push((current = { ms: [], eventMs: [], lost: 0 }));
    await chat(devices, current);

    // A process of their own, so that their work does not count as latency.
    const theirs = await register(node, `abuser${round}-`, abusers);
    const child = fork(new URL('support/abusers.js', import.meta.url), [node.url, ...theirs]);
    await once(child, 'message');
    abused.push((current = { ms: [], eventMs: [], lost: 0 }));
    await chat(devices, current);
    child.kill();
    await settled(node);
  }

  console.log('minimum / median / maximum');
  report('p99 from send to ok without abusers, ms', calm.map(p99), 1);
  report(
    'with them, relative to that',
    abused.map((result, round) => p99(result) / p99(calm[round])),
    2,
  );
  report(
    'ordinary messages that are refused or discarded',
    abused.map(({ lost }) => lost),
    0,
  );
  report(
    'longest time until an ordinary event, s',
    abused.map(({ eventMs }) => Math.max(...eventMs) / 1_000),
    2,
  );
  for (const device of devices) device.close();
} finally {
  await group.remove();
  receiver.stop();
}
