/** Tokens that back ends sign with PyJWT and with plain PHP. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { lacking, needs } from '../../support/needs.js';
import { PUBLIC, Site, room } from '../support/apps.js';
import { say, to } from '../support/wire.js';

const site = new Site();
const SIGNERS = join(import.meta.dirname, '../support/signers');
const PACKAGES = join(SIGNERS, '.python');
const GUIDE = join(import.meta.dirname, '../../../docs/public-site.md');

const noPython = needs('python3') || (!existsSync(PACKAGES) && lacking('the packages of `npm run python-packages`'));
const LANGUAGES = [
  { name: 'PyJWT', interpreter: 'python3', script: 'sign.py', fence: 'python\n', skip: noPython },
  { name: 'plain PHP', interpreter: 'php', script: 'sign.php', fence: 'php\n', skip: needs('php') },
];

/** Returns what a program prints. */
async function run(app, interpreter, words, input) {
  const env = { PATH: process.env.PATH, PYTHONPATH: PACKAGES, HY_KEY: app.key, HY_SECRET: app.secret };
  const running = promisify(execFile)(interpreter, words, { env });
  running.child.stdin.end(input);
  return (await running).stdout.trim();
}

for (const { name, interpreter, script, fence, skip } of LANGUAGES) {
  site.test(
    `tokens from ${name} work, and its usual mistakes are named`,
    PUBLIC,
    async (app) => {
      const tokens = JSON.parse(await run(app, interpreter, [join(SIGNERS, script), app.key, app.secret]));
      await app.createRoom('7');

      const ann = await app.connectWith(tokens.full);
      assert.deepEqual([ann.welcome.name, ann.welcome.portrait], ['安 Smith', 'https://example.com/ann.png']);
      await ann.enter('7');
      await ann.say(room('7'), 'hello');

      const viewer = await app.connectWith(tokens.viewer);
      assert.equal(viewer.welcome.user, '42');
      assert.equal((await viewer.enter('7')).messages.length, 1);
      assert.equal(await viewer.outcome(say(room('7'), 'hi')), 'out_of_scope');

      const empty = await app.connectWith(tokens.empty);
      assert.equal(await empty.outcome(say(to('ann'), 'hi')), 'out_of_scope');

      for (const [token, sentence] of tokens.mistakes) {
        const { code, msg } = await app.hello(token);
        assert.equal(code, 'bad_token');
        assert.ok(msg.includes(sentence), msg);
      }
    },
    { skip },
  );

  site.test(
    `the guide's example with ${name} signs the token of a viewer`,
    PUBLIC,
    async (app) => {
      const example = readFileSync(GUIDE, 'utf8')
        .split('```')
        .find((block) => block.startsWith(fence))
        .slice(fence.length);
      await app.createRoom('show');

      const viewer = await app.connectWith(await run(app, interpreter, [], example));
      await viewer.enter('show');
      assert.equal(await viewer.outcome(say(room('show'), 'hi')), 'out_of_scope');
    },
    { skip },
  );
}
