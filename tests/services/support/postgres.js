/** A PostgreSQL server for one test. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { postgresProgram } from '../../support/needs.js';
import { freePort } from '../../support/ports.js';
import { until } from '../../support/wait.js';

/** Options of `spawn`. The server refuses to run as root. */
export const POSTGRES_USER = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : {};

const OPTIONS = { cwd: '/', env: { LC_ALL: 'C' }, ...POSTGRES_USER };

/** Creates the files of a server in an empty directory. `user` is its superuser, who needs no password. */
export async function initDatabase(directory, user) {
  chownSync(directory, POSTGRES_USER.uid ?? -1, POSTGRES_USER.gid ?? -1);
  const flags = ['--no-sync', '--auth=trust', `--username=${user}`, '--encoding=UTF8', '--wal-segsize=1'];
  await promisify(execFile)(postgresProgram('initdb'), [...flags, directory], OPTIONS);
}

/** Starts a server until the end of a test, and returns its URL. `options` are further flags for it. */
export async function postgres(t, ...options) {
  const directory = mkdtempSync(join(tmpdir(), 'hongyan-postgres-'));
  const port = await freePort();
  await initDatabase(directory, 'hongyan');

  const flags = ['-D', directory, '-k', '', '-h', '127.0.0.1', '-p', `${port}`, ...options];
  const server = spawn(postgresProgram('postgres'), flags, OPTIONS);
  const ended = once(server, 'exit');
  let output = '';
  server.stderr.on('data', (chunk) => (output += chunk));
  t.after(async () => {
    server.kill('SIGQUIT');
    await ended;
    rmSync(directory, { recursive: true, force: true });
  });

  await until(() => output.includes('ready to accept connections'), 'the database runs');
  return `postgres://hongyan@127.0.0.1:${port}/postgres`;
}
