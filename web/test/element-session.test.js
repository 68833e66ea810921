/** The tokens of the element's session. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeServer } from '../../sdk/js/test/support/fake-server/index.js';
import { jwt } from '../../tests/support/signing.js';
import { until } from '../../tests/support/wait.js';
import { Session } from '../element/session.js';

test('an error text from getToken does not end a session that asks for a wider scope', async () => {
  const replaced = [];
  const owner = { getToken: () => () => 'Unauthorized', replaced: (token) => replaced.push(token), changed() {} };
  const session = new Session('http://127.0.0.1:1', owner);
  session.expect({ user: 'ann', app: 'shop', identity: '\x04shopann', scope: 'ann' });

  assert.equal(await session.widen({ renewToken: () => session.link.driver.renew() }), false);
  session.end();
  assert.deepEqual(replaced, []);
});

test('a session outlasts a back end that signs with the old secret after a rotation', async (t) => {
  // The fake service takes only tokens that begin with `token-`.
  const refused = jwt({ key: 'shop', secret: 'old' }, 'ann');
  const accepted = `token-ann.${refused.split('.')[1]}`;
  const answers = [refused, accepted];
  const [failures, calls] = [[], []];
  const owner = {
    getToken: () => () => answers.shift(),
    changed: (state, failure) => failure && failures.push(failure.code),
    refused: () => calls.push('refused'),
    revoked: () => calls.push('revoked'),
    connected() {},
    received() {},
  };
  const server = await FakeServer.start();
  const session = new Session(server.url, owner);
  t.after(() => {
    session.end();
    return server.stop();
  });

  await session.connect(accepted);
  for (const one of server.service.sessions) one.kick('bad_token', 4401);
  await until(() => calls.includes('revoked') || failures.length > 0, 'the renewal has ended');
  assert.deepEqual(failures, []);
  assert.deepEqual([session.link.state, answers, calls[0]], ['connected', [], 'refused']);
});
