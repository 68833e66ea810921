/** Hosted groups on a full disk. */

import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { start } from '../support/contacts.js';
import { mountDisk } from '../support/disk.js';
import { newId } from '../support/wire.js';

test('a link ends at a removal on a full disk', { skip: needs('linux', 'mounts') }, async (t) => {
  let disk;
  const prepare = ([{ data }]) => (disk = mountDisk(data));
  t.after(() => disk?.unmount());
  const { connect } = await start(t, { prepare, settings: { 'store.reserve': 100 } });
  const [owner, member, guest] = await connect('owner member guest');
  const target = await owner.create('Club', [member.id], { permissions: { join: 'open' } });
  const { link } = await owner.ok('hosted_link', { target });

  // Removals may use half of the reserve.
  disk.leave(80);
  await until(async () => (await owner.outcome('hosted_set', { target, set: { announcement: newId() } })) === 'busy');
  await guest.ok('hosted', { target, link });
  await owner.ok('hosted_remove', { target, users: ['member'] });
  await guest.refused('hosted', { target, link }, 'not_found');
});
