/**
 * What a clock that was ahead leaves behind on a single node: tokens and timestamps from the future. And what it must
 * not delete.
 */

import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { describe, test } from 'node:test';
import { job } from '../../support/admin.js';
import { passes, until } from '../../support/wait.js';
import { history } from '../support/backend.js';
import { WITH_CLOCK, ownClock } from '../support/clock.js';
import { exits, healthy, reports, serve, single } from '../support/joining.js';

const YEARS_10 = 10 * 365 * 86_400;
const AHEAD = /timestamps of local are \d+ s ahead of its clock/;
const LEAP = /the clock is 365\d days later than when this node last ran/;

/** A node that has registered `users` with the right time, and then runs with a clock that is ahead. */
async function ahead(context, seconds, users = []) {
  const one = await single(context);
  await one.backend.register(users);
  await one.stop();
  const setAhead = ownClock(one);
  setAhead(seconds);
  await serve(one);
  return { one, setAhead };
}

describe('a clock that was ahead', { concurrency: true }, () => {
  test('each revocation ends the tokens of that time, and later tokens work', WITH_CLOCK, async (t) => {
    const { one, setAhead } = await ahead(t, 8 * 3600, ['ann', 'bo', 'cy', 'dee']);
    const { backend } = one;
    const tokens = {
      ann: await backend.token('ann'),
      bo: await backend.token('bo'),
      cy: (await one.succeeds('token', '--user', 'cy')).trim(),
      dee: await backend.token('dee'),
    };
    setAhead(0);
    await reports(one, AHEAD);

    await one.succeeds('user', 'sign-out', '--user', 'ann');
    await backend.call('user/token/expire', { userId: 'bo', time: Date.now() });
    await one.succeeds('user', 'erase', '--user', 'cy', '--yes');
    await backend.connect('dee', tokens.dee);
    for (const user of ['ann', 'bo', 'cy']) {
      await assert.rejects(backend.connect(user, tokens[user]), /revoked/, user);

      const later = await backend.token(user);
      await backend.connect(user, later);
      await one.succeeds('user', 'sign-out', '--user', user);
      await assert.rejects(backend.connect(user, later), /revoked/, user);
    }
  });

  test("user/token/expire with the back end's present time ends the older tokens", WITH_CLOCK, async (t) => {
    const { one, setAhead } = await ahead(t, 8 * 3600);
    const { backend } = one;
    const old = await backend.token('ann');
    await one.stop();
    setAhead(8 * 3600 + 60);
    await serve(one);

    const expire = (time) => {
      backend.timestamp = String(Math.floor(Date.now() / 1000));
      return backend.call('user/token/expire', { userId: 'ann', time });
    };
    await expire(Date.now() - 600_000);
    await backend.connect('ann', old);
    await expire(Date.now());
    await assert.rejects(backend.connect('ann', old), /revoked/);
    await backend.connect('ann', await backend.token('ann'));
  });

  test('a node that has seen the correction starts again, and so does its backup', WITH_CLOCK, async (t) => {
    const { one, setAhead } = await ahead(t, YEARS_10);
    await one.backend.send('ann', 'bo', 'from the future');
    setAhead(0);
    await reports(one, AHEAD);
    // For some seconds after a jump, the node answers that it is busy.
    await until(
      passes(() => one.backend.send('ann', 'bo', 'after the correction')),
      'it accepts a message',
    );
    await one.succeeds('purge');
    await one.succeeds('backup', one.path('copy'));

    await one.stop();
    await serve(one);
    await one.stop();
    rmSync(one.data, { recursive: true });
    await one.succeeds('restore', 'copy');
    await serve(one);
    const texts = await history(await one.backend.connect('bo'), 1, 'ann');
    assert.deepEqual(texts.sort(), ['after the correction', 'from the future']);
  });

  test('after a correction while it is stopped, the operator has to confirm the clock', WITH_CLOCK, async (t) => {
    const { one, setAhead } = await ahead(t, 8 * 3600);
    await one.backend.send('ann', 'bo', 'from the future');
    await one.succeeds('purge');
    await one.stop();
    setAhead(0);

    await exits(one.run('serve'), 1, /behind the newest stored data.*repair --accept-clock/);
    await one.succeeds('repair', '--accept-clock');
    await serve(one);
    await reports(one, AHEAD);
    assert.deepEqual(await history(await one.backend.connect('bo'), 1, 'ann'), ['from the future']);
  });
});

describe('a clock that has leapt ahead', { concurrency: true }, () => {
  /** A node with a message and a file that expire after 30 days, and then a start ten years later. */
  async function leapt(context) {
    const one = await single(context, 'retention.messages = 30\nfiles.retention = 30');
    await one.backend.send('ann', 'bo', 'still needed');
    const file = await (await one.backend.connect('ann')).upload(new Blob(['still needed']), { name: 'a.txt' });
    await one.succeeds('purge');
    await one.stop();

    const setAhead = ownClock(one);
    setAhead(YEARS_10);
    await serve(one);
    return { one, setAhead, file };
  }

  const runJobs = (one) =>
    Promise.all(['retention', 'file_expiry', 'audit_expiry'].map(async (name) => (await job(one, name).run()).error));

  /** Starts the node with the right time. Returns the messages and the status of the file. */
  async function leftOver({ one, setAhead, file }) {
    await one.stop();
    setAhead(0);
    await one.succeeds('repair', '--accept-clock');
    await serve(one);
    return [await history(await one.backend.connect('bo'), 1, 'ann'), (await fetch(file.url)).status];
  }

  test('nothing is deleted by it, and the status says so', WITH_CLOCK, async (t) => {
    const setting = await leapt(t);
    const { one } = setting;
    await runJobs(one);
    const purge = await one.run('purge');
    const { problems } = await one.status();

    assert.deepEqual(await leftOver(setting), [['still needed'], 200]);
    assert.match(problems.join('\n'), LEAP);
    await exits(purge, 1, LEAP);
  });

  const ACCEPTANCES = {
    'the operator has confirmed it': (one) => one.succeeds('repair', '--accept-clock'),
    'a week has passed': (_, setAhead) => setAhead(YEARS_10 + 8 * 86_400),
  };
  for (const [name, accept] of Object.entries(ACCEPTANCES)) {
    test(`old data is deleted once ${name}`, WITH_CLOCK, async (t) => {
      const setting = await leapt(t);
      const { one, setAhead } = setting;
      await one.stop();
      await accept(one, setAhead);
      await serve(one);

      assert.deepEqual(await runJobs(one), [null, null, null]);
      await healthy(one);
      assert.deepEqual(await leftOver(setting), [[], 410]);
    });
  }
});
