/** Which notifications alert the user. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Alerts } from '../service/alerts.js';
import { ui } from './support/client.js';

/** The options of all notifications of a browser, and a function that opens a tab in it. */
function browser(t) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const shown = [];
  const held = new Set();
  async function request(name, _options, use) {
    if (held.has(name)) return use(null);
    held.add(name);
    await use({ name });
    held.delete(name);
  }
  class Notification {
    static permission = 'granted';
    constructor(_title, options) {
      shown.push(options);
    }
  }
  const globals = { Notification, window: { Notification }, isSecureContext: true, document: { hidden: true } };
  for (const [name, value] of Object.entries({ ...globals, navigator: { locks: { request } } }))
    Object.defineProperty(globalThis, name, { value, configurable: true });

  const place = { texts: ui.texts, preferences: { getItem: () => 'yes' }, signal: new AbortController().signal };
  return { shown, tab: (client) => new Alerts({ user: 'ann', ...client }, place, { worker: '/sw.js', scope: '' }) };
}

const notify = (alerts, id) => alerts.notify({ key: '1:bo', kind: 1, target: 'bo', last: { id } }, 'Bo', id, () => {});

test('each message alerts once, although all tabs show it and the last notification is still there', async (t) => {
  const { shown, tab } = browser(t);
  const tabs = [tab(), tab()];
  for (const id of ['first', 'second']) await Promise.all(tabs.map((alerts) => notify(alerts, id)));
  assert.deepEqual(new Set(shown.map(({ tag }) => tag)), new Set(['1:bo']));
  assert.deepEqual(
    shown.filter(({ renotify }) => renotify).map(({ body }) => body),
    ['first', 'second'],
  );
});

test('a hidden tab leaves the alert to Web Push', async (t) => {
  const { shown, tab } = browser(t);
  await notify(tab({ pushEnabled: true }), 'first');
  assert.deepEqual(shown, [{ body: 'first', tag: '1:bo', renotify: false }]);
});
