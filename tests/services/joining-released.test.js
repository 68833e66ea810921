/** The clusters that `tests/fixtures` has recorded. Their certificates have expired. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { LEVEL } from '../support/admin.js';
import { needs } from '../support/needs.js';
import { until } from '../support/wait.js';
import { Backend, history } from './support/backend.js';
import { exits, healthy, joined, machine, serve } from './support/joining.js';
import { root } from './support/machine.js';
import { postgres } from './support/postgres.js';

const FIXTURES = join(root, 'tests/fixtures');

/** Starts the two nodes in the directory `recording`, and adds a third one. With `url`, east moves to that database. */
async function reviveAndGrow(t, recording, url) {
  const [east, west] = [await machine(t), await machine(t)];
  const address = (one) => `"127.0.0.1:${one.link[3]}"`;
  for (const [name, one] of Object.entries({ east, west })) {
    execFileSync('tar', ['--no-same-owner', '-xzf', join(recording, `${name}.tar.gz`)], { cwd: one.directory });
    one.configure(`[mesh]\nlisten = ${address(one)}\nadvertise = ${address(one)}\nseeds = [${address(east)}]`, '');
  }
  if (url) {
    east.write('files.toml', east.read('hongyan.toml'));
    east.write('hongyan.toml', `store.url = "${url}"\n${east.read('hongyan.toml')}`);
    await east.succeeds('import', 'files.toml');
  }
  await Promise.all([serve(east), serve(west)]);
  await healthy(east, west);
  for (const one of [east, west]) await until(async () => (await one.status()).level === LEVEL, 'the feature level');

  // West has inherited this setting. Releases up to 0.6 have recorded 1, which `check` omits as the default.
  const settings = join(west.directory, 'data/cluster/settings.toml');
  writeFileSync(settings, readFileSync(settings, 'utf8').replace('replication.acks = 1', 'replication.acks = 0'));
  assert.match(await west.succeeds('check'), /replication.acks = 0/);

  await exits(east.run('node', 'invite', '--node', 'north'), 1, /never used again/);
  for (const one of [east, west, await joined(t, east, 'south')]) {
    const backend = new Backend(one, 'app1:s3cr3t-example');
    t.after(() => backend.close());
    assert.deepEqual(await history(await backend.connect('bo'), 1, 'ann'), ['alone', 'together', 'while west is away']);
  }
}

// Each cluster mostly waits for its nodes.
test('recorded clusters link again, keep their settings and removals, and grow', { concurrency: 3 }, async (t) => {
  const recordingOf = (commit) => join(FIXTURES, commit, 'cluster');
  const commits = readdirSync(FIXTURES).filter((commit) => existsSync(recordingOf(commit)));
  assert.notEqual(commits.length, 0);

  const cases = commits.flatMap((commit) => [
    t.test(`${commit} with files`, (t) => reviveAndGrow(t, recordingOf(commit))),
    t.test(`${commit} with PostgreSQL`, { skip: needs('postgres') }, async (t) =>
      reviveAndGrow(t, recordingOf(commit), await postgres(t)),
    ),
  ]);
  await Promise.all(cases);
});
