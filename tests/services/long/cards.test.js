/** The webhook `cards` for operators: its setting, its test, and the events that its receiver keeps refusing. */

import assert from 'node:assert/strict';
import { until } from '../../support/wait.js';
import { Site } from '../support/apps.js';
import { FORM, answer, sendCard } from '../support/cards.js';
import { succeeds } from '../support/features.js';
import { to } from '../support/wire.js';

const site = new Site({ count: 2 });
const { receiver } = site;

async function newRequests() {
  await site.settled();
  return receiver.accepted.splice(0);
}

site.test('an operator can set the webhook and test it', {}, async (app) => {
  await succeeds(app.node, 'app', 'set', app.key, `webhooks.cards=${receiver.hooks('cards').cards}`);

  const { error } = await app.operate('webhooks.test', { webhook: 'cards' });

  assert.ok(!error, error);
  assert.deepEqual(
    (await newRequests()).map(({ hook, body }) => [hook, body]),
    [['cards', '[]']],
  );
});

site.test(
  'an answer that is set aside is sent again, unless it was recalled or erased',
  { hooks: ['cards'] },
  async (app) => {
    const setAside = async () => (await app.operate('events.list')).events;
    const fill = async (name) => {
      const user = await app.connect(name);
      const frame = answer(to('tom'), await sendCard(app, { to: name }, FORM), { values: { name } });
      await user.ok(frame);
      return { user, cid: frame.id };
    };

    receiver.answer = () => 400;
    const [, bo] = await Promise.all(['ann', 'bo', 'cy'].map(fill));
    await until(async () => (await setAside()).length === 3, 'the events are set aside');
    receiver.answer = () => {};

    await bo.user.ok({ t: 'recall', ...to('tom'), cid: bo.cid });
    await app.call('user/erase', { userId: 'cy' });
    await until(async () => (await setAside()).length === 2, 'the erasure has removed its event');
    await site.settled();
    await succeeds(app.west.node, 'webhooks', 'retry');

    assert.deepEqual(
      (await newRequests()).map(({ event }) => event.values),
      [{ name: 'ann' }],
    );
    assert.deepEqual(await setAside(), []);
  },
);
