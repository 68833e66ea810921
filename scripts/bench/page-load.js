/**
 * Measures how long the chat page and the element take to load in Chromium at 1.5 Mbit/s and a round trip of 150 ms.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/page-load.js [--only TEXT] [--waterfall] [RUNS [LANGUAGE...]]
 *
 * With languages, it measures only the list of the element, in each of them. `--only` selects the cases whose names
 * contain a text. `--waterfall` prints what each load has waited for.
 *
 * To count the round trips, each load is repeated with a longer round trip. The count is the growth of the load's time,
 * divided by that of the round trip. So it includes neither CPU time nor the time of the bytes.
 *
 * It needs the packages of tests/browser. A proxy delays all bytes, so that WebSockets and the service worker are slow,
 * too. Like TCP, it takes a round trip to open a connection. The page around the element is not delayed. The user has
 * 20 chats.
 *
 * Each case is loaded three times: with an empty cache, with cached code, and with cached code after the browser's
 * connections have closed.
 */

import { createServer as createSite } from 'node:http';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { launch } from '../../tests/browser/support/browser.js';
import { Server } from '../../tests/browser/support/server.js';
import { publishText } from '../../tests/support/server-api.js';
import { DEADLINE } from '../../tests/support/wait.js';

const { values: options, positionals } = parseArgs({
  options: { only: { type: 'string', default: '' }, waterfall: { type: 'boolean' } },
  allowPositionals: true,
});
const RUNS = Number(positionals[0] ?? 5);
const LANGUAGES = positionals.slice(1);
const ROUND_TRIP = 150;
const LONG_ROUND_TRIP = 450;
const VISITS = ['first visit', 'cached', 'cached, new connection'];
const BYTES_PER_MS = 1_500_000 / 8 / 1000;

/**
 * @typedef {object} Exchange a request or a WebSocket message, and the bytes that follow it on its connection
 * @property {string} name
 * @property {number} sentAt by the browser, ms since 1970
 * @property {number} answeredAt when the last of those bytes reaches the browser, ms since 1970; 0: there are none
 * @property {number} bytes
 */

/** Of the current load. @type {Exchange[]} */
let exchanges = [];
/** The browser's open connections. @type {Set<import('node:net').Socket>} */
const connections = new Set();
/** Of the current load, ms. */
let roundTrip = ROUND_TRIP;
/** When the line to the browser is free again, ms. */
let lineFree = 0;

/** Returns a function that runs actions in their order, each not before its time. */
function inOrder() {
  let queue = Promise.resolve();
  return (/** @type {number} */ time, /** @type {() => void} */ action) => {
    queue = queue.then(() => time > performance.now() && sleep(time - performance.now())).then(action);
  };
}

/** @param {import('node:net').Socket} browser @param {number} port of the node */
function delay(browser, port) {
  const node = connect(port, '127.0.0.1');
  const [up, down, opened] = [inOrder(), inOrder(), performance.now() + roundTrip];
  /** The newest one that has reached the node. @type {Exchange} */
  let answered;

  connections.add(browser);
  browser.on('close', () => connections.delete(browser));
  browser.on('data', (data) => {
    const name = /^(GET|POST) \S+/.exec(data.toString('latin1'))?.[0] ?? 'message';
    const exchange = { name, sentAt: performance.timeOrigin + performance.now(), answeredAt: 0, bytes: 0 };
    exchanges.push(exchange);
    up(Math.max(opened, performance.now()) + roundTrip / 2, () => {
      answered = exchange;
      node.write(data);
    });
  });
  node.on('data', (data) => {
    lineFree = Math.max(lineFree, performance.now()) + data.length / BYTES_PER_MS;
    const arrival = lineFree + roundTrip / 2;
    answered.bytes += data.length;
    answered.answeredAt = performance.timeOrigin + arrival;
    down(arrival, () => browser.write(data));
  });
  browser
    .setNoDelay()
    .on('error', () => {})
    .on('close', () => node.destroy());
  node
    .setNoDelay()
    .on('error', () => {})
    .on('close', () => down(0, () => browser.end()));
}

/** Waits until the line has been idle for longer than a new connection needs for its first answer. */
async function untilQuiet() {
  for (;;) {
    const last = Math.max(...exchanges.flatMap(({ sentAt, answeredAt }) => [sentAt, answeredAt]));
    const rest = last + 3 * roundTrip - (performance.timeOrigin + performance.now());
    if (rest <= 0) return;
    await sleep(rest);
  }
}

/** Runs in the page: notes when an element first appears, also in the chat element. @param {string} selector */
function watch(selector) {
  const timer = setInterval(() => {
    const root = document.querySelector('hongyan-chat')?.shadowRoot ?? document;
    if (!root.querySelector(selector)?.checkVisibility()) return;
    Object.assign(window, { usable: performance.now() });
    clearInterval(timer);
  }, 4);
}

