/** Pins at two nodes that cannot reach each other. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { levelReached, settled } from '../../support/admin.js';
import { Device } from '../../support/frame-client.js';
import { binary } from '../../support/node-process.js';
import { Regions } from '../../support/regions.js';
import { pin, pinned } from '../support/pins.js';
import { say, to } from '../support/wire.js';

test('concurrent changes of different pins all hold', async (t) => {
  const regions = new Regions(binary);
  t.after(() => regions.stop());
  await regions.start();
  const nodes = [...regions.nodes.values()];
  await levelReached(...nodes);
  const [ann, bo] = [await Device.connect(nodes[0], 'ann'), await Device.connect(nodes[1], 'bo')];
  t.after(() => [ann, bo].forEach((device) => device.close()));

  const ids = {};
  for (const text of ['old', 'east', 'west']) ids[text] = (await ann.ok(say(to('bo'), text))).id;
  await ann.ok(pin({ ...to('bo'), id: ids.old }));
  await settled(...nodes);

  regions.isCut = true;
  await Promise.all([ann.ok(pin({ ...to('bo'), id: ids.east })), bo.ok(pin({ ...to('ann'), id: ids.west }))]);
  await bo.ok(pin({ ...to('ann'), id: ids.old }, false));
  assert.deepEqual(await pinned(ann, to('bo')), ['east', 'old']);
  assert.deepEqual(await pinned(bo, to('ann')), ['west']);

  regions.isCut = false;
  await settled(...nodes);
  const texts = await pinned(ann, to('bo'));
  assert.deepEqual(texts.toSorted(), ['east', 'west']);
  assert.deepEqual(await pinned(bo, to('ann')), texts);
});
