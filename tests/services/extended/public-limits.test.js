/** The limits of `policy = "public"` at their real size. */

import assert from 'node:assert/strict';
import { PUBLIC, Site } from '../support/apps.js';
import { MIB } from '../support/files.js';
import { ANY_RATE } from '../support/policy.js';
import { say, to } from '../support/wire.js';

const site = new Site();

site.test(
  'by default, a user stores 20 MiB a day, on all devices together, and a bot more',
  { ...PUBLIC, ...ANY_RATE },
  async (app) => {
    const SIZE = 125_000;
    const note = (user) => user.outcome(say(to(user.welcome.user), 'x'.repeat(SIZE), { type: 'App:Blob' }));
    const devices = await app.users('eve', 'eve');

    let stored = 0;
    let outcome;
    while ((outcome = await note(devices[stored % 2])) === 'ok' && stored * SIZE < 21 * MIB) stored += 1;
    assert.equal(outcome, 'policy_daily_writes');
    assert.equal(Math.ceil((stored * SIZE) / MIB), 20);

    devices.forEach(({ device }) => device.close());
    assert.equal(await note(await app.connect('eve')), 'policy_daily_writes');
    assert.equal(await note(await app.scoped('eve', { private: true, bot: true })), 'ok');
  },
);
