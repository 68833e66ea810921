/**
 * Runs the commands of an installation guide as they are, and chats where the page says so. `scripts/test-packages.sh guide` provides a machine
 * of its own in namespaces, with the package in the working directory.
 *
 *     node follow-guide.js docs/install.md
 */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { client, text, until } from '../../sdk/js/test/support/clients.js';

const url = 'https://chat.example.com';
const steps = readFileSync(new URL(`../../${process.argv[2]}`, import.meta.url), 'utf8').split(/^## \d\. /m);

/** Runs the commands of a step, and returns their output. @param {number} number */
function follow(number) {
  const commands = [...steps[number].matchAll(/^```sh\n(.*?)^```/gms)].map(([, block]) => block).join('');
  return execFileSync('bash', ['-ec', `. "$0"\n${commands}`, join(import.meta.dirname, 'stand-ins.sh')], {
    encoding: 'utf8',
    stdio: 'pipe',
  });
}

/** Runs `work` with a new device of each user. @param {string[]} tokens @param {(...users: any[]) => Promise<void>} work */
async function chat(tokens, work) {
  const users = tokens.map((_, n) => client({ url }, { WebSocket, device: `${Date.now()}-${n}` }));
  try {
    await Promise.all(users.map((user, n) => user.connect(tokens[n])));
    await work(...users);
  } finally {
    await Promise.all(users.map((user) => user.disconnect()));
  }
}

assert.match(follow(1), /ready/);
follow(2);
assert.match(follow(3), /^HTTP\/\S+ 204/m);
const tokens = follow(4).split('\n').slice(0, 2);
for (const path of ['/', '/docs']) assert.equal((await fetch(url + path)).status, 200, path);
let link = '';
await chat(tokens, async (ann, bo) => {
  link = (await ann.upload(new Blob([Buffer.alloc(3 << 20)]))).url;
  await ann.send(text('in the backup'));
  await until(() => bo.texts().includes('in the backup'), 'the message arrives', 60_000);
});
assert.ok(link.startsWith(`${url}/`), link);
follow(5);
await chat(tokens, (ann) => ann.send(text('after the backup')));
assert.match(follow(6), /ready/);
await chat(tokens, async (ann, bo) => {
  await ann.send(text('after the restore'));
  const { messages } = await bo.history(1, 'ann');
  assert.deepEqual(
    messages.map((/** @type {any} */ { content }) => content.content),
    ['in the backup', 'after the restore'],
  );
});
assert.equal((await (await fetch(link)).arrayBuffer()).byteLength, 3 << 20);
