/** Features keep working during a rolling upgrade. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { LEVEL, statusOf } from '../../support/admin.js';
import { Cluster } from '../../support/cluster.js';
import { Device } from '../../support/frame-client.js';
import { needs } from '../../support/needs.js';
import { binary } from '../../support/node-process.js';
import { environment } from '../../support/real-node.js';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { Backend, SETTINGS, history } from '../support/backend.js';
import { vendorClient } from '../support/features.js';
import { apiUpload } from '../support/files.js';
import { lastRelease, skip } from '../support/mixed-cluster.js';
import { postgres } from '../support/postgres.js';

const MESSAGE = { fromUserId: 'bot', objectName: 'RC:TxtMsg', content: { content: 'new' } };

/** Tries each feature. The result has the error, or `works`. */
async function tryFeatures(node) {
  const backend = new Backend(node);
  const [ann, device] = [await backend.connect('ann'), await Device.connect(node, 'ann')];
  const [sent, { messageUID: msgUID }] = [await ann.send(text('old', 'cy')), await backend.send('bot', 'cy', 'old')];
  const command = (...words) =>
    new Promise((resolve) => {
      const flags = ['--data', join(node.cluster.directory, node.name), '--admin-listen', new URL(node.admin).host];
      execFile(binary, [...words, ...flags], { env: environment }, (error, _, output) => resolve(error && output));
    });
  const client = (promise) =>
    promise.then(
      () => null,
      ({ message }) => message,
    );
  const calls = {
    'sensitiveword/add': { word: 'casino' },
    'message/broadcast': MESSAGE,
    'message/private/modify': { ...MESSAGE, targetId: 'cy', msgUID },
    'message/expansion/set': { msgUID, userId: 'bot', conversationType: 1, targetId: 'cy', extraKeyVal: { a: 'b' } },
    'message/stream/open': { ...MESSAGE, conversationType: 1, targetId: 'cy' },
    'conversation/message/history/clean': { conversationType: 1, fromUserId: 'di', targetId: 'bot' },
    'user/whitelist/add': { userId: 'di', whiteUserId: 'ann' },
    'user/chat/fb/set': { userId: 'di', state: 1, type: 'PERSON' },
    'user/tag/set': { userId: 'di', tags: ['a'] },
    'user/blockPushPeriod/set': { userId: 'di', startTime: '22:00:00', period: 60 },
    'user/conversation/tag/set': { userId: 'di', tags: [{ tagId: 'a', tagName: 'a' }] },
    'user/deactivate': { userId: 'eve' },
    'user/erase': { userId: 'fay' },
  };
  const errors = {
    edit: await client(ann.edit(sent, { content: 'new' })),
    react: await client(ann.react(sent, '👍')),
    upload: await client(ann.upload(new Blob(['a file']))),
    push_key: (await device.ask({ t: 'push_key' })).msg,
    'file/upload': (await apiUpload(node, {}, 'a file')).errorMessage,
    'app update': await command('app', 'update', 'test', '--name', 'New'),
  };
  for (const [path, fields] of Object.entries(calls)) errors[path] = (await backend.try(path, fields)).errorMessage;
  device.close();
  await backend.close();
  return Object.entries(errors).map(([name, error]) => `${name}: ${error ?? 'works'}`);
}

describe('a rolling upgrade', { skip, concurrency: true }, () => {
  for (const store of ['files', 'PostgreSQL']) {
    test(`with ${store}, features keep working`, { skip: store === 'PostgreSQL' && needs('postgres') }, async (t) => {
      const cluster = new Cluster(lastRelease, ['east', 'west']);
      t.after(() => cluster.stop());
      cluster.settings = {
        ...SETTINGS,
        HONGYAN_STORE_RESERVE: '16',
        ...(store === 'PostgreSQL' && { HONGYAN_STORE_URL: await postgres(t) }),
      };
      await cluster.start();
      const [east, west] = cluster.nodes.values();
      const [one, other] = [new Backend(east), new Backend(west)];
      t.after(() => Promise.all([one.close(), other.close()]));
      const upgrade = async (node) => {
        await node.drain();
        cluster.binary = binary;
        await node.start('--set', 'files.reserve=16');
        await cluster.linked();
      };
      const token = await other.token('bo');
      await other.send('ann', 'bo', 'before');
      await upgrade(east);

      await until(async () => (await statusOf(east)).level === LEVEL - 1);
      for (const line of await tryFeatures(east)) assert.match(line, /: works$/);
      const [bo, vendor] = [await other.connect('bo', token), await vendorClient(east, await one.token('ann'))];
      await one.send('ann', 'bo', 'with options', {
        expansion: 1,
        extraContent: { a: 'b' },
        disablePush: 1,
        pushExt: { title: 'a' },
      });
      assert.equal(await vendor.say('bo', 'of the vendor'), 0);
      await bo.send(text('of the old node', 'ann'));
      await until(() => bo.texts().includes('of the vendor') && vendor.texts().includes('of the old node'));
      await Promise.all([bo.disconnect(), vendor.close()]);

      await upgrade(west);
      for (const node of [east, west]) await until(async () => (await statusOf(node)).level === LEVEL);
      for (const line of await tryFeatures(west)) assert.match(line, /: works$/);
      assert.deepEqual((await history(await one.connect('bo', token), 1, 'ann')).sort(), [
        'before',
        'of the old node',
        'of the vendor',
        'with options',
      ]);
    });
  }
});
