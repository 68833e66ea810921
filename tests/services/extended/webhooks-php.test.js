/** A receiver of webhooks in PHP. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { until } from '../../support/wait.js';
import { start } from '../support/contacts.js';
import { say } from '../support/push.js';

test('with lists = brackets, PHP reads all receivers of a directed message', { skip: needs('php') }, async (t) => {
  const { node, receiver, backend } = await start(t, { hooks: ['messages'], webhooks: { lists: 'brackets' } });
  await backend.call('group/create', { groupId: 'club', groupName: 'Club', userId: ['ann', '543', '567'] });
  await say(node, 'ann', { group: 'club' }, 'directed', { toUserId: ['543', '567'] });
  const { body } = await until(() => receiver.accepted[0]);

  const script = 'parse_str($argv[1], $form); echo $form["groupUserIds"];';
  assert.equal(spawnSync('php', ['-r', script, body], { encoding: 'utf8' }).stdout, '[543,567]');
});
