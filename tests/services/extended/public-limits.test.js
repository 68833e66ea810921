/** The limits of the presets at their real size. */

import assert from 'node:assert/strict';
import { unlessLong } from '../../support/needs.js';
import { PUBLIC, Site } from '../support/apps.js';
import { MIB } from '../support/files.js';
import { ANY_RATE } from '../support/policy.js';
import { say, to } from '../support/wire.js';

const site = new Site();
const metered = new Site({ settings: { 'limits.bytes_per_second': 1024 * MIB } });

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

/** Uses up about `mib` of a user's `daily_writes`. Each of these requests costs over 24 KiB, although it is refused. */
async function spend({ device }, mib) {
  const change = () => device.ask({ t: 'friend_set', user: 'bo', set: { remark: 'x' } });
  for (let spent = 0; spent < mib; spent += 10) await Promise.all(Array.from({ length: 424 }, change));
}

metered.test(
  'a user of a trusted app stores 1 GiB a day',
  { 'contacts.enabled': false },
  async (app) => {
    const [eve, bo] = await app.users('eve', 'bo');
    const note = (user) => user.outcome(say(to(user.welcome.user), 'x'.repeat(30_000)));
    assert.equal(eve.welcome.rights, undefined);

    await spend(eve, 950);
    assert.equal(await note(eve), 'ok');
    await spend(eve, 100);
    assert.deepEqual([await note(eve), await note(bo)], ['policy_daily_writes', 'ok']);
  },
  { skip: unlessLong },
);
