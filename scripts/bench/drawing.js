/**
 * Compares the CPU time that the element's main thread needs in Chromium, with 5,000 conversations in its list.
 *
 *     node scripts/bench/drawing.js PROGRAM...
 *
 * Each program gets a node and a page, and they take turns. A step lasts until the page is idle again, so each message
 * has a drawing of its own. The chatroom already has 300 messages of 30 senders. It needs the packages of tests/browser.
 */

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { launch } from '../../tests/browser/support/browser.js';
import { Person } from '../../tests/browser/support/person.js';
import { Server } from '../../tests/browser/support/server.js';
import { Visitor } from '../../tests/browser/support/site.js';

const CONVERSATIONS = 5000;
/** The receivers of one call of the server API, and the conversations that the list loads at a time. */
const BATCH = 1000;
const ROOM_MESSAGES = 300;
const ROUNDS = 5;
/** A page is idle if it has run no script for this long, ms. */
const IDLE = 150;

/** @type {(() => unknown)[]} */
const cleanups = [];

/** Starts a node, and a page that shows all conversations. @param {string} program */
async function start(program) {
  const server = await Server.start(['--set', 'groups.room_rate=100000'], resolve(program));
  cleanups.push(() => server.remove());

  /** @param {string} kind @param {string} from @param {string[][]} fields @param {string} content */
  const publish = (kind, from, fields, content) => {
    const message = { fromUserId: from, objectName: 'RC:TxtMsg', content: JSON.stringify({ content }) };
    return server.api(`message/${kind}/publish`, /** @type {any} */ ([...Object.entries(message), ...fields]));
  };
  for (let first = 0; first < CONVERSATIONS; first += BATCH) {
    const receivers = Array.from({ length: BATCH }, (_, i) => ['toUserId', `user${first + i}`]);
    await publish('private', 'ann', [...receivers, ['isIncludeSender', '1']], 'Shall we meet at eight?');
  }

  const element = `<hongyan-chat token="${await server.token('ann')}"></hongyan-chat>`;
  const context = /** @type {any} */ ({ after: cleanups.push.bind(cleanups) });
  const { page } = await Visitor.of(context, element, { node: server.origin });
  const tools = await page.context().newCDPSession(page);
  await tools.send('Performance.enable', { timeDomain: 'threadTicks' });

  // Playwright's locators would search all rows, on the measured thread.
  const chat = "document.querySelector('hongyan-chat')";
  /** @param {string} condition begins with a member of the shadow root */
  const until = (condition) => page.waitForFunction(`${chat}.shadowRoot?.${condition}`, null, { polling: 100 });

  /** The CPU time so far, ms. */
  async function used() {
    const { metrics } = await tools.send('Performance.getMetrics');
    const seconds = Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
    return { script: seconds.ScriptDuration * 1000, all: seconds.TaskDuration * 1000 };
  }

  /** Waits until the page is idle, and returns its CPU time so far. */
  async function idle() {
    for (;;) {
      const before = await used();
      await sleep(IDLE);
      const after = await used();
      if (after.script === before.script) return after;
    }
  }

  for (let rows = BATCH; rows <= CONVERSATIONS; rows += BATCH) {
    await until(`querySelectorAll('.chat-item').length >= ${rows}`);
    await page.evaluate(`${chat}.shadowRoot.querySelector('.list-more button')?.click()`);
  }

  /** @param {object} address */
  const open = (address) =>
    page.evaluate(`new Promise((done) => setTimeout(() => done(${chat}.open(${JSON.stringify(address)}))))`);
  /** @param {string} text */
  const shows = (text) => until(`querySelector('#log').textContent.includes('${text}')`);
  return { program, publish, open, shows, until, used, idle };
}

/** @typedef {Awaited<ReturnType<typeof start>>} Side */

/** @param {Side} side @param {number} n */
const cheer = (side, n) => side.publish('chatroom', `fan${n % 30}`, [['toChatroomId', 'live']], `Cheer ${n}!`);

/** @type {{name: string, prepare?: (side: Side) => Promise<unknown>, step: (side: Side, round: number) => Promise<unknown>}[]} */
const CASES = [
  {
    name: 'opening a chat',
    async step(side, round) {
      await side.open({ with: `user${round}` });
      await side.shows('eight');
    },
  },
  {
    name: 'a private message in another chat',
    async step(side, round) {
      await side.publish('private', `user${100 + round}`, [['toUserId', 'ann']], `Answer ${round}!`);
      await side.until(`querySelector('.chat-item').textContent.includes('Answer ${round}!')`);
    },
  },
  {
    name: 'a message in the open chatroom',
    async prepare(side) {
      await side.open({ room: 'live' });
      await Promise.all(Array.from({ length: ROOM_MESSAGES - 1 }, (_, n) => cheer(side, n)));
      await cheer(side, ROOM_MESSAGES - 1);
      await side.shows(`Cheer ${ROOM_MESSAGES - 1}!`);
    },
    async step(side, round) {
      await cheer(side, ROOM_MESSAGES + round);
      await side.shows(`Cheer ${ROOM_MESSAGES + round}!`);
    },
  },
];

/** @param {number[]} values */
function spread(values) {
  const sorted = values.map(Math.round).sort((a, b) => a - b);
  return `${sorted[0]} / ${sorted[sorted.length >> 1]} / ${sorted.at(-1)}`;
}

const browser = await launch();
Object.assign(Person, { browser });
try {
  const sides = await Promise.all(process.argv.slice(2).map(start));

  console.log(`CPU time in ms: minimum / median / maximum of ${ROUNDS} rounds`);
  for (const { name, prepare, step } of CASES) {
    for (const side of sides) await prepare?.(side);
    await Promise.all(sides.map((side) => side.idle()));

    const times = sides.map(() => ({ script: /** @type {number[]} */ ([]), all: /** @type {number[]} */ ([]) }));
    for (let round = 0; round < ROUNDS; round++) {
      for (const [i, side] of sides.entries()) {
        const before = await side.used();
        await step(side, round);
        const after = await side.idle();
        times[i].script.push(after.script - before.script);
        times[i].all.push(after.all - before.all);
      }
    }
    for (const [i, { script, all }] of times.entries())
      console.log(`${name}, ${sides[i].program}: scripts ${spread(script)}, whole thread ${spread(all)}`);
  }
} finally {
  await browser.close();
  for (const cleanup of cleanups) await cleanup();
}
