/** The commands. Their time is only that of the node. */

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { line } from '../../../../tests/services/support/migrate.js';
import { KEY } from '../../../../tests/support/server-api.js';
import { ownSteps } from '../clients.js';
import { LARGE, PARTNER, tableFile, times } from '../fill.js';
import { ERASURE, read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const IMPORTED_ROWS = 1000;
/** A node loads its indexes in the background, after it has begun to serve. */
const START_LAG = 2000;

const ONCE = { once: true };
const NEW_USER = { prepare: (/** @type {Scene} */ s) => s.newUser() };

/** @param {Scene} s @returns {string} the path of a table */
function newUsers(s) {
  const users = times(IMPORTED_ROWS, () => ({ userId: s.unique(), name: 'Ann' }));
  return tableFile(s.site, users);
}

/** @param {Scene} s @returns {string} the path of a log */
function newLog(s) {
  const message = (/** @type {number} */ n) =>
    line(s.text(), Date.now() - IMPORTED_ROWS + n, { fromUserId: s.stranger(), targetId: PARTNER, msgUID: s.unique() });
  return tableFile(s.site, times(IMPORTED_ROWS, message));
}

/** Purges all earlier changes, and then erases a user. @param {Scene} s */
async function eraseAfterPurge(s) {
  const userId = await s.newWriter(100);
  await s.site.command(['purge']);
  await s.site.api('user/erase', { userId });
  await sleep(ERASURE.lag);
}

/** @param {Scene} s */
async function start({ site: { node } }) {
  await node.start();
  await node.ready(node.admin);
}

// prettier-ignore
export const COMMANDS = [
  read('status', 'status --json'),
  read('app list', 'app list'),
  read('user list: all users', 'user list', ONCE),
  read('user show', (s) => `user show --user ${s.me}`),
  read('user export: a user with 100 messages', (_, user) => `user export --user ${user}`, { setUp: (s) => s.newWriter(100) }),
  read('group list: all groups', 'group list', ONCE),
  read('group show: all members', `group show --group ${LARGE}`, ONCE),
  read('why: a message', (s) => `why ${s.site.root}`),
  read('why: a user', (s) => `why --user ${s.me}`),
  read('audit', 'audit --changes'),

  write('token', (s) => `token --user ${s.unique()} --name Ann`),
  write('invite', (s) => `invite --user ${s.unique()} --url ${s.site.node.url}`),
  write('user ban', (_, user) => `user ban --user ${user}`, NEW_USER),
  write('user remove', (_, user) => `user remove --user ${user}`, NEW_USER),
  write('user erase', (_, user) => `user erase --yes --user ${user}`, { ...ERASURE, prepare: (s) => s.newWriter(100) }),
  write('group add', (_, user) => `group add --group ${LARGE} --user ${user}`, NEW_USER),
  write('migrate users: 1,000', (_, path) => ['migrate', 'users', '--app', KEY, path], { ...ONCE, prepare: newUsers }),
  write('migrate messages: 1,000', (_, path) => ['migrate', 'messages', '--app', KEY, path], { ...ONCE, prepare: newLog }),
];

/** These concern the whole store, and empty the caches. They run last. */
// prettier-ignore
export const JOBS = [
  read('verify', 'verify', ONCE),
  read('backup', (s) => ['backup', join(s.site.node.directory, s.unique())], ONCE),
  write('serve: a start with many files', start, { ...ONCE, via: [ownSteps('command')], lag: START_LAG, prepare: (s) => s.site.node.drain() }),
  write('purge: after the erasure of a user with 100 messages', 'purge', { ...ONCE, prepare: eraseAfterPurge }),
];
