/** The back ends of the tutorial. */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'node:test';
import { needs } from '../../support/needs.js';
import { freePort } from '../../support/ports.js';
import { client } from '../../support/sdk-client.js';
import { DEADLINE, until } from '../../support/wait.js';
import { publish, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';

const GROUP = 3;

const root = join(import.meta.dirname, '../../..');
const read = (file) => readFileSync(join(root, file), 'utf8');
const environment = () => ({
  PATH: process.env.PATH,
  HY_URL: Person.server.origin,
  HY_KEY: Person.server.key,
  HY_SECRET: Person.server.secret,
});

const BACK_ENDS = [
  { language: 'js', program: 'node', flags: ['--input-type=module'] },
  { language: 'php', program: 'php', flags: [] },
  { language: 'python', program: 'python3', flags: ['-B'] },
];

useChatPage();

// readme.test.js checks that the Chinese tutorial has the same code.
for (const { language, program, flags } of BACK_ENDS) {
  describe(`the back end in ${language}`, { skip: needs(program) }, () => {
    it('makes a token in three lines, and sends a message', async (t) => {
      const blocks = read('docs/tutorial.md').matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs'));
      const examples = [...blocks].map(([, code]) => code);
      const [makeToken, call] = [examples[0], examples.at(-1)];
      assert.equal(makeToken.replace('<?php', '').trim().split('\n').length, 3);

      const env = { ...environment(), PYTHONPATH: 'sdk/python/src' };
      const run = (input) =>
        execFileSync(program, flags, { input, env, cwd: root, encoding: 'utf8', timeout: DEADLINE });
      const ann = client({ url: Person.server.origin });
      t.after(() => ann.disconnect());
      await ann.connect(run(makeToken).trim());
      assert.equal(ann.user, 'ann');

      const bo = client({ url: Person.server.origin });
      t.after(() => bo.disconnect());
      await bo.connect(await Person.server.token('bo'));

      // Each language has its own conversation. The sender sees the message too.
      run(makeToken + call.replaceAll('order-7', language));
      for (const member of [ann, bo]) {
        const { messages } = await member.history(GROUP, language);
        assert.deepEqual(
          messages.map(({ from, content }) => [from, content.content]),
          [['bo', 'Your order is on its way']],
        );
      }
    });
  });
}

describe('PHP', { skip: needs('php') }, () => {
  it('the page of the tutorial is the example, has under 20 lines, and shows a chat', async (t) => {
    const source = read('examples/php/index.php');
    assert.ok(read('docs/tutorial.md').includes(source));
    assert.ok(source.trimEnd().split('\n').length < 20);

    const address = `127.0.0.1:${await freePort()}`;
    const env = environment();
    const php = spawn('php', ['-S', address, '-t', join(root, 'examples/php')], { env, stdio: 'ignore' });
    t.after(() => php.kill());

    const tab = await Person.browser.newPage();
    await until(() => tab.goto(`http://${address}/`).catch(() => null), 'PHP responds');
    await publish('di', 'ann', 'RC:TxtMsg', { content: 'into the PHP page' });
    await tab.locator('.chat-item', { hasText: 'into the PHP page' }).waitFor();
  });
});
