/** The package for back ends in Node.js. Those for PHP and Python are in extended/. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { Backend, messageText } from '../../sdk/js/server/index.js';
import { SECRET, Site } from './support/apps.js';
import { testPackage } from './support/back-ends/suite.js';
import { VECTORS } from './support/back-ends/vectors.js';
import { FakeNode } from './support/back-ends/fake-node.js';

testPackage(new Site(), {
  name: 'Node.js',
  interpreter: process.execPath,
  script: 'driver.js',
  types: 'js/server/types.js',
});

test('a webhook can have bytes and the headers of the Fetch API', (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: VECTORS.now * 1000 });
  const [{ body, headers, events }] = VECTORS.webhooks;
  assert.deepEqual(
    new Backend(VECTORS.app).verifyWebhook(new TextEncoder().encode(body), new Headers(headers)),
    events,
  );
});

test('a message of the SDK has a text', () => {
  assert.equal(messageText({ type: 'RC:TxtMsg', content: { content: 'Hi' } }), 'Hi');
});

test('values that JSON would change keep their meaning, or are refused', async (t) => {
  const node = await FakeNode.start(t, (response) => response.end('{}'));
  const hongyan = new Backend({ ...VECTORS.app, url: node.url });

  await hongyan.conversations.update('a', { id: 'b', title: undefined, members: new Map([[7, 'read']]) });
  await assert.rejects(hongyan.users.ban('eve', { until: Date.parse('next week') }), /until cannot be NaN/);
  await assert.rejects(hongyan.files.upload('a.pdf', { from: 'ann', name: 'a.pdf' }), /bytes of a file/);

  const bodies = node.requests.map(({ body }) => JSON.parse(body));
  assert.deepEqual(bodies, [{ id: 'a', members: { 7: 'read' } }]);
});

test('a logged back end does not show its secret', () => {
  const backend = new Backend({ key: 'shop', secret: SECRET });
  assert.equal(inspect(backend, { showHidden: true }).includes(SECRET), false);
});
