/** An erasure removes the failed events of the webhooks `unread` and `reports` that depend on its user. */

import assert from 'node:assert/strict';
import { until } from '../../support/wait.js';
import { PUBLIC, Site } from '../support/apps.js';
import { succeeds } from '../support/features.js';
import { SHORT_DELAY, entriesOf, summarise } from '../support/unread.js';
import { to } from '../support/wire.js';

const site = new Site();
const { receiver } = site;

/** Lets `count` events fail, erases users until `left` remain, and sends these again. Returns their requests. */
async function afterErasure(app, { cause, count, erased, left }) {
  const hasFailed = (wanted) => async () => (await app.operate('events.list')).events.length === wanted;
  receiver.answer = () => 400;
  await cause();
  await until(hasFailed(count), 'the events are set aside');

  for (const userId of erased) await app.call('user/erase', { userId });
  await until(hasFailed(left), 'the events of the erased users are removed');

  receiver.answer = () => 200;
  await succeeds(app.node, 'webhooks', 'retry');
  return receiver.accepted.splice(0);
}

site.test(
  'unread events end with the sender, and with the receiver of a private message',
  { hooks: ['unread'], 'webhooks.unread_delay': SHORT_DELAY },
  async (app) => {
    const [ann, cy] = await app.users('ann', 'cy');
    await app.register('bo', 'di');
    async function cause() {
      await ann.say(to('bo'), 'from the erased');
      await cy.say(to('di'), 'to the erased');
      await cy.say(to('bo'), 'kept');
    }

    const requests = await afterErasure(app, { cause, count: 3, erased: ['ann', 'di'], left: 1 });

    assert.deepEqual(entriesOf(requests).map(summarise), ['bo: kept']);
  },
);

site.test(
  'report events end with the reporter and with the reported',
  { ...PUBLIC, hooks: ['reports', 'changes'] },
  async (app) => {
    const [ann, bo, cy, di] = await app.users('ann', 'bo', 'cy', 'di');
    const pairs = [
      [ann, 'ann', bo, 'bo', 'by the erased'],
      [bo, 'bo', di, 'di', 'about the erased'],
      [bo, 'bo', cy, 'cy', 'kept'],
    ];
    async function cause() {
      for (const [reporter, by, author, user, reason] of pairs) {
        const { id } = await author.say(to(by), 'abuse');
        await reporter.ok({ t: 'report', ...to(user), id, reason });
        await reporter.ok({ t: 'report_user', user, reason });
      }
    }

    const requests = await afterErasure(app, { cause, count: 6, erased: ['ann', 'di'], left: 2 });

    assert.deepEqual(
      requests.map(({ event }) => event.reason),
      ['kept', 'kept'],
    );
  },
);
