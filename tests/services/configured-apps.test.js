/** Apps that are both in the files of nodes and stored in the cluster, and settings that cannot take effect. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { settled } from '../support/admin.js';
import { Nodes } from '../support/configured-nodes.js';
import { KEY, SECRET } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import { succeeds } from './support/features.js';
import { Machine } from './support/machine.js';

const SECOND = 'the-second-secret';
const THIRD = 'the-third-secret';

async function start(t, count) {
  const group = new Nodes();
  t.after(() => group.remove());
  return group.start(count, {});
}

/** Writes the app with these settings to the file of a node. */
function edit(node, settings) {
  node.group.app = settings;
  node.configure({});
}

async function restart(node, settings) {
  await node.stop();
  node.group.app = settings;
  await node.start();
}

/** The secrets that a node accepts. */
async function valid(node) {
  const accepted = [];
  for (const secret of [SECRET, SECOND, THIRD]) {
    const { code } = await new Backend(node, `${KEY}:${secret}`).try('user/checkOnline', { userId: 'ann' });
    if (code === 200) accepted.push(secret);
  }
  return accepted;
}

const accepts = (node, secret) => until(async () => (await valid(node)).includes(secret), `${node.name} has ${secret}`);

async function fails(node, message, ...words) {
  const { code, text } = await node.command(...words);
  assert.notEqual(code, 0, text);
  assert.match(text, message);
}

async function appProblems(node) {
  const { problem_details: problems } = await node.status();
  return problems.filter(({ kind }) => kind === 'app_setting').map(({ text }) => text);
}

