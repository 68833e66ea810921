/** RongCloud's UI kits, unmodified: their read ticks and unread counts. Readers are at another node than the sender. */

import assert from 'node:assert/strict';
import { after, before, describe } from 'node:test';
import { readFileSync } from 'node:fs';
import { Cluster } from '../../support/cluster.js';
import { client, text } from '../../support/sdk-client.js';
import { createGroup } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { it } from '../support/it.js';
import { binary } from '../support/server.js';
import { NEWEST, VendorSite } from '../support/vendor.js';

const [PRIVATE, GROUP] = [1, 3];
/** With 5.36 and later, this kit shows all own messages of a history as read. */
const UIKIT = { kit: 'uikit', name: 'Global UIKit', version: '5.28.0' };
const IMKIT = { ...NEWEST, kit: 'imkit' };
const cluster = new Cluster(binary, ['east', 'west']);
let site, east, west;

before(async () => {
  [site] = await Promise.all([VendorSite.start(), cluster.start()]);
  [east, west] = cluster.nodes.values();
});
after(() => Promise.all([site?.stop(), cluster.stop()]));

const token = async (userId) => (await east.api('user/getToken', { userId, name: userId })).token;

/** A new browser. It ends with the test. */
async function browser(t, sdk, user, address) {
  const app = await site.open(sdk, address);
  t.after(async () => {
    await app.close();
    assert.deepEqual(app.errors, []);
  });
  await app.call('connect', await token(user));
  return app;
}

async function native(t, user, node) {
  const app = client(node);
  t.after(() => app.disconnect());
  await app.connect(await token(user));
  return app;
}

/** Marks a text as read, once it has arrived. */
async function read(app, kind, target, content) {
  const [, message] = await until(
    () => app.log.find(([, message]) => message?.content?.content === content),
    `${content} arrives`,
  );
  await app.read(kind, target, message.id);
}

describe('Global UIKit', () => {
  const [path, chinesePath] = ['docs', 'docs/zh-CN'].map((folder) => {
    const guide = readFileSync(new URL(`../../../${folder}/migrating.md`, import.meta.url), 'utf8');
    return /navigators: \['https:\/\/im\.example\.com(\/.+?)'\]/.exec(guide)[1];
  });
  const kit = (t, user, node) => browser(t, UIKIT, user, node.url + path);

  it('shows which private messages were read, also in a new browser', async (t) => {
    assert.equal(chinesePath, path);
    const [ann, bo] = await Promise.all([kit(t, 'ann', east), kit(t, 'bo', west)]);
    await ann.reaches(true, 'open', PRIVATE, 'bo');
    await ann.call('say', 'one');
    await bo.reaches(['1'], 'badges');
    await ann.reaches({ one: 'sent' }, 'ticks');
    await bo.reaches(true, 'open', PRIVATE, 'ann');
    await ann.reaches({ one: 'read' }, 'ticks');
    await bo.load();
    await ann.call('say', 'two');
    await ann.reaches({ one: 'read', two: 'sent' }, 'ticks');

    const laptop = await kit(t, 'ann', west);
    await laptop.page.getByText('two').click();
    await laptop.reaches({ one: 'read', two: 'sent' }, 'ticks');
    await read(await native(t, 'bo', east), PRIVATE, 'ann', 'two');
    await Promise.all([ann, laptop].map((app) => app.reaches({ one: 'read', two: 'read' }, 'ticks')));
  });

  it('shows which messages of a group were read, and by whom', async (t) => {
    await createGroup(east, 'club', 'Club', ['cy', 'di', 'ed']);
    const [cy, di, ed] = await Promise.all([kit(t, 'cy', east), kit(t, 'di', west), native(t, 'ed', west)]);
    const club = { conversationType: GROUP, targetId: 'club' };
    await cy.reaches(true, 'open', GROUP, 'club');
    const id = await cy.call('say', 'hello');
    await di.reaches(['1'], 'badges');
    await cy.reaches({ hello: 'sent' }, 'ticks');
    await read(ed, GROUP, 'club', 'hello');
    await cy.reaches({ hello: 'read' }, 'ticks');
    await di.reaches(true, 'open', GROUP, 'club');
    const counts = async () =>
      (await cy.seen()).map(({ groupReadReceipt: { readedCount, totalCount } }) => `${readedCount}/${totalCount}`);
    await until(async () => (await counts()).join() === '1/2,2/2', 'cy learns of both readers');
    const readers = await cy.call('sdk', 'getMessageReadReceiptV4', club, id);
    assert.deepEqual(
      [readers.list.map(({ userId }) => userId), readers.readCount, readers.totalCount],
      [['di', 'ed'], 2, 2],
    );
    assert.equal((await di.try('sdk', 'getMessageReadReceiptV4', club, id)).code, 20605);
    assert.deepEqual(await di.call('sdk', 'batchGetMessageReadReceiptInfoV4', club, [id]), []);

    await di.load();
    await cy.call('say', 'anybody?');
    await cy.load();
    await cy.call('connect', await token('cy'));
    await cy.page.getByText('anybody?').click();
    await cy.reaches({ hello: 'read', 'anybody?': 'sent' }, 'ticks');
    await read(ed, GROUP, 'club', 'anybody?');
    await cy.reaches({ hello: 'read', 'anybody?': 'read' }, 'ticks');
  });

  it('removes an unread count when another device has read the conversation', async (t) => {
    const [fay, phone, gus] = await Promise.all([kit(t, 'fay', east), native(t, 'fay', west), native(t, 'gus', west)]);
    await gus.send(text('ping', 'fay'));
    await fay.reaches(['1'], 'badges');
    await read(phone, PRIVATE, 'gus', 'ping');
    await fay.reaches([], 'badges');
  });
});

describe('IMKit', () => {
  it('shows in a new browser which messages were read before, and sends receipts', async (t) => {
    const [phone, ivy, jo] = await Promise.all([native(t, 'hal', east), native(t, 'ivy', west), native(t, 'jo', west)]);
    await phone.send(text('seen', 'ivy'));
    await phone.send(text('first', 'jo'));
    await phone.send(text('second', 'jo'));
    await read(ivy, PRIVATE, 'hal', 'seen');
    await read(jo, PRIVATE, 'hal', 'first');
    await until(
      () => phone.log.filter(([name, detail]) => name === 'receipt' && detail.what === 'read').length === 2,
      'east has both receipts',
    );

    const hal = await browser(t, IMKIT, 'hal', east.url);
    await hal.reaches({ ivy: 'read', jo: 'unread' }, 'listTicks');
    await hal.page.getByText('second').click();
    await hal.reaches({ first: 'read', second: 'unread' }, 'ticks');
    await read(jo, PRIVATE, 'hal', 'second');
    await hal.reaches({ first: 'read', second: 'read' }, 'ticks');
    await jo.send(text('answer', 'hal'));
    await until(
      () => jo.log.some(([name, detail]) => name === 'receipt' && detail.what === 'read'),
      'jo has a receipt',
    );
  });
});
