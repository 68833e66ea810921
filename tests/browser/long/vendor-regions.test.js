/**
 * RongCloud's own web SDKs in a cluster of two regions, with a cut link, a drain and a crash. All versions take part at
 * once.
 */

import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ulid } from '../../../sdk/js/ulid.js';
import { open } from '../../support/frame-client.js';
import { Regions } from '../../support/regions.js';
import { createGroup } from '../../support/server-api.js';
import { passes, until } from '../../support/wait.js';
import { it } from '../support/it.js';
import { binary } from '../support/server.js';
import { SDKS, VendorSite } from '../support/vendor.js';

const cluster = new Regions(binary);
const users = SDKS.map((_, n) => `user${n}`);
let site, east, west, apps, tokens;
/** What each user has to have received since the page was loaded. */
let expected = [];

const token = async (userId) => (await east.api('user/getToken', { userId, name: userId })).token;
const everybody = (work) => Promise.all(apps.map(work));
const numbered = (prefix, count) => Array.from({ length: count }, (_, n) => `${prefix} ${n}`);

/** A native client on this node. Its ids have the time that the test chooses. */
async function sender(node) {
  const connection = await open(node.url, { token: tokens.sender, device: node.name });
  assert.equal(connection.first.t, 'welcome', connection.first.msg);
  const call = async (frame) => {
    const answer = await connection.ask(frame);
    assert.notEqual(answer.t, 'err', answer.msg);
  };
  /** Sends to the group, to the room, or to each user. */
  const send = async (text, { time = Date.now(), kind = 3 } = {}) => {
    expected.push(text);
    for (const target of { 1: users, 3: ['club'], 4: ['hall'] }[kind]) {
      if (kind === 4) await call({ t: 'room_join', target });
      const id = ulid(time, Math.random);
      await call({ t: 'send', id, kind, target, type: 'RC:TxtMsg', content: { content: text }, again: true });
    }
  };
  /** Sends a message that is no text to the group. */
  const mark = () =>
    call({
      t: 'send',
      id: ulid(Date.now(), Math.random),
      kind: 3,
      target: 'club',
      type: 'RC:CmdNtf',
      content: { name: 'marker' },
    });
  return Object.assign(send, { mark, close: connection.close });
}

/** Waits until everybody has all messages. */
function allArrive({ mayRepeat = false } = {}) {
  return everybody(async (app) => {
    const missing = async () => app.texts().then((texts) => expected.filter((text) => !texts.includes(text)));
    await until(
      passes(async () => assert.deepEqual(await missing(), [])),
      `${app.sdk.name} has all messages`,
    );
    if (!mayRepeat) assert.deepEqual((await app.texts()).sort(), [...expected].sort(), app.sdk.name);
  });
}

before(async () => {
  [site] = await Promise.all([VendorSite.start(), cluster.start()]);
  [east, west] = cluster.nodes.values();
  tokens = Object.fromEntries(await Promise.all([...users, 'sender'].map(async (user) => [user, await token(user)])));
  await createGroup(east, 'club', 'Club', Object.keys(tokens));
  await until(
    async () => (await west.api('group/user/query', { groupId: 'club' })).users?.length === users.length + 1,
    'west knows the group',
  );
  apps = await Promise.all(SDKS.map((sdk) => site.open(sdk, east.url)));
  // Old versions choose the node that answers first.
  await everybody((app) =>
    app.page.route(`${west.url}/ping*`, (route) => (west.isNear ? route.continue() : route.abort())),
  );
  await everybody((app, n) => app.call('connect', tokens[users[n]]));
});
after(async () => {
  await Promise.all([site?.stop(), cluster.stop()]);
  assert.deepEqual(
    apps.flatMap((app) => app.errors),
    [],
  );
});

it('messages from behind a cut link arrive once: a minute late, and 50 in one millisecond', async () => {
  const [near, far] = [await sender(east), await sender(west)];
  cluster.isCut = true;
  const time = Date.now() - 65_000;
  await far('late and private', { time, kind: 1 });
  for (const text of numbered('same millisecond', 50)) await far(text, { time });
  await near('newer');
  await everybody((app) => app.receives('newer'));
  await everybody(async (app) => assert.deepEqual(await app.texts(), ['newer']));
  // A browser confirms a page of messages before it pulls the next one.
  await near.mark();
  await everybody((app) => app.receives('RC:CmdNtf'));
  // After a reload, the browser has only its time.
  expected = expected.filter((text) => text !== 'newer');
  await everybody(async (app, n) => {
    await app.load();
    await app.call('connect', tokens[users[n]]);
  });
  cluster.isCut = false;
  near.close();
  await allArrive();
});

it('a drain moves them to the other node, with their rooms, and repeats nothing', async () => {
  west.isNear = true;
  await cluster.linked();
  await everybody((app) => app.call('join', 'hall', 10));
  const send = await sender(west);
  await send('in the room before', { kind: 4 });
  await allArrive();
  let isDrained = false;
  const drained = east.drain().finally(() => (isDrained = true));
  for (let n = 0; !isDrained; n += 1) {
    await send(`during the drain ${n}`, { kind: [3, 4, 1][n % 3] });
    await sleep(50); // 20 messages a second
  }
  assert.equal(await drained, 0);
  assert.doesNotMatch(east.output, /drain timed out/);
  await send('in the room after', { kind: 4 });
  await allArrive();
});

it('a crash loses nothing', async () => {
  await east.start();
  await cluster.linked();
  const [doomed, send] = [await sender(west), await sender(east)];
  for (const text of numbered('before the crash', 10)) await doomed(text);
  cluster.isCut = true;
  await doomed('only on the disk of the node that crashes');
  await west.kill();
  for (const text of numbered('after the crash', 10)) await send(text, { kind: 1 });
  cluster.isCut = false;
  await west.start();
  await allArrive({ mayRepeat: true });
});
