/** What a test needs from the machine, and the one rule for a machine that lacks it. */

import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readdirSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';

/** Whether this is a run of `scripts/test.sh long`. */
export const isLong = Boolean(process.env.TEST_LONG);

/** The value for the option `skip` of an expensive test that only such a run needs. */
export const unlessLong = !isLong && 'it is a long test';

/** Debian and Ubuntu keep the programs of each version of PostgreSQL here, and not on the path. */
const POSTGRES_VERSIONS = '/usr/lib/postgresql';

function directories() {
  const versions = existsSync(POSTGRES_VERSIONS) ? readdirSync(POSTGRES_VERSIONS) : [];
  const postgres = versions.sort((a, b) => Number(b) - Number(a)).map((name) => join(POSTGRES_VERSIONS, name, 'bin'));

  // Debian leaves /usr/sbin out of the path of ordinary users.
  return [...(process.env.PATH ?? '').split(delimiter).filter(Boolean), '/usr/sbin', ...postgres];
}

/** @param {string} path */
function isExecutable(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** @param {string} name */
function find(name) {
  return directories()
    .map((directory) => join(directory, name))
    .find(isExecutable);
}

/**
 * The path of a program. If it is not installed, its name, so that an attempt to run it fails with that name.
 * @param {string} name
 */
export function program(name) {
  return find(name) ?? name;
}

/**
 * The path of a program of PostgreSQL, such as `pg_dump`. All belong to the same version as `initdb`.
 * @param {string} name
 */
export function postgresProgram(name) {
  const initdb = find('initdb');
  return initdb ? join(dirname(realpathSync(initdb)), name) : name;
}

const isRoot = () => process.getuid?.() === 0;
const canUnshare = (/** @type {string[]} */ ...words) => spawnSync('unshare', words).status === 0;
const MOUNT = ['mount', '-t', 'tmpfs', 'none', tmpdir()];

/**
 * All but `root` exist only on Linux. Root lacks them in an ordinary container.
 * @type {Record<string, () => boolean>}
 */
const PRIVILEGES = {
  root: isRoot,
  mounts: () => isRoot() && canUnshare('--mount', ...MOUNT),
  namespaces: () => isRoot() && canUnshare('--mount', '--net', 'true'),
  'user namespaces': () => canUnshare('--map-root-user', '--mount', ...MOUNT),
};

/** @param {string} need */
function isMet(need) {
  if (need === 'linux') return process.platform === 'linux';
  if (need in PRIVILEGES) return PRIVILEGES[need]();
  return find(need === 'postgres' ? 'initdb' : need) !== undefined;
}

/**
 * The value for the option `skip` of a test whose machine lacks `what`. If the variable `CI` is set, the test runs, and
 * fails.
 *
 * @param {string} what
 * @returns {string | false} the reason to skip
 */
export function lacking(what) {
  if (!process.env.CI) return `it needs ${what}`;

  console.error(`CI is set, so a test that needs ${what} is not skipped`);
  return false;
}

/**
 * The value for the option `skip` of a test: `test('…', { skip: needs('nginx') }, …)`.
 *
 * A need is the name of a program, `postgres`, `linux`, or one of the privileges `root`, `mounts`, `namespaces` and
 * `user namespaces`. In CI, only `linux` can skip a test.
 *
 * @param {...string} all
 * @returns {string | false} the reason to skip
 */
export function needs(...all) {
  const missing = all.filter((need) => !isMet(need));
  if (missing.includes('linux')) return 'it needs Linux';
  return missing.length > 0 && lacking(missing.join(' and '));
}
