/** A database does not mix two installations, and is not used while an import is unfinished. */
import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { history } from '../support/backend.js';
import { exits, healthy, invite, machine, reports, serve, single } from '../support/joining.js';
import { postgres } from '../support/postgres.js';

const skip = needs('postgres');
/** A node that starts in spite of everything ends at once. */
const tryToServe = (one) => one.run('serve', '--with-parent');

test('a database belongs to the first cluster that uses it', { skip }, async (t) => {
  const [eu, other, stranger] = await Promise.all([single(t), single(t), machine(t)]);
  const url = await postgres(t);
  await eu.backend.send('ann', 'bo', 'own');
  await Promise.all([eu, other].map((one) => invite(one, 'us-1').then(() => one.stop())));
  for (const one of [eu, other, stranger]) {
    one.write('files.toml', one.read('hongyan.toml'));
    one.configure(`store.url = "${url}"`);
  }
  await eu.start();
  await eu.kill();
  await exits(tryToServe(other), 1, /other data/);
  await eu.succeeds('import', 'files.toml');
  await exits(other.run('import', 'files.toml'), 1, /nothing was copied[^]*other data/);
  await exits(tryToServe(stranger), 1, /has not joined/);

  await exits(stranger.run('import', eu.path('hongyan.toml'), '--set', 'store.url='), 1, /has not joined/);

  cpSync(eu.path('data/db'), stranger.path('copy/db'), { recursive: true });
  await stranger.succeeds('serve', '--with-parent', '--data', 'copy', '--set', 'store.url=');
  await exits(eu.run('import', eu.write('copy.toml', `data = "${stranger.path('copy')}"`)), 1, /was used outside it/);

  await stranger.succeeds('import', eu.path('copy.toml'), '--data', 'moved', '--set', 'store.url=');
  await exits(eu.run('import', eu.write('moved.toml', `data = "${stranger.path('moved')}"`)), 1, /was used outside it/);

  // Only the database is left of the cluster.
  await stranger.succeeds('rescue', '--yes');
  await stranger.succeeds('serve', '--with-parent');
  assert.deepEqual(await history(await (await serve(stranger)).backend.connect('bo'), 1, 'ann'), ['own']);
  await exits(tryToServe(eu), 1, /was used outside it/);
});

test('no node starts after an import that has failed halfway', async (t) => {
  const [old, next] = await Promise.all([single(t), machine(t, '', undefined)]);
  await (await old.backend.connect('ann')).upload(new Blob(['photo']));
  await old.kill();
  const source = next.write('old.toml', `data = "${old.path('data')}"`);
  next.configure('data = "."');
  await next.succeeds('serve', '--with-parent');
  rmSync(next.path('files'), { recursive: true, force: true });
  next.write('files', 'not a directory');
  await exits(next.run('import', source), 1, /cannot copy the uploaded files/);
  rmSync(next.path('files'));
  await exits(next.run('import', next.write('typo.toml', 'data = "dta"')), 1, /does not exist/);
  await exits(tryToServe(next), 1, /import has not finished/);
  await next.succeeds('import', source);
  await serve(next);
});

test('a single node reports a change of store.url that leaves its messages behind', { skip }, async (t) => {
  const [one, other] = await Promise.all([single(t), machine(t, '', undefined)]);
  await one.backend.send('ann', 'bo', 'in the files');
  await one.stop();
  one.configure(`store.url = "${await postgres(t)}"`);
  await serve(one);
  await reports(one, /database of store.url was empty at a start.*hongyan import/);
  await one.succeeds('repair', '--accept-loss');
  await healthy(one);

  const setting = `store.url = "${await postgres(t)}"`;
  other.configure(setting);
  await healthy(await serve(other));
  await other.stop();
  other.write('hongyan.toml', other.read('hongyan.toml').replace(setting, ''));
  await reports(await serve(other), /has begun without its messages/);
});

test('a single node reports an import that has ended early, until it is repeated', { skip }, async (t) => {
  const [old, next] = await Promise.all([single(t), machine(t, '', undefined)]);
  await old.backend.send('ann', 'bo', 'in the files');
  await old.stop();
  const source = next.write('old.toml', `data = "${old.data}"`);
  next.configure(`store.url = "postgres://nobody@127.0.0.1:${next.link.at(-1)}/none"`);
  await exits(next.run('import', source), 1, /cannot open the new store/);

  next.configure(`store.url = "${await postgres(t)}"`);
  await reports(await serve(next), /has begun without its messages/);
  await next.stop();
  await next.succeeds('import', source);
  await healthy(await serve(next));
});

const WITH_MOUNTS = { skip: skip || needs('linux', 'root') };

test('an import into a database succeeds with a read-only data directory', WITH_MOUNTS, async (t) => {
  const [old, next] = await Promise.all([single(t), machine(t, '', undefined)]);
  await old.backend.send('ann', 'bo', 'in the files');
  await old.stop();
  next.configure(`store.url = "${await postgres(t)}"`);
  next.wrapper = ['unshare', '--mount', 'sh', '-c', 'mkdir data && mount -t tmpfs -o ro none data && exec "$@"', 'sh'];

  await exits(next.run('import', next.write('old.toml', `data = "${old.data}"`)), 0, /All messages have been copied/);
});
