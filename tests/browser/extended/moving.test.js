/**
 * A rehearsal of "Moving users, tokens and history", in both languages: a second node plays RongCloud, and the guide's
 * commands move an application.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before } from 'node:test';
import { promisify } from 'node:util';
import { Backend } from '../../services/support/backend.js';
import { Machine } from '../../services/support/machine.js';
import { binary } from '../../support/node-process.js';
import { it } from '../support/it.js';
import { SDKS, VendorSite } from '../support/vendor.js';

const [PRIVATE, GROUP] = [1, 3];
const [OLD_KEY, OLD_SECRET] = ['old-key', 'not-a-secret-but-an-old-test'];
/** RongCloud's tokens end with the addresses of its navigation. */
const ADDRESSES = '@nav.vendor.invalid;cfg.vendor.invalid';
let site;

before(async () => (site = await VendorSite.start()));
after(() => site?.stop());

const contents = ({ list }) => list.map(({ type, content }) => (type === 'RC:TxtMsg' ? content.content : type));

/** An application with a history. The hourly log that it has kept lacks the last message. */
async function oldService(t, directory) {
  const vendor = await Machine.create(t);
  vendor.configure('api.timezone = 0', `[[apps]]\nkey = "${OLD_KEY}"\nsecret = "${OLD_SECRET}"`);
  await vendor.start();
  const backend = new Backend(vendor, `${OLD_KEY}:${OLD_SECRET}`);
  const tokens = { ann: (await backend.token('ann')) + ADDRESSES, bo: (await backend.token('bo')) + ADDRESSES };
  const hour = () => new Date().toISOString().slice(0, 13).replace(/\D/g, '');
  const first = hour();
  await backend.call('group/create', { groupId: 'club', groupName: 'Club', userId: ['ann', 'bo'] });
  await backend.call('message/group/publish', {
    fromUserId: 'ann',
    toGroupId: 'club',
    objectName: 'RC:TxtMsg',
    content: { content: 'welcome' },
    isIncludeSender: 1,
  });
  const sent = [
    await backend.send('ann', 'bo', 'one', { isIncludeSender: 1 }),
    await backend.send('bo', 'ann', 'two', { isIncludeSender: 1 }),
  ];
  mkdirSync(join(directory, 'logs'));
  for (const date of new Set([first, hour()])) {
    const { url } = await backend.call('message/history', { date });
    if (url) writeFileSync(join(directory, `logs/${date}.zip`), Buffer.from(await (await fetch(url)).arrayBuffer()));
  }
  await backend.send('ann', 'bo', 'three', { isIncludeSender: 1 });
  return { url: vendor.url, tokens, sent };
}

for (const [file, sdks] of [
  ['docs/moving-data.md', SDKS],
  ['docs/zh-CN/moving-data.md', SDKS.slice(0, 1)],
]) {
  it(`${file}: an application moves, and its users connect with their old tokens`, async (t) => {
    const node = await Machine.create(t);
    const [old] = await Promise.all([oldService(t, node.directory), node.start()]);
    const guide = readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8')
      .replaceAll('my-app', 'test')
      .replaceAll('OLD_KEY', OLD_KEY)
      .replace(/--from https\S+/, `--from ${old.url}`)
      .replace('THE_OLD_TOKEN_OF_ANN', old.tokens.ann)
      .replace('THE_OLD_TOKEN_OF_BO', old.tokens.bo);
    for (const [, name, table] of guide.matchAll(/`(\w+\.csv)`.\s+```csv\n(.*?)```/gs))
      node.write(name, table.replace(/^ +/gm, ''));
    node.write('old-secret', `${OLD_SECRET}\n`);
    const env = {
      PATH: `${dirname(binary)}:${process.env.PATH}`,
      HONGYAN_CONFIG: 'hongyan.toml',
    };
    const commands = [...guide.matchAll(/```sh\n(.*?)```/gs)]
      .map(([, lines]) => lines)
      .join('')
      .replaceAll('conversations.csv', '--rate 1000 $&');
    const { stdout } = await promisify(execFile)('sh', ['-ec', commands], { cwd: node.directory, env });
    assert.deepEqual(stdout.match(/\d+ (imported|already there|the same)/g), [
      '2 imported',
      '2 imported',
      '3 imported',
      '1 imported',
      '3 already there',
      ...['2 the same', '2 the same', '3 the same'],
      ...['0 imported', '2 already there', '0 imported', '2 already there'],
    ]);

    for (const sdk of sdks) {
      const bo = await site.open(sdk, node.url);
      assert.equal(await bo.call('connect', old.tokens.bo), 'bo', sdk.name);
      assert.deepEqual(contents(await bo.call('history', PRIVATE, 'ann', 0, 20, 0)), ['one', 'two', 'three'], sdk.name);
      assert.deepEqual(contents(await bo.call('history', GROUP, 'club', 0, 20, 0)), ['welcome'], sdk.name);
      const listed = (await bo.call('conversations')).map(({ targetId, unreadMessageCount }) => [
        targetId,
        unreadMessageCount,
      ]);
      assert.deepEqual(
        [listed, await bo.texts(), bo.errors],
        [
          [
            ['ann', 0],
            ['club', 0],
          ],
          [],
          [],
        ],
        sdk.name,
      );
      await bo.close();
    }

    const bo = await site.open(SDKS[0], node.url);
    await bo.call('connect', old.tokens.bo);
    const [one, two] = old.sent.map(({ messageUID, sentTime }) => ({
      kind: PRIVATE,
      target: 'ann',
      id: messageUID,
      time: Number(sentTime),
    }));
    await bo.call('recall', two);
    await bo.call('deleteMessage', { ...one, messageUId: one.id, sentTime: one.time, messageDirection: 2 });
    await bo.call('send', PRIVATE, 'ann', 'RC:TxtMsg', { content: 'four' });
    assert.deepEqual(contents(await bo.call('history', PRIVATE, 'ann', 0, 20, 0)), ['RC:RcCmd', 'three', 'four']);
    await bo.close();
  });
}