describe('a configured app that the cluster stores', { concurrency: true }, () => {
  test('gets what is changed in a file, and an unchanged file undoes nothing', async (t) => {
    const [east, west] = await start(t, 2);
    await succeeds(east, 'app', 'set', KEY, 'profile.name=true');

    await restart(east, { secret: SECOND });
    assert.deepEqual(await valid(east), [SECOND]);
    await accepts(west, SECOND);

    edit(east, { secret: THIRD, policy: 'public' });
    await accepts(west, THIRD);
    await restart(west, {});
    await settled(east, west);
    for (const node of [east, west]) assert.deepEqual(await valid(node), [THIRD]);
    assert.match(await succeeds(west, 'app', 'show', KEY), /policy = "public"[^]*profile.name = true/);
    assert.deepEqual(await appProblems(west), []);
  });

  test('gets no replaced secret back from `app unshare`, and status reports a secret without effect', async (t) => {
    const [east, west] = await start(t, 2);
    await west.stop();
    await succeeds(east, 'app', 'share', KEY);
    await restart(west, { secret: SECOND });
    await until(async () => /in the files of west has no effect/.test(await appProblems(west)));
    assert.deepEqual(await valid(west), [SECRET]);

    const file = join(east.group.directory, 'secret');
    for (const secret of [SECOND, THIRD]) {
      writeFileSync(file, secret);
      await succeeds(east, 'app', 'rotate', KEY, '--overlap', '0', '--secret-file', file);
    }
    await fails(east, /a secret that was replaced/, 'app', 'unshare', KEY);

    await restart(east, { secret: THIRD });
    await succeeds(east, 'app', 'unshare', KEY);
    await until(async () => /west refuses the app/.test(await appProblems(west)));
    assert.deepEqual([await valid(east), await valid(west)], [[THIRD], []]);
    edit(west, { secret: THIRD });
    await accepts(west, THIRD);
  });

  test('makes status and check fail while a value of its file has no effect', async (t) => {
    const [node] = await start(t, 1);
    const webhooks = { before_send: `${node.url}/check` };
    const check = ['--set', `node=${node.name}`, '--listen', new URL(node.url).host, 'check'];
    async function assertReported(message) {
      await until(async () => message.test(await appProblems(node)));
      await fails(node, message, 'status');
      await fails(node, message, ...check);
    }

    await restart(node, { webhooks });
    await succeeds(node, 'app', 'set', KEY, 'webhooks.before_send_texts=true');
    edit(node, {});
    await assertReported(/webhooks.before_send of the app .* has no effect/);

    edit(node, { webhooks, secret: SECOND });
    await accepts(node, SECOND);
    assert.deepEqual(await appProblems(node), []);
    assert.match(await succeeds(node, 'app', 'show', KEY), /before_send_texts = true/);

    edit(node, { webhooks });
    await assertReported(/secret of the app .* has no effect/);
    assert.deepEqual(await valid(node), [SECOND]);

    await succeeds(node, 'app', 'rotate', KEY);
    assert.deepEqual(await appProblems(node), []);
    await succeeds(node, ...check);
  });

  test('loses no protection to a command, and takes former settings without effect', async (t) => {
    const [node] = await start(t, 1);
    const set = ['app', 'set', KEY];

    await t.test('the policy stays unless it is named', async () => {
      await succeeds(node, ...set, 'policy=public');
      await fails(node, /would make the app trusted/, 'app', 'unshare', KEY);

      const file = join(node.group.directory, 'app.toml');
      for (const [line, policy] of [
        ['api_edition = 2', /policy = "public"/],
        ['policy = "trusted"', /policy = "trusted"/],
      ]) {
        writeFileSync(file, `[[apps]]\nkey = "${KEY}"\n${line}\n`);
        await succeeds(node, 'app', 'update', KEY, '--file', file);
        assert.match(await succeeds(node, 'app', 'show', KEY), policy);
      }
    });

    await t.test('`app update` refuses another secret, and disables the app', async () => {
      const file = join(node.group.directory, 'app.toml');
      const write = (secret) =>
        writeFileSync(file, `[[apps]]\nkey = "${KEY}"\nsecret = "${secret}"\ndisabled = true\n`);
      write(SECOND);
      await fails(node, /another secret/, 'app', 'update', KEY, '--file', file);
      assert.deepEqual(await valid(node), [SECRET]);

      write(SECRET);
      assert.match(await succeeds(node, 'app', 'update', KEY, '--file', file), /is disabled/);
      assert.deepEqual(await valid(node), []);
      await succeeds(node, 'app', 'enable', KEY);
    });

    await t.test('the settings of before_send need it, and end with it', async () => {
      const settings = ['webhooks.before_send_failure=refuse', 'webhooks.before_send_texts=true'];
      for (const setting of settings) await fails(node, /needs webhooks.before_send/, ...set, setting);

      await succeeds(node, ...set, ...settings, `webhooks.before_send=${node.url}/check`);
      await succeeds(node, ...set, '--reset', 'webhooks.before_send');
      assert.match(await succeeds(node, 'app', 'show', KEY), /before_send_texts = false/);
    });

    await t.test('only edition 1 is refused', async () => {
      const former = ['api_edition=2', 'files_end_with_messages=false', 'webhooks.unread_per_sender=true'];
      assert.equal((await succeeds(node, ...set, ...former)).match(/has no effect/g)?.length, former.length);
      await succeeds(node, 'app', 'create', '--key', 'shop', '--api-edition', '2');
      await succeeds(node, 'app', 'set', 'shop', 'name=Shop');

      await fails(node, /edition 1 .* has been removed/, ...set, 'api_edition=1');
      await fails(node, /edition 1 .* has been removed/, 'app', 'create', '--api-edition', '1');
    });
  });
});

test('the example configuration of release 0.6 loads, and check names its former keys', async (t) => {
  const machine = await Machine.create(t);
  machine.write('hongyan.toml', readFileSync(join(import.meta.dirname, 'fixtures/local-0.6.toml')));
  const addresses = ['--listen', `127.0.0.1:${machine.port}`, '--admin-listen', `127.0.0.1:${machine.admin}`];

  const { code, text } = await machine.run('check', ...addresses);
  assert.equal(code, 0, text);
  const named = [...text.matchAll(/warning: (\S+) \(.*\) has no effect/g)].map(([, key]) => key);
  assert.deepEqual(named.sort(), ['admin_require_token', 'api.whole_words', 'files.key_scope']);
});
