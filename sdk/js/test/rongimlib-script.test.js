/** How modules are joined into RongIMLib.js, and what the npm package offers. tests/browser uses real loaders and a bundler. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import vm from 'node:vm';
import { join } from '../tools/join.js';
import { FakePage, plain } from './support/page.js';

/** The tests of join.rs read them, too. */
const cases = JSON.parse(readFileSync(new URL('rongimlib-join-cases.json', import.meta.url), 'utf8'));

for (const { name, modules, result, script, error } of cases) {
  test(`joining: ${name}`, () => {
    const run = () => join('main.js', (file) => modules[file].join('\n'));
    if (error) return assert.throws(run, { message: error });
    assert.deepEqual(run().trimEnd().split('\n'), script);
    const code = `'use strict'; const modules = {}; ${run()} modules['main.js'].default`;
    assert.deepEqual(plain(vm.runInNewContext(code, { moduleUrl: (file) => `/sdk/${file}` })), result);
  });
}

test('the package offers the same members to import and require', async () => {
  execFileSync(process.execPath, [fileURLToPath(new URL('../tools/package.js', import.meta.url))]);
  const members = Object.keys(new FakePage().load('RongIMLib.js').window.RongIMLib).sort();
  const { default: imported, ...named } = await import('hongyan/RongIMLib.js');
  assert.deepEqual(Object.keys(named), members);
  assert.equal(imported.RongIMClient, named.RongIMClient);
  const require = createRequire(import.meta.url);
  assert.deepEqual(Object.keys(require('hongyan/RongIMLib.js')).sort(), members);
  for (const emoji of [require('hongyan/RongEmoji.js'), (await import('hongyan/RongEmoji.js')).default]) assert.equal(emoji.symbolToEmoji('[赞]'), '👍');
});