/** @param {import('playwright-core').BrowserContext} context @param {string} address @param {string} selector of what the user waits for */
async function load(context, address, selector) {
  const page = await context.newPage();
  await page.addInitScript(watch, selector);
  exchanges = [];
  await page.goto(address, { waitUntil: 'commit' });
  await page.waitForFunction(() => 'usable' in window, undefined, { polling: 20, timeout: DEADLINE });
  const [start, ms] = await page.evaluate('[performance.timeOrigin, window.usable]');
  const awaited = exchanges.filter(({ sentAt }) => sentAt < start + ms);
  const result = {
    ms,
    requests: awaited.filter(({ name }) => name !== 'message').length,
    bytes: awaited.reduce((sum, { bytes }) => sum + bytes, 0),
    waterfall: awaited.map(({ name, sentAt, answeredAt, bytes }) => ({
      name,
      sent: Math.round(sentAt - start),
      answered: answeredAt && Math.round(answeredAt - start),
      bytes,
    })),
  };
  if (address === url) await page.evaluate('navigator.serviceWorker.ready');
  // Closing the page would abort its downloads, and their connections.
  await untilQuiet();
  await page.close();
  return result;
}

/**
 * Makes the `VISITS` of a case in a new profile of the browser.
 * @param {{address: string, selector: string, storageState?: any}} wanted
 * @param {number} time of a round trip, ms
 */
async function visitAll({ address, selector, storageState }, time) {
  roundTrip = time;
  const context = await browser.newContext({ storageState });
  const visits = [await load(context, address, selector), await load(context, address, selector)];
  for (const connection of connections) connection.destroy();
  visits.push(await load(context, address, selector));
  await context.close();
  return visits;
}

/** @param {import('node:net').Server} listener */
async function listen(listener) {
  await new Promise((done) => listener.listen(0, '127.0.0.1', () => done(undefined)));
  return `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (listener.address()).port}/`;
}

const server = await Server.start();
const proxy = createServer((socket) => delay(socket, server.port));
const url = await listen(proxy);
const token = await server.token('ann');
for (let n = 0; n < 20; n++) await publishText(server, 'private', `user${n}`, 'ann', 'Shall we meet at eight?');
/** The page asks its back end for a new token, which takes a round trip. */
const GET_TOKEN = `<script>
  document.querySelector('hongyan-chat').getToken = () => fetch('/token').then((response) => response.text());
</script>`;
const site = createSite(async (request, response) => {
  if (request.url === '/token') return response.end((await Promise.all([server.token('ann'), sleep(roundTrip)]))[0]);

  const attributes = decodeURIComponent(request.url?.slice(2) ?? '');
  const element =
    attributes === 'getToken'
      ? `<hongyan-chat></hongyan-chat>${GET_TOKEN}`
      : `<hongyan-chat token="${token}" ${attributes}></hongyan-chat>`;
  response
    .writeHead(200, { 'content-type': 'text/html' })
    .end(`<!doctype html><script type="module" src="${url}sdk/chat.js"></script>${element}`);
});
const siteUrl = await listen(site);
const loggedIn = {
  cookies: [],
  origins: [
    { origin: new URL(url).origin, localStorage: [{ name: 'hongyan.login', value: JSON.stringify({ token }) }] },
  ],
};
const CASES = [
  { name: 'page, login form', address: url, selector: '#login:not(.busy) form' },
  { name: 'page, chats', address: url, selector: '.chat-item', storageState: loggedIn },
  { name: 'element, chats', address: siteUrl, selector: '.chat-item' },
  { name: 'element, one conversation', address: `${siteUrl}?with=user0`, selector: '.message' },
  { name: 'element, with getToken', address: `${siteUrl}?getToken`, selector: '.chat-item' },
  { name: 'floating button with its count', address: `${siteUrl}?floating`, selector: '.shell-count' },
];
const languageCases = LANGUAGES.map((tag) => ({
  name: `element, ${tag}`,
  address: `${siteUrl}?lang=${tag}`,
  selector: '.chat-item',
}));
const cases = (LANGUAGES.length > 0 ? languageCases : CASES).filter(({ name }) => name.includes(options.only));
const browser = await launch();
/** @type {Record<string, {ms: number, roundTrips: number, requests: number, bytes: number}[]>} */
const results = {};
try {
  for (let run = 0; run < RUNS; run++) {
    for (const wanted of cases) {
      const visits = await visitAll(wanted, ROUND_TRIP);
      const slowVisits = await visitAll(wanted, LONG_ROUND_TRIP);

      for (const [i, { waterfall, ...visit }] of visits.entries()) {
        const name = `${wanted.name}: ${VISITS[i]}`;
        const roundTrips = (slowVisits[i].ms - visit.ms) / (LONG_ROUND_TRIP - ROUND_TRIP);
        (results[name] ??= []).push({ ...visit, roundTrips });
        if (!options.waterfall) continue;
        console.log(`${name}, visible after ${Math.round(visit.ms)} ms`);
        console.table(waterfall);
      }
    }
  }
} finally {
  await browser.close();
  await server.remove();
  proxy.close();
  site.close();
}

/** @param {number[]} values */
function spread(values) {
  const sorted = values.map(Math.round).sort((a, b) => a - b);
  return `${sorted[0]} / ${sorted[sorted.length >> 1]} / ${sorted.at(-1)}`;
}

console.log(`minimum / median / maximum of ${RUNS} runs, until that is visible`);
console.table(
  Object.fromEntries(
    Object.entries(results).map(([name, runs]) => [
      name,
      {
        ms: spread(runs.map((one) => one.ms)),
        'round trips': spread(runs.map((one) => one.roundTrips)),
        requests: spread(runs.map((one) => one.requests)),
        kB: spread(runs.map((one) => one.bytes / 1000)),
      },
    ]),
  ),
);
