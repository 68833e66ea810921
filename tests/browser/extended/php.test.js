/** The PHP examples of the tutorial. */

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'node:test';
import { needs } from '../../support/needs.js';
import { freePort } from '../../support/ports.js';
import { DEADLINE, until } from '../../support/wait.js';
import { publish, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';

const root = join(import.meta.dirname, '../../..');
const read = (file) => readFileSync(join(root, file), 'utf8');
const environment = () => ({ PATH: process.env.PATH, HY_KEY: Person.server.key, HY_SECRET: Person.server.secret });

describe('PHP', { skip: needs('php') }, () => {
  useChatPage();

  for (const page of ['docs/tutorial.md', 'docs/zh-CN/tutorial.md']) {
    it(`${page}: the example gets a token`, () => {
      const examples = [...read(page).matchAll(/```php\n(.*?)```/gs)].map(([, code]) => code);
      const example = examples.find((code) => code.includes('function hongyan'));
      assert.ok(example, 'the tutorial has no such example');

      const input = example.replaceAll('127.0.0.1:8080', `127.0.0.1:${Person.server.port}`);
      const printed = execFileSync('php', { input, env: environment(), encoding: 'utf8', timeout: DEADLINE });
      assert.match(printed.trim(), /^[\w-]{60,}$/);
    });
  }

  it('the page of the tutorial is the example, has under 20 lines, and shows a chat', async (t) => {
    const source = read('examples/php/index.php');
    assert.ok(read('docs/tutorial.md').includes(source));
    assert.ok(source.trimEnd().split('\n').length < 20);

    const address = `127.0.0.1:${await freePort()}`;
    const env = { ...environment(), HY_URL: Person.server.origin };
    const php = spawn('php', ['-S', address, '-t', join(root, 'examples/php')], { env, stdio: 'ignore' });
    t.after(() => php.kill());

    const tab = await Person.browser.newPage();
    await until(() => tab.goto(`http://${address}/`).catch(() => null), 'PHP responds');
    await publish('di', 'ann', 'RC:TxtMsg', { content: 'into the PHP page' });
    await tab.locator('.chat-item', { hasText: 'into the PHP page' }).waitFor();
  });
});
