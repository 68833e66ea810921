/** What an open chat page learns without a reload. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { publish, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { invited } from '../support/logins.js';
import { DESK, Person } from '../support/person.js';
import { watchToasts } from '../support/watch.js';
import { until } from '../../support/wait.js';

useChatPage();

describe('an open chat page', () => {
  it('still shows a text that waits for the network after a reload, and sends it once', async () => {
    const bo = await invited('bo', { ...DESK, serviceWorkers: 'allow' });
    await publish('cy', 'bo', 'RC:TxtMsg', { content: 'hello' });
    await bo.open('cy');
    await bo.message('hello').waitFor();
    await bo.page.evaluate('navigator.serviceWorker.ready');
    await Person.server.kill();
    await bo.say('written offline');
    await bo.page.reload();
    await bo.marked('written offline', 'Sending');
    await Person.server.up();
    await bo.page.evaluate("dispatchEvent(new Event('online'))");
    await bo.marked('written offline', 'Sent');
    assert.deepEqual(await bo.texts(), ['hello', 'written offline']);
  });

  it('shows a new name, and drops an erased user', async () => {
    await Promise.all([Person.server.token('ed', 'Ed'), Person.server.token('flo', 'Flo')]);
    const di = await Person.arrive('Di', DESK);
    await di.page.clock.install();
    await di.page.reload();
    await di.enter();
    await Promise.all(['ed', 'flo'].map((from) => publish(from, 'di', 'RC:TxtMsg', { content: `from ${from}` })));
    await di.item('Flo').waitFor();
    await di.item('Ed').waitFor();
    await Person.server.api('user/refresh', { userId: 'ed', name: 'Edward' });
    await Person.server.api('user/deactivate', { userId: 'flo' });
    await di.page.clock.fastForward(15_000);
    await di.item('Edward').waitFor();
    await di.page.getByText('from flo').waitFor({ state: 'detached' });
    await di.leave();
  });

  it('notifies from the background without Web Push, until the chat is read', async () => {
    const gus = await Person.arrive('Gus', { ...DESK, permissions: ['notifications'], serviceWorkers: 'allow' });
    const { page } = gus;
    await gus.context.addInitScript(() => {
      delete window.PushManager;
      window.shown = new Set();
      window.Notification = class extends Notification {
        constructor(...parameters) {
          window.shown.add(super(...parameters));
        }

        close() {
          window.shown.delete(this);
        }
      };
    });
    await page.reload();
    await gus.enter();
    const toast = await watchToasts(page);
    await page.locator('#ask').getByRole('button', { name: 'Turn on' }).click();
    await toast('Notifications are on while this page is open.');
    await page.evaluate('document.hasFocus = () => false');
    await publish('hal', 'gus', 'RC:TxtMsg', { content: 'Are you there?' });
    const shown = () => page.evaluate('[...shown].map(({ title, body }) => `${title}: ${body}`).join()');
    assert.equal(await until(shown, 'a notification'), 'hal: Are you there?');
    await page.evaluate('delete document.hasFocus; [...shown][0].onclick()');
    await gus.message('Are you there?').waitFor();
    await until(async () => (await page.title()) === 'Hongyan' && !(await shown()), 'the chat is read');
    await gus.leave();
  });

  it('tells a browser that is too old', async () => {
    const ida = await Person.arrive('Ida', { ...DESK, serviceWorkers: 'block' });
    assert.equal(await ida.page.getByText('This browser is too old').isVisible(), false);
    // An old browser does not know the unit.
    await ida.page.route(/\/(page\.css|app\.js)$/, async (route) => {
      const response = await route.fetch();
      await route.fulfill({ response, body: (await response.text()).replace('(width: 1lh)', '(width: 1unknown)') });
    });
    await ida.page.reload();
    await ida.page.getByText('This browser is too old').waitFor();
    assert.equal(await ida.page.locator('#login').isVisible(), false);
  });
});
