/**
 * The CPU time of a page of history with counts of replies, compared with one without. Linux only.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/replies.js [--messages 100000] [--pages 2000] [--limit 50]
 *
 * In the first chat, every tenth message is a reply to one of the 20 messages before it, and the pages begin anywhere.
 * In the second, all messages are replies to the first, and each page has that one.
 */

import { parseArgs } from 'node:util';
import { cpuTime, createNode, idle, openSession, report, sendFrame } from './support/api-load.js';

/** Requests that are in flight at a time. */
const WINDOW = 10;
const ROUNDS = 5;
const { values } = parseArgs({
  options: {
    messages: { type: 'string', default: '100000' },
    pages: { type: 'string', default: '2000' },
    limit: { type: 'string', default: '50' },
  },
});
const [messages, pages, limit] = [values.messages, values.pages, values.limit].map(Number);

const node = createNode();
Object.assign(node.environment, { HONGYAN_SEARCH_ENABLED: 'false', HONGYAN_LIMITS_READ_TIME: '0' });
await node.start();
const session = await openSession(node, 'a', 'ann');

/**
 * Sends the messages of a chat.
 *
 * @param {string} target
 * @param {(ids: string[], number: number) => string | undefined} rootOf picks the root of a message among the earlier ones
 * @returns {Promise<string[]>} their ids
 */
async function fill(target, rootOf) {
  /** @type {string[]} */
  const ids = [];
  const send = (/** @type {number} */ number) => {
    const content = { content: `This is the text of message ${number}`, referMsgUid: rootOf(ids, number) };
    return session.ask({ ...sendFrame(target, ''), content });
  };

  while (ids.length < messages) {
    const answers = await Promise.all(Array.from({ length: WINDOW }, (_, index) => send(ids.length + index)));
    ids.push(...answers.map(({ id }) => id));
  }
  return ids;
}

/** @param {(number: number) => object} request @param {boolean} replies @returns {Promise<number>} µs per page */
async function measure(request, replies) {
  const before = cpuTime(node);
  for (let number = 0; number < pages; number += WINDOW) {
    const frames = Array.from({ length: WINDOW }, (_, index) => request(number + index));
    await Promise.all(frames.map((frame) => session.ask({ t: 'history', kind: 1, limit, replies, ...frame })));
  }
  return (cpuTime(node) - before) / pages;
}

/** @param {string} name @param {(number: number) => object} request the fields of a request for a page */
async function compare(name, request) {
  await idle(node);
  const rounds = [];
  for (let round = 0; round < ROUNDS; round += 1)
    rounds.push({ plain: await measure(request, false), counted: await measure(request, true) });

  const plain = rounds.map((round) => round.plain);
  const ratios = rounds.map((round) => round.counted / round.plain);
  report(`${name}: µs of CPU without counts`, plain, 0);
  report(`${name}: with counts, as a factor`, ratios);
}

try {
  const usual = await fill('bo', (ids, number) => (number % 10 === 0 ? ids.at(-1 - ((number / 10) % 20)) : undefined));
  await compare('a tenth are replies', (number) => ({ target: 'bo', before: usual[(number * 7919) % usual.length] }));

  await fill('cy', (ids) => ids[0]);
  await compare('all are replies to one', () => ({ target: 'cy', after: '0'.repeat(26) }));
} finally {
  session.close();
  await node.remove();
}
