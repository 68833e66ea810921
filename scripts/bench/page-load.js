/**
 * Measures how long the chat page takes to load in Chromium at 1.5 Mbit/s and a round trip of 150 ms.
 *
 *     TEST_HONGYAN=target/release/hongyan node scripts/bench/page-load.js [RUNS]
 *
 * It needs the packages of tests/browser. A proxy delays all bytes, so that WebSockets and the service worker are slow, too. Like
 * TCP, it takes a round trip to open a connection.
 */

import { connect, createServer } from 'node:net';
import { resolve } from 'node:path';

if (process.env.TEST_HONGYAN) process.env.HONGYAN_BIN = resolve(process.env.TEST_HONGYAN);
const { launch } = await import('../../tests/browser/support/browser.js');
const { Server } = await import('../../tests/browser/support/server.js');
const { sleep, until } = await import('../../tests/browser/support/wait.js');

const RUNS = Number(process.argv[2] ?? 5);
const ROUND_TRIP = 150;
const BYTES_PER_MS = 1_500_000 / 8 / 1000;

const traffic = { requests: 0, bytes: 0 };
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
  const [up, down, opened] = [inOrder(), inOrder(), performance.now() + ROUND_TRIP];
  browser.on('data', (data) => {
    if (/^(GET|POST) /.test(data.toString('latin1', 0, 5))) traffic.requests++;
    up(Math.max(opened, performance.now()) + ROUND_TRIP / 2, () => node.write(data));
  });
  node.on('data', (data) => {
    traffic.bytes += data.length;
    lineFree = Math.max(lineFree, performance.now()) + data.length / BYTES_PER_MS;
    down(lineFree + ROUND_TRIP / 2, () => browser.write(data));
  });
  browser.setNoDelay().on('error', () => {}).on('close', () => node.destroy());
  node.setNoDelay().on('error', () => {}).on('close', () => down(0, () => browser.end()));
}

/** Runs in the page: notes when the user can type a name or sees the chats. */
function watch() {
  new MutationObserver((_, observer) => {
    if (!document.querySelector('#chat:not([hidden]), #login:not([hidden], .busy) form:not([hidden])')) return;
    Object.assign(window, { usable: performance.now() });
    observer.disconnect();
  }).observe(document, { attributes: true, subtree: true });
}

/** @param {import('playwright-core').Page} page @param {string} url */
async function load(page, url) {
  await page.goto('about:blank');
  Object.assign(traffic, { requests: 0, bytes: 0 });
  await page.goto(url);
  return { ms: await until('the page can be used', () => page.evaluate('window.usable')), ...traffic };
}

const server = await Server.start();
const proxy = createServer((socket) => delay(socket, server.port));
await new Promise((done) => proxy.listen(0, '127.0.0.1', () => done(undefined)));
const url = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (proxy.address()).port}/`;
const browser = await launch();
/** @type {Record<string, {ms: number, requests: number, bytes: number}[]>} */
const results = { 'first visit': [], 'cached, login form': [], 'cached, chats': [] };
try {
  for (let run = 0; run < RUNS; run++) {
    const page = await browser.newPage();
    await page.addInitScript(watch);
    results['first visit'].push(await load(page, url));
    await page.evaluate('navigator.serviceWorker.getRegistration().then((worker) => worker && navigator.serviceWorker.ready)');
    results['cached, login form'].push(await load(page, url));
    await page.fill('#login-input', 'ann');
    await page.press('#login-input', 'Enter');
    await page.locator('#chat').waitFor();
    results['cached, chats'].push(await load(page, url));
    await page.close();
  }
} finally {
  await browser.close();
  await server.remove();
  proxy.close();
}

/** @param {number[]} values */
function spread(values) {
  const sorted = values.map(Math.round).sort((a, b) => a - b);
  return `${sorted[0]} / ${sorted[sorted.length >> 1]} / ${sorted.at(-1)}`;
}

console.log(`minimum / median / maximum of ${RUNS} runs, until the page can be used`);
console.table(Object.fromEntries(Object.entries(results).map(([name, runs]) => [name, {
  ms: spread(runs.map((one) => one.ms)), requests: spread(runs.map((one) => one.requests)), kB: spread(runs.map((one) => one.bytes / 1000)),
}])));
