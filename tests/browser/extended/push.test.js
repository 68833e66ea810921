/**
 * Web Push from the SDK to Chromium's service worker.
 *
 * A browser's push service is on the internet, so the page gets a subscription of a local one. The test decrypts what
 * that receives, and delivers it to the worker through the DevTools protocol.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before } from 'node:test';
import { PushService, expectOutcome, say, startNodes } from '../../services/support/push.js';
import { withToken } from '../../support/admin.js';
import { call } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { launch } from '../support/browser.js';
import { deliverPush } from '../support/deliver-push.js';
import { it } from '../support/it.js';

let browser, cluster, node, service, site, origin;

before(async () => {
  service = await PushService.start();
  cluster = await startNodes(['one'], { delay: '1.5' });
  node = cluster.nodes.get('one');
  const files = {
    '/worker.js': ['text/javascript', `importScripts('${node.url}/sdk/push-worker.js');`],
    '/chat': [
      'text/html',
      `<script type="module">
      import { Hongyan } from '${node.url}/sdk/hongyan.js';
      Object.assign(window, { client: new Hongyan({ url: '${node.url}' }), clicks: [] });
      client.addEventListener('notificationclick', ({ detail }) => clicks.push(detail));
    </script>`,
    ],
  };
  site = createServer((request, response) => {
    const [type, body] = files[request.url.split('?')[0]] ?? ['text/plain', ''];
    response.writeHead(200, { 'content-type': type }).end(body);
  });
  await once(site.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${site.address().port}`;
  browser = await launch();
});

after(async () => {
  await browser?.close();
  site?.close();
  service.stop();
  await cluster?.stop();
});

/** Runs in the page. */
function useLocalService() {
  const stored = () => JSON.parse(localStorage.getItem('subscription'));
  const subscription = ({ key, ...json }) => ({
    endpoint: json.endpoint,
    options: { applicationServerKey: Uint8Array.from(key).buffer },
    toJSON: () => json,
    unsubscribe: async () => localStorage.removeItem('subscription'),
  });
  PushManager.prototype.getSubscription = async () => stored() && subscription(stored());
  PushManager.prototype.subscribe = async ({ applicationServerKey }) => {
    localStorage.setItem(
      'subscription',
      JSON.stringify({ ...(await window.subscribe()), key: [...applicationServerKey] }),
    );
    return subscription(stored());
  };
}

/** A browser profile whose user has enabled push. */
async function profile(user) {
  const context = await browser.newContext({ permissions: ['notifications'] });
  const subscriptions = [];
  await context.exposeFunction('subscribe', () => {
    subscriptions.push(service.subscribe());
    const { endpoint, p256dh, auth } = subscriptions.at(-1).frame();
    return { endpoint, keys: { p256dh, auth } };
  });
  await context.addInitScript(useLocalService);
  const page = await context.newPage();
  const login = async (id, query = '') => {
    const { token } = await call(node, 'user/getToken', { userId: id, name: id });
    await page.goto(`${origin}/chat${query}`);
    await page.evaluate((token) => window.client.connect(token), token);
  };
  const setVisibility = (value) =>
    page.evaluate(async (value) => {
      Object.defineProperty(document, 'visibilityState', { value, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
      await window.client.unread();
    }, value);
  await login(user);
  assert.equal(await page.evaluate(() => window.client.enablePush({ serviceWorker: '/worker.js' })), true);
  return { context, page, subscriptions, login, setVisibility };
}

const shown = (page) =>
  page.evaluate(async () => {
    const notifications = await (await navigator.serviceWorker.getRegistration()).getNotifications();
    return notifications.map(({ title, body }) => `${title}: ${body}`).join('|');
  });

it('a hidden page gets one notification per conversation, and a click opens it', async () => {
  const {
    context,
    page,
    subscriptions: [bo],
    login,
    setVisibility,
  } = await profile('bo');
  await expectOutcome(node, 'seen', () => say(node, 'ann', 'bo', 'visible'));
  await page.evaluate(() => window.client.read(1, 'ann'));
  await setVisibility('hidden');
  const devtools = await context.newCDPSession(page);
  const registrations = [];
  devtools.on('ServiceWorker.workerRegistrationUpdated', (event) => registrations.push(...event.registrations));
  await devtools.send('ServiceWorker.enable');
  await until(() => registrations.length > 0);
  for (const [text, expected] of [
    ['<b>one</b>', 'ann: <b>one</b>'],
    ['two', 'ann (2): two'],
  ]) {
    await say(node, 'ann', 'bo', text, { pushData: 'extra' });
    const data = JSON.stringify(await bo.next());
    await deliverPush(devtools, context.serviceWorkers()[0], {
      origin,
      registrationId: registrations[0].registrationId,
      data,
    });
    await until(async () => (await shown(page)) === expected, expected);
  }
  // Without a real click, the browser refuses to focus or open a window.
  const click = () =>
    context.serviceWorkers()[0].evaluate(async () => {
      const [notification] = await globalThis.registration.getNotifications();
      notification.close = () => {};
      let result;
      globalThis.WindowClient.prototype.focus = async () => 'focus';
      globalThis.clients.openWindow = async (url) => url;
      globalThis.dispatchEvent(
        Object.assign(new Event('notificationclick'), { notification, waitUntil: (promise) => (result = promise) }),
      );
      return result;
    });
  await until(async () => (await click()) === 'focus', 'the tab is focused');
  assert.deepEqual(await page.evaluate(() => window.clicks.at(-1)), { kind: 1, target: 'ann', data: 'extra' });
  await page.evaluate(() => window.client.disconnect());
  const address = await click();
  assert.equal(address, `${origin}/chat?hongyan_open=1%3Aann`);
  await login('bo', new URL(address).search);
  await page.waitForFunction(() => window.clicks.length > 0);
  assert.deepEqual(await page.evaluate(() => [window.clicks, location.search]), [[{ kind: 1, target: 'ann' }], '']);
  await page.evaluate(() => window.client.read(1, 'ann'));
  await until(async () => (await shown(page)) === '', 'reading closes the notification');
  await context.close();
});

it('a dead subscription is replaced; a logout or another user ends the registration', async () => {
  const { context, page, subscriptions, login } = await profile('cy');
  const registrations = async (user) =>
    (await (await withToken(node, 'POST', `/push/test?app=test&user=${user}`)).json()).length;
  subscriptions[0].answers = [[410]];
  await registrations('cy');
  await login('cy');
  await until(
    async () => subscriptions.length === 2 && (await registrations('cy')) === 1 && subscriptions[1].requests.length > 0,
  );
  await login('di');
  await until(async () => (await registrations('cy')) === 0, 'the registration of cy has ended');
  assert.deepEqual([await registrations('di'), await page.evaluate(() => window.client.pushEnabled)], [0, false]);
  await page.evaluate(() => window.client.enablePush({ serviceWorker: '/worker.js' }));
  assert.equal(await registrations('di'), 1);
  await page.evaluate(() => window.client.logout());
  await until(async () => (await registrations('di')) === 0, 'the registration of di has ended');
  assert.equal(await page.evaluate(() => localStorage.getItem('subscription')), null);
  await context.close();
});
