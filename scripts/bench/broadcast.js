/**
 * How fast a broadcast is, and how it affects the latency of a private chat.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/broadcast.js [--users 50000] [--rounds 3] [--crash]
 *
 * With `--crash`, a further broadcast is interrupted halfway by SIGKILL.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { callMany, openSession, percentile, report, sendFrame, startNode } from './support/api-load.js';

const { values } = parseArgs({
  options: {
    users: { type: 'string', default: '50000' },
    rounds: { type: 'string', default: '3' },
    crash: { type: 'boolean', default: false },
  },
});
const users = Number(values.users);
const user = (/** @type {number} */ number) => `u${`${number}`.padStart(8, '0')}`;
const node = await startNode();

/** @param {string} text */
function broadcast(text) {
  const body = JSON.stringify({ fromUserId: 'news', objectName: 'RC:TxtMsg', content: { content: text.padEnd(200) } });
  return callMany(node, 'a', 'message/broadcast', (number) => (number ? undefined : body), 1);
}

/** @param {{onFrame: (frame: any) => void}} session @param {string} text @returns {Promise<void>} */
const arrival = (session, text) =>
  new Promise((resolve) => {
    session.onFrame = (frame) => frame.m?.content.content?.trim() === text && resolve();
  });

try {
  await callMany(node, 'a', 'user/getToken', (number) =>
    number < users ? `userId=${user(number)}&name=x` : undefined,
  );
  const [ann, bo, last] = [
    await openSession(node, 'b', 'ann'),
    await openSession(node, 'b', 'bo'),
    await openSession(node, 'a', user(users - 1)),
  ];

  /** Chats until `end`. @param {Promise<unknown>} end @returns {Promise<number[]>} the latencies in ms */
  const chat = async (end) => {
    let over = false;
    end.then(() => (over = true));
    const latencies = [];
    while (!over) {
      const [start, arrived] = [performance.now(), arrival(bo, 'hi')];
      ann.send([sendFrame('bo', 'hi')]);
      await arrived;
      latencies.push(performance.now() - start);
      await sleep(2);
    }
    return latencies;
  };

  const rounds = [];
  for (let round = 0; round < Number(values.rounds); round++) {
    const quiet = await chat(sleep(1500));
    const [start, complete] = [performance.now(), arrival(last, `${round}`)];
    await broadcast(`${round}`);
    const during = await chat(complete);
    rounds.push({ quiet, during, rate: (users * 1000) / (performance.now() - start) });
  }
  console.log(`${users} users\nminimum / median / maximum`);
  report(
    'messages of the broadcast per second',
    rounds.map(({ rate }) => rate),
    0,
  );
  for (const [name, share] of Object.entries({ p50: 0.5, p99: 0.99 })) {
    report(
      `${name} of chat during it, ms`,
      rounds.map(({ during }) => percentile(during, share)),
    );
    report(
      `${name} relative to chat without it`,
      rounds.map(({ quiet, during }) => percentile(during, share) / percentile(quiet, share)),
    );
  }

  if (values.crash) {
    const halfway = arrival(await openSession(node, 'a', user(users >> 1)), 'crash');
    await broadcast('crash');
    await halfway;
    await node.kill();
    const start = performance.now();
    await node.start();
    await arrival(await openSession(node, 'a', user(users - 1)), 'crash');
    console.log(`after a crash halfway, the rest was sent in ${((performance.now() - start) / 1000).toFixed(1)} s`);
  }
} finally {
  await node.remove();
}
