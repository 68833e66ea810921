/**
 * Notifications of the chat page. Chromium has no push service here, so the test provides the subscription and delivers
 * the message.
 */

import assert from 'node:assert/strict';
import { createECDH, randomBytes } from 'node:crypto';
import { describe } from 'node:test';
import { holds, useChatPage } from './support/chat-page.js';
import { deliverPush } from './support/deliver-push.js';
import { it } from './support/it.js';
import { DESK, Person } from './support/person.js';
import { watchToasts } from './support/watch.js';
import { until } from '../support/wait.js';

useChatPage(['--set', 'push.allow_hosts=127.0.0.1']);

/** Runs in the page. */
function fakeSubscription(json) {
  const subscription = (key) => ({
    endpoint: json.endpoint,
    options: { applicationServerKey: new Uint8Array(JSON.parse(key)).buffer },
    toJSON: () => json,
    unsubscribe: async () => localStorage.removeItem('subscribed'),
  });
  PushManager.prototype.getSubscription = async () =>
    localStorage.subscribed ? subscription(localStorage.subscribed) : null;
  PushManager.prototype.subscribe = async ({ applicationServerKey }) =>
    subscription((localStorage.subscribed = JSON.stringify([...applicationServerKey])));
}

describe('notifications of the chat page', () => {
  it('are offered once, open their chat, and end with the logout', async () => {
    const { origin } = Person.server;
    const ann = await Person.arrive('Ann', { ...DESK, permissions: ['notifications'], serviceWorkers: 'allow' });
    const { page, context } = ann;
    const keys = {
      p256dh: createECDH('prime256v1').generateKeys('base64url'),
      auth: randomBytes(16).toString('base64url'),
    };
    await context.addInitScript(fakeSubscription, { endpoint: `${origin}/unused`, keys });
    const frames = [];
    page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => frames.push(String(payload))));
    await page.reload();
    await ann.enter();
    const toast = await watchToasts(page);
    await page.locator('#ask').getByRole('button', { name: 'Turn on' }).click();
    await toast('Notifications are on.');

    const devtools = await context.newCDPSession(page);
    const registration = new Promise((done) =>
      devtools.on('ServiceWorker.workerRegistrationUpdated', ({ registrations: [one] }) => one && done(one)),
    );
    await devtools.send('ServiceWorker.enable');
    const data = JSON.stringify({ title: 'Bo', body: 'hi', kind: 1, target: 'bo', user: 'ann', url: `${origin}/` });
    const [worker] = context.serviceWorkers();
    await deliverPush(devtools, worker, { origin, registrationId: (await registration).registrationId, data });
    assert.deepEqual(
      await worker.evaluate('registration.getNotifications().then((all) => all.map(({ title }) => title))'),
      ['Bo'],
    );
    // Only a real click may focus a tab or extend an event.
    await worker.evaluate(`registration.getNotifications().then(([notification]) => {
      dispatchEvent(Object.assign(new NotificationEvent('notificationclick', { notification }), { waitUntil: (work) => work.catch(() => {}) }));
    })`);
    await page.locator('#peer-name', { hasText: 'bo' }).waitFor();

    frames.length = 0;
    await page.goto(`${origin}/?hongyan_open=1:cy`);
    await page.locator('#peer-name', { hasText: 'cy' }).waitFor();
    await until(() => frames.some((frame) => frame.includes('"push_register"')), 'the registration is renewed');
    assert.equal(await page.locator('#ask').isVisible(), false);

    await page.locator('#logout').click();
    await page.getByLabel('Your name').waitFor();
    assert.ok(frames.some((frame) => frame.includes('"push_unregister"')));
    await holds(page, '!localStorage.subscribed');

    ann.name = 'Di';
    await ann.enter();
    await page.getByRole('button', { name: 'No notifications' }).click();
    await page.reload();
    await ann.begin('ed');
    assert.deepEqual(
      [await page.locator('#ask').isVisible(), await page.evaluate('localStorage.subscribed')],
      [false, undefined],
    );
    await ann.leave();
  });
});
