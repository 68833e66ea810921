/** `hongyan serve --temporary`, and `hongyan/testing`. scripts/test-packages.sh runs the examples of the manual. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempDisposableSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Backend } from '../../sdk/js/server/index.js';
import { NodeProcess, binary, runCommand } from '../support/node-process.js';
import { announcement, gone, testTemporaryNode } from './support/temporary.js';

const SERVE = ['serve', '--temporary'];

const SITE = `
  import { existsSync } from 'node:fs';
  import { text } from 'node:stream/consumers';
  import { startNode } from './js/server/testing.js';

  const node = await startNode(JSON.parse(process.env.OPTIONS));
  console.log(JSON.stringify({ url: node.backend.url, data: node.data }));
  if ((await text(process.stdin)) === 'stop') {
    await node.stop();
    await node.stop();
    console.log(existsSync(node.data) ? 'kept' : 'deleted');
  }`;

testTemporaryNode('Node.js', { command: [process.execPath, '--input-type=module', '--eval', SITE] });

test("nodes run side by side, and ignore the caller's variables and files", async (t) => {
  using project = mkdtempDisposableSync(join(tmpdir(), 'hongyan-project-'));
  mkdirSync(join(project.path, 'data'));
  writeFileSync(join(project.path, 'data/apps.toml'), 'not TOML');
  writeFileSync(join(project.path, 'hongyan.toml'), 'not TOML');
  const env = { HONGYAN_CONFIG: 'hongyan.toml', HONGYAN_DATA: 'data', HONGYAN_DEV_LOGIN: 'true', HONGYAN_TYPO: '1' };

  const start = () => new NodeProcess().launch(binary, SERVE, { env, cwd: project.path });
  const processes = [start(), start()];
  t.after(() => Promise.all(processes.map((one) => one.drain())));
  const nodes = await Promise.all(processes.map(announcement));

  const [first, second] = nodes.map(({ url, key, secret }) => new Backend({ url, key, secret }));
  await first.conversations.put('lesson', { members: { ann: 'write', mum: 'read' } });
  assert.equal((await first.conversations.list()).conversations.length, 1);
  assert.deepEqual((await second.conversations.list()).conversations, []);
  assert.notEqual(nodes[0].secret, nodes[1].secret);

  const login = await fetch(`${first.url}/v1/dev/login`, { method: 'POST', body: '{"name":"ann"}' });
  assert.equal(login.status, 404);
  assert.deepEqual(readdirSync(project.path, { recursive: true }).sort(), ['data', 'data/apps.toml', 'hongyan.toml']);

  // Ctrl-C can be followed by a signal of the test runner.
  processes[0].process.kill('SIGINT');
  assert.equal(await processes[0].drain(), 0, processes[0].log);
  await gone(nodes[0]);
});

test('a node without an input ends when its parent is killed', async (t) => {
  const shell = new NodeProcess().launch('sh', ['-c', '"$@" </dev/null & wait', 'sh', binary, ...SERVE]);
  t.after(() => shell.kill());
  const node = await announcement(shell);
  assert.equal((await fetch(node.url)).status, 200);

  await shell.kill();
  await gone(node);
});

test('invalid settings are named in the line of JSON, and leave no directory', async () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'hongyan-tmp-'));
  for (const [words, reason] of [
    [['--data', temporary.path], /Remove --data/],
    [['--config', join(temporary.path, 'hongyan.toml')], /Remove --config/],
    [['--set', 'store.url='], /Remove --set store\.url/],
    [['--set', 'limits.content=1'], /limits\.content = 1 .* must be 1024/],
    [['--set-app', 'policy=open'], /policy must be trusted or public/],
    [['--set-app', 'webhooks.unread_delay=0.01'], /webhooks\.unread_delay must be 0\.1/],
  ]) {
    const { code, out } = await runCommand([...SERVE, ...words], { TMPDIR: temporary.path });
    assert.equal(code, 2, out);
    assert.match(JSON.parse(out).error, reason);
  }
  assert.deepEqual(readdirSync(temporary.path), []);
});
