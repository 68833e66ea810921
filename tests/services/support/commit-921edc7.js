/** The data directories that `scripts/record-921edc7.js` has recorded, and commands for them. */

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NodeProcess, binary } from '../../support/node-process.js';
import { DEADLINE } from '../../support/wait.js';

export const fixture = join(import.meta.dirname, '../fixtures/921edc7');
export const recording = JSON.parse(readFileSync(join(fixture, 'views.json'), 'utf8'));

/** A directory with the old data directories `a` and `b`. */
export function unpack(t, env = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'hongyan-921edc7-'));
  const nodes = [];
  const stop = () => Promise.all(nodes.splice(0).map((node) => node.kill()));
  t.after(() => stop().then(() => rmSync(cwd, { recursive: true })));
  execFileSync('tar', ['--no-same-owner', '-xzf', join(fixture, 'data.tar.gz')], { cwd });
  const run = (...list) => spawnSync(binary, list, { cwd, env, encoding: 'utf8', timeout: DEADLINE });
  const serve = async (data) => {
    const node = new NodeProcess().launch(
      binary,
      ['--data', data, '--listen', '127.0.0.1:0', '--admin-listen', 'off', '--set', 'groups.sample=false'],
      { cwd, env },
    );
    nodes.push(node);
    return node.listening();
  };
  const sums = (directory) =>
    execFileSync('sh', ['-c', 'find . -type f -exec cksum {} + | sort'], {
      cwd: join(cwd, directory),
      encoding: 'utf8',
    });
  return { cwd, run, serve, stop, sums };
}

export function succeeds({ status, stdout, stderr }) {
  assert.equal(status, 0, stderr);
  return stdout + stderr;
}
