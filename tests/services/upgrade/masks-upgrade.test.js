/** Masks and sensitive words in a cluster that still has a node of the last release. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { settled } from '../../support/admin.js';
import { until } from '../../support/wait.js';
import { mixedCluster, skip } from '../support/mixed-cluster.js';
import { say, to } from '../support/wire.js';

const PHONE = '0171 3920012';

test(
  'the cluster stores no masks, and tells no refused word, before its last node is upgraded',
  { skip },
  async (t) => {
    const { east, west, shop, forum, upgrade } = await mixedCluster(t, { masks: 'phone' });
    const masked = async (app) => (await (await app.connect('ann')).ok(say(to('bo'), PHONE))).masked;
    const hasProblem = async () => /the app forum has masks/.test((await east.status()).problems.join('\n'));
    async function reasonsOfRefusal(reader) {
      assert.equal(await (await shop.connect('cy')).outcome(say(to('bo'), 'casino')), 'sensitive_word');
      return JSON.stringify((await reader.operate('users.show', { user: 'cy' })).refusals);
    }

    // The older node would drop the masks of the stored app with its next change.
    for (const change of [
      ['shop', 'masks=phone'],
      ['forum', 'name=Forum'],
    ]) {
      const { code, text } = await east.command('app', 'set', ...change);
      assert.notEqual(code, 0);
      assert.match(text, /masks need release 0\.7 on all nodes/);
    }
    assert.deepEqual([await masked(shop), await masked(forum)], [undefined, ['phone']]);
    await until(hasProblem, 'the status names the masks');

    // The older node would show the word to the role `read`.
    await shop.call('sensitiveword/add', { word: 'casino' });
    const reasons = await reasonsOfRefusal(shop.west);
    assert.match(reasons, /sensitive_word/);
    assert.doesNotMatch(reasons, /casino/);

    await upgrade();
    assert.equal((await east.command('app', 'set', 'shop', 'masks=phone')).code, 0);
    await settled(east, west);
    await until(() => masked(shop.west), 'west applies the masks');
    await until(async () => !(await hasProblem()), 'the problem has ended');
    assert.match(await reasonsOfRefusal(shop.west), /casino/);
  },
);
