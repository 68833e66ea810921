/** The packages for back ends in PHP and Python. */

import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { needs } from '../../support/needs.js';
import { Site } from '../support/apps.js';
import { testPackage } from '../support/back-ends/suite.js';
import { SDK } from '../support/back-ends/vectors.js';

const site = new Site();

testPackage(site, {
  name: 'PHP',
  interpreter: 'php',
  script: 'driver.php',
  types: 'php/src/Types.php',
  skip: needs('php'),
});
testPackage(site, {
  name: 'Python',
  interpreter: 'python3',
  script: 'driver.py',
  types: 'python/src/hongyan/types.py',
  skip: needs('python3'),
});

test('PHP names a text that was cut within a character', { skip: needs('php') }, () => {
  const code = `
    require 'autoload.php';
    try { (new Hongyan\\Backend(key: 'shop', secret: str_repeat('s', 32)))->token('ann', name: substr('张三', 0, 4)); }
    catch (InvalidArgumentException $error) { echo $error->getMessage(); }`;
  const output = execFileSync('php', ['-r', code], { cwd: join(SDK, 'php') });
  assert.match(String(output), /Malformed UTF-8.*mb_substr/);
});

/** By interpreter: a script that uploads more than the buffers of a connection hold, and prints the error's kind. */
const LARGE_UPLOADS = {
  php: [
    '-r',
    `require 'php/autoload.php';
    try { (new Hongyan\\Backend())->files->upload(str_repeat('x', 20_000_000), from: 'ann', name: 'a.bin'); }
    catch (Hongyan\\CallError $error) { echo $error->kind; }`,
  ],
  python3: [
    '-c',
    [
      'import hongyan',
      'try: hongyan.Backend().files.upload(bytes(20_000_000), from_="ann", name="a.bin")',
      'except hongyan.CallError as error: print(error.kind, end="")',
    ].join('\n'),
  ],
};

for (const [interpreter, script] of Object.entries(LARGE_UPLOADS)) {
  async function upload(app) {
    const settings = { HY_URL: app.node.url, HY_KEY: app.key, HY_SECRET: 'wrong' };
    const env = { PATH: process.env.PATH, PYTHONPATH: 'python/src', ...settings };
    const { stdout } = await promisify(execFile)(interpreter, script, { cwd: SDK, env });
    assert.equal(stdout, 'unauthorized');
  }

  site.test(`${interpreter} gets a refusal that comes before the end of an upload`, {}, upload, {
    skip: needs(interpreter),
  });
}
