/** A change of access names the nodes that may still grant it. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../support/wait.js';
import { start, succeeds } from './support/features.js';

test('commands warn of a node that has just stopped answering, although a third one has the change', async (t) => {
  const { nodes } = await start(t, { count: 3 });
  const [node, , silent] = nodes;
  await node.token('ann');
  const ban = ['user', 'ban', '--app', 'test', '--user', 'ann'];
  await until(async () => !/Warning/.test(await succeeds(node, ...ban)));
  const { login } = JSON.parse(await succeeds(node, 'console', '--json'));
  const commands = [
    ban,
    ['console', 'revoke', login.id],
    ['app', 'rotate', 'test', '--overlap', '0'],
    ['app', 'set', 'test', 'name=Shop'],
  ];
  const warning = new RegExp(`Warning: these nodes have not confirmed the change[^:]*: ${silent.name}\n`);
  const warns = async (words) => assert.match(await succeeds(node, ...words), warning, words.join(' '));

  silent.process.kill('SIGSTOP');
  try {
    await Promise.all(commands.map(warns));
    await Promise.all([warns(['console', 'revoke', '--all']), warns(['app', 'disable', 'test'])]);
  } finally {
    silent.process.kill('SIGCONT');
  }
});
