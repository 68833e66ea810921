/** Release 0.6 has stored the pins of a hosted group as one list. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { levelReached } from '../support/admin.js';
import { binary } from '../support/node-process.js';
import { RealNode } from '../support/real-node.js';
import { group } from './support/apps.js';
import { pin, pinned } from './support/pins.js';
import { device, say } from './support/wire.js';

const RECORDING = join(import.meta.dirname, '../fixtures/b4b95d8/files');
const TEAM = group('team');

test('a pin of the list keeps its author and its time beside a new one, and can be removed', async (t) => {
  const node = new RealNode(binary, { HONGYAN_APPS: undefined, HONGYAN_NODE: 'east' });
  t.after(() => node.remove());
  execFileSync('tar', ['--no-same-owner', '-xzf', join(RECORDING, 'data.tar.gz')], { cwd: node.directory });
  await node.start();
  await levelReached(node);

  const { reads } = JSON.parse(readFileSync(join(RECORDING, 'exchanges.json'), 'utf8'));
  const { token } = reads.find(({ session, hello }) => session === 'nan' && hello).hello;
  const nan = await device(t, node, 'nan', { token });
  const pins = async () => (await nan.ok({ t: 'hosted', target: 'team' })).group.pins;
  const [old] = await pins();
  assert.deepEqual([old.by, old.at], ['oz', 1577836838510]);

  const { id } = await nan.ok(say(TEAM, 'new'));
  await nan.ok(pin({ ...TEAM, id }));
  assert.deepEqual((await pins())[1], old);
  assert.deepEqual(await pinned(nan, TEAM), ['new', 'pinned']);

  await nan.ok(pin({ ...TEAM, id: old.id }, false));
  assert.deepEqual(await pinned(nan, TEAM), ['new']);
});
