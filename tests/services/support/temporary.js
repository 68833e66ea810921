/** The tests of the temporary node that all packages for back ends share. */

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { NodeProcess, binary, runCommand } from '../../support/node-process.js';
import { login } from '../../support/real-node.js';
import { until } from '../../support/wait.js';

export const SDK = join(import.meta.dirname, '../../../sdk');

/** Waits until a process has printed a line with a JSON object, and returns that. @param {NodeProcess} one */
export async function announcement(one) {
  return JSON.parse(await one.started(() => /^\{.*\}(?=\n)/m.exec(one.log)?.[0]));
}

/** Waits until a node has deleted its directory, and checks that its port is closed. */
export async function gone({ url, data }) {
  await until(() => !existsSync(dirname(data)), 'the directory is deleted');
  await assert.rejects(fetch(url));
}

/**
 * @param {string} name the language
 * @param {object} options
 * @param {string[]} options.command Runs a script that starts a node with the options in the variable `OPTIONS`, and
 *   prints its `url` and `data`. It then reads its input to the end, and stops the node twice if that is `stop`.
 * @param {string | false} [options.skip]
 */
export function testTemporaryNode(name, { command: [program, ...words], skip }) {
  function site(t, options, variables = {}) {
    const env = { ...process.env, HY_PROGRAM: binary, OPTIONS: JSON.stringify(options), ...variables };
    const one = new NodeProcess().launch(program, words, { env, cwd: SDK });
    t.after(() => one.kill());
    return one;
  }

  test(`${name}: the node takes settings of each type, and is gone after its parent is killed`, { skip }, async (t) => {
    const app = {
      policy: 'public',
      masks: ['phone', '/订单\\d+/'],
      'profile.name': false,
      'webhooks.headers': { Authorization: 'a/b="c"' },
      'webhooks.unread_delay': 0.5,
    };
    const parent = site(t, { app, node: { origins: ['https://a.example', 'https://b.example'], dev_login: true } });
    const node = await announcement(parent);
    const shown = await runCommand(['app', 'show', '--show-secret', '--json', '--data', node.data], {});
    assert.partialDeepStrictEqual(JSON.parse(shown.out).settings, app);
    assert.ok(await login(node.url, 'ann'));
    assert.ok(existsSync(node.data));

    await parent.kill();
    await gone(node);
  });

  test(`${name}: after stop, the directory is deleted`, { skip }, async (t) => {
    const parent = site(t, {});
    await announcement(parent);
    parent.process.stdin.end('stop');
    assert.equal(await parent.ended, 0, parent.log);
    assert.match(parent.log, /^deleted$/m);
  });

  test(`${name}: a failed start says why`, { skip }, async (t) => {
    for (const [options, variables, reason] of [
      [{ app: { polcy: 'public' } }, {}, /did not start: unknown setting "polcy", did you mean policy/],
      [
        {},
        { HY_PROGRAM: join(SDK, 'missing') },
        /Cannot run the program \S+missing\. Install its package .*HY_PROGRAM/,
      ],
      [{}, { HY_PROGRAM: 'false' }, /false has ended without an answer/],
    ]) {
      const parent = site(t, options, variables);
      assert.notEqual(await parent.ended, 0);
      assert.match(parent.log, reason);
    }
  });
}
