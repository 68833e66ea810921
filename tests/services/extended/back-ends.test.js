/** The packages for back ends in PHP and Python. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { Site } from '../support/apps.js';
import { testPackage } from '../support/back-ends/suite.js';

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
  const output = execFileSync('php', ['-r', code], { cwd: join(import.meta.dirname, '../../../sdk/php') });
  assert.match(String(output), /Malformed UTF-8.*mb_substr/);
});
