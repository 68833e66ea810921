/**
 * RongCloud's own web SDKs, unmodified, with a real node. Each version chats with itself, with the server API and with
 * a native client.
 */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe } from 'node:test';
import { RealNode, environment } from '../support/real-node.js';
import { client, text } from '../support/sdk-client.js';
import { createGroup, publishText } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { it } from './support/it.js';
import { binary } from './support/server.js';
import { NEWEST, OLDER, SDKS, VendorSite } from './support/vendor.js';

const [PRIVATE, GROUP, ROOM, CUSTOMER_SERVICE, SYSTEM] = [1, 3, 4, 5, 6];
const node = new RealNode(binary, { HONGYAN_GROUPS_SAMPLE: 'false' });
let site;

before(async () => {
  [site] = await Promise.all([VendorSite.start(), node.start()]);
});
after(() => Promise.all([site?.stop(), node.remove()]));

async function api(path, fields) {
  const answer = await node.api(path, fields);
  assert.equal(answer.code, 200, `${path}: ${JSON.stringify(answer)}`);
  return answer;
}
const token = async (userId) => (await api('user/getToken', { userId, name: userId })).token;
const publish = (...message) => publishText({ api }, ...message);
const say = (app, kind, target, content, options) => app.call('send', kind, target, 'RC:TxtMsg', { content }, options);
const contents = ({ list }) => list.map(({ content }) => content.content);
const pick = (object, ...keys) => keys.map((key) => object[key]);

/** long/vendor-sdks.test.js runs the older versions. */
const versions = import.meta.url.endsWith('?older') ? OLDER : [NEWEST];

for (const [number, sdk] of versions.filter((one) => SDKS.includes(one)).entries()) {
  describe(`RongCloud's SDK ${sdk.name}`, () => {
    const [ANN, BO, CY, CLUB, HALL] = ['ann', 'bo', 'cy', 'club', 'hall'].map((name) => `${name}${number}`);
    let ann, bo, cy;
    const listed = async (app, target) => (await app.call('conversations')).find(({ targetId }) => targetId === target);
    async function reload(app, user) {
      await app.load();
      await app.call('connect', await token(user));
    }

    before(async () => {
      [ann, bo] = await Promise.all([site.open(sdk, node.url), site.open(sdk, node.url)]);
      cy = client(node);
      await cy.connect(await token(CY));
      await createGroup({ api }, CLUB, 'Club', [ANN, BO, CY]);
    });
    after(async () => {
      await Promise.all([ann.close(), bo.close(), cy.disconnect()]);
      assert.deepEqual([...ann.errors, ...bo.errors], []);
    });

    it('refuses a bad token, and connects with a good one', async () => {
      assert.equal((await ann.try('connect', 'no-token')).code, sdk.major === 2 ? 30002 : 31004);
      await reload(ann, ANN);
      assert.equal(await bo.call('connect', `${await token(BO)}@${node.url}`), BO);
    });

    it('sends private messages of all kinds of classes', async () => {
      const sent = await say(ann, PRIVATE, BO, 'Hi é 鸿 😀', {
        disableNotification: true,
        pushConfig: { pushTitle: 'Ann', pushContent: 'Hi' },
      });
      const got = await bo.receives('Hi é 鸿 😀');
      assert.deepEqual(pick(got, 'kind', 'from', 'target', 'id', 'time', 'messageDirection'), [
        PRIVATE,
        ANN,
        ANN,
        sent.id,
        sent.time,
        2,
      ]);
      assert.equal(got.disableNotification, true);
      // 4.x does not pass this field to the application.
      if (sdk.major !== 4) assert.equal(got.pushConfig.pushContent, 'Hi');
      await ann.call('send', PRIVATE, BO, 'app:Card', { title: 'card' });
      await ann.call('send', PRIVATE, BO, 'app:Signal', { title: 'signal' });
      await ann.call('send', PRIVATE, BO, 'RC:ImgMsg', { content: 'A'.repeat(100_000), imageUri: 'picture' });
      assert.equal((await bo.receives('RC:ImgMsg')).content.content.length, 100_000);
      assert.deepEqual(
        (await bo.seen()).map(({ type }) => type),
        ['RC:TxtMsg', 'app:Card', 'app:Signal', 'RC:ImgMsg'],
      );
      const { list } = await ann.call('history', PRIVATE, BO, 0, 20, 0);
      assert.deepEqual(
        list.map(({ type }) => type),
        ['RC:TxtMsg', 'app:Card', 'RC:ImgMsg'],
      );
      assert.deepEqual(pick(list[0], 'from', 'target', 'messageDirection'), [ANN, BO, 1]);
      assert.deepEqual(await ann.seen(), []);
    });

    it('chats with a native client, with receipts in both directions', async () => {
      const sent = await say(ann, PRIVATE, CY, 'to native');
      await until(() => cy.texts().includes('to native'), 'cy has it');
      await cy.read(PRIVATE, ANN, sent.id);
      assert.equal((await ann.receives('RC:ReadNtf')).content.lastMessageSendTime, sent.time);
      await cy.send(text('from native', ANN));
      await ann.call('receipt', await ann.receives('from native'));
      await until(
        () => cy.log.some(([name, detail]) => name === 'receipt' && detail.what === 'read'),
        'cy has the receipt',
      );
    });

    it('shows typing, one receipt, and system messages', async () => {
      await ann.call('typing', PRIVATE, BO);
      await until(async () => (await bo.seen('typing')).includes(ANN), 'bo sees typing');
      await say(bo, PRIVATE, ANN, 'read me');
      await ann.call('receipt', await ann.receives('read me'));
      await publish('system', 'shop', BO, 'shipped');
      assert.deepEqual(pick(await bo.receives('shipped'), 'kind', 'target'), [SYSTEM, 'shop']);
      assert.equal((await bo.seen()).filter(({ type }) => type === 'RC:ReadNtf').length, 1);
      assert.deepEqual(contents(await bo.call('history', SYSTEM, 'shop', 0, 20, 0)), ['shipped']);
    });

    it('sends to groups, with mentions, directed messages and receipts', async () => {
      await say(ann, GROUP, CLUB, 'only cy', { only: [CY] });
      const content = { content: '@bo', mentionedInfo: { type: 2, userIdList: [BO] } };
      const sent = await ann.call('send', GROUP, CLUB, 'RC:TxtMsg', content, {
        isMentioned: true,
        mentionedType: 2,
        mentionedUserIdList: [BO],
      });
      const got = await bo.receives('@bo');
      assert.deepEqual([got.from, got.target, got.content.mentionedInfo.userIdList], [ANN, CLUB, [BO]]);
      assert.ok(!(await bo.texts()).includes('only cy'));
      await until(
        () =>
          cy.texts().includes('only cy') && cy.log.some(([, message]) => message?.id === sent.id && message.mentioned),
        'cy has both',
      );
      await ann.call('askReceipt', sent);
      await bo.receives('RC:RRReqMsg');
      await bo.call('groupReceipt', got);
      await ann.receives('RC:RRRspMsg');
    });

    it('recalls its own messages', async () => {
      for (const [kind, target] of [
        [PRIVATE, BO],
        [GROUP, CLUB],
      ]) {
        const sent = await say(ann, kind, target, `oops ${kind}`);
        assert.notEqual((await bo.try('recall', await bo.receives(`oops ${kind}`))).code, 0);
        await ann.call('recall', sent);
        const isRecall = ({ type, content }) => type === 'RC:RcCmd' && content.messageUId === sent.id;
        const recall = await until(async () => (await bo.seen()).find(isRecall), 'bo has the recall');
        assert.deepEqual(pick(recall, 'kind', 'from', 'target'), [kind, ANN, kind === GROUP ? CLUB : ANN]);
        assert.ok(isRecall((await ann.call('history', kind, target, 0, 20, 0)).list.at(-1)));
      }
    });

    it('gets offline messages once, and pages through the history', async () => {
      await bo.load();
      const numbers = Array.from({ length: 45 }, (_, n) => `n${n}`);
      for (const content of numbers) await cy.send({ ...text(content, CLUB), kind: GROUP });
      await bo.call('connect', await token(BO));
      await bo.receives('n44');
      assert.deepEqual(await bo.texts(), numbers);
      await reload(bo, BO);
      await publish('private', CY, BO, 'after the reload');
      await bo.receives('after the reload');
      assert.deepEqual(await bo.texts(), ['after the reload']);
      const newest = await bo.call('history', GROUP, CLUB, 0, 20, 0);
      const older = await bo.call('history', GROUP, CLUB, newest.list[0].time, 20, 0);
      assert.deepEqual(
        [contents(older), contents(newest), older.hasMore],
        [numbers.slice(5, 25), numbers.slice(25), true],
      );
      const newer = await bo.call('history', GROUP, CLUB, newest.list[9].time, 20, 1);
      assert.deepEqual([contents(newer), newer.hasMore], [numbers.slice(35), false]);
    });

    it('lists, pins, silences and removes conversations, also on a second device', async () => {
      await until(
        async () => (await listed(bo, CY))?.text === 'after the reload' && (await listed(bo, CLUB))?.text === 'n44',
        'the list is complete',
      );
      const other = client(node);
      await other.connect(await token(BO));
      try {
        await bo.call('pin', GROUP, CLUB, true);
        await bo.call('silence', GROUP, CLUB, true);
        assert.deepEqual(pick(await other.conversation(GROUP, CLUB), 'pinned', 'dnd'), [true, true]);
        await other.setConversation(GROUP, CLUB, { pinned: false });
        await other.setConversation(PRIVATE, CY, { pinned: true });
        await until(async () => (await listed(bo, CY)).isTop && !(await listed(bo, CLUB)).isTop, 'bo has the settings');
        assert.equal((await listed(bo, CLUB)).notificationStatus, 1);
        if (sdk.major === 5 && sdk.minor >= 7) {
          await bo.call('setLevel', GROUP, CLUB, 5);
          await other.setConversation(GROUP, CLUB, { pinned: true });
          await until(async () => (await listed(bo, CLUB)).isTop, 'bo has the pin');
          assert.equal(await bo.call('level', GROUP, CLUB), 5);
        }

        await bo.call('syncRead', await bo.receives('after the reload'));
        await until(
          async () => (await other.conversation(PRIVATE, CY)).unread === 0,
          'the other device has no unread message',
        );
        await other.send(text('from the other device', CY));
        assert.deepEqual(pick(await bo.receives('from the other device'), 'from', 'target', 'messageDirection'), [
          BO,
          CY,
          1,
        ]);
        await bo.call('remove', PRIVATE, ANN);
        assert.equal(await listed(bo, ANN), undefined);
        assert.ok(!(await other.conversations()).conversations.some(({ target }) => target === ANN));
      } finally {
        await other.disconnect();
      }
    });

    it('shares tags with the server API and with a new browser', async () => {
      const tagged = async (tagId) => (await api('tag/conversation/get', { userId: BO, tagId })).data.conversations;
      await bo.call('createTag', 'work', '工作');
      await bo.call('tag', 'work', GROUP, CLUB);
      assert.deepEqual(
        (await api('user/conversation/tag/get', { userId: BO })).data.tags.map(({ tagName }) => tagName),
        ['工作'],
      );
      assert.deepEqual(await tagged('work'), [{ targetId: CLUB, conversationType: GROUP }]);

      await api('user/conversation/tag/set', {
        userId: BO,
        tags: JSON.stringify([{ tagId: 'home', tagName: 'Home' }]),
      });
      await api('tag/conversation/set', {
        userId: BO,
        tagId: 'home',
        conversations: JSON.stringify([{ targetId: CY, conversationType: PRIVATE }]),
      });
      await bo.reaches(['工作', 'Home'], 'tags');
      await bo.reaches(['home'], 'tagsOf', PRIVATE, CY);
      assert.equal((await listed(bo, CY)).isTop, true);

      await reload(ann, BO);
      await ann.reaches(['工作', 'Home'], 'tags');
      await ann.reaches(['work'], 'tagsOf', GROUP, CLUB);
      await ann.call('untag', 'work', GROUP, CLUB);
      await ann.call('deleteTag', 'home');
      await reload(ann, ANN);
      await bo.reaches(['工作'], 'tags');
      await bo.reaches([], 'tagsOf', GROUP, CLUB);
      await bo.reaches([], 'tagsOf', PRIVATE, CY);
      assert.deepEqual(await tagged('work'), []);
    });

    it('expands, deletes and clears messages', async () => {
      const newest = async (app, target) => (await app.call('history', PRIVATE, target, 0, 20, 0)).list.at(-1);
      const first = await say(ann, PRIVATE, BO, 'first');
      const sent = await say(ann, PRIVATE, BO, 'vote', { canIncludeExpansion: true, expansion: { a: '1', b: '2' } });
      await bo.call('expand', await bo.receives('vote'), { c: '3' });
      await until(
        async () =>
          (await ann.seen('expansions')).some(({ updatedExpansion }) => updatedExpansion?.expansion.c === '3'),
        'ann learns of it',
      );
      await ann.call('unexpand', sent, ['a']);
      await until(
        async () =>
          (await bo.seen('expansions')).some(({ deletedExpansion }) => deletedExpansion?.messageUId === sent.id),
        'bo learns of it',
      );
      assert.deepEqual((await newest(bo, ANN)).expansion, { b: '2', c: '3' });
      await ann.call('deleteMessage', sent);
      assert.deepEqual([(await newest(ann, BO)).id, (await newest(bo, ANN)).id], [first.id, sent.id]);
      await bo.call('clearHistory', PRIVATE, ANN, first.time);
      assert.deepEqual(contents(await bo.call('history', PRIVATE, ANN, 0, 20, 0)), ['vote']);
    });

    it('uploads a file', async () => {
      await ann.call('upload', BO, '报告 1.txt', 'the report');
      const { content } = await bo.receives('RC:FileMsg');
      assert.ok(content.fileUrl.startsWith(node.url), content.fileUrl);
      assert.deepEqual([content.name, await (await fetch(content.fileUrl)).text()], ['报告 1.txt', 'the report']);
    });

    it('chats in a room', async () => {
      await ann.call('join', HALL, 10);
      for (const content of ['one', 'two', 'three']) await say(ann, ROOM, HALL, content);
      await bo.call('join', HALL, 2);
      await bo.receives('three');
      await cy.joinRoom(HALL);
      await cy.send({ ...text('four', HALL), kind: ROOM });
      await Promise.all([ann.receives('four'), bo.receives('four')]);
      const inRoom = async (app) =>
        (await app.seen()).filter(({ kind }) => kind === ROOM).map(({ content }) => content.content);
      assert.deepEqual([await inRoom(ann), await inRoom(bo)], [['four'], ['two', 'three', 'four']]);
      assert.deepEqual(await ann.call('members', HALL), [ANN, BO, CY]);
      assert.deepEqual(contents(await bo.call('roomHistory', HALL)), ['one', 'two', 'three', 'four']);
    });

    it('shares attributes in a room', async () => {
      const has = (app, entries) =>
        until(
          async () => JSON.stringify(await app.call('entries', HALL)) === JSON.stringify(entries),
          `the attributes are ${JSON.stringify(entries)}`,
        );
      await ann.call('setEntry', HALL, {
        key: 'host',
        value: 'ann',
        isSendNotification: true,
        notificationExtra: 'new',
      });
      await has(bo, { host: 'ann' });
      await bo.receives('RC:chrmKVNotiMsg');
      assert.equal((await bo.try('setEntry', HALL, { key: 'host', value: 'bo' })).code, 23424);
      await bo.call('setEntry', HALL, { key: 'host', value: 'bo' }, true);
      await has(ann, { host: 'bo' });
      await cy.setRoomAttribute(HALL, 'song', 'a');
      await bo.call('removeEntry', HALL, 'host');
      await has(ann, { song: 'a' });
      if (sdk.major === 2 || sdk.version < '4.6') return;
      assert.equal(
        (
          await ann.try('setEntries', HALL, [
            { key: 'seat', value: '1' },
            { key: 'song', value: 'b' },
          ])
        ).code,
        23428,
      );
      await has(bo, { song: 'a', seat: '1' });
    });

    it("reports refusals with the vendor's codes", async () => {
      const code = async (kind, target) => (await ann.try('send', kind, target, 'RC:TxtMsg', { content: 'no' })).code;
      await api('sensitiveword/add', { word: 'forbidden' });
      await until(
        async () => (await ann.try('send', PRIVATE, CY, 'RC:TxtMsg', { content: 'forbidden' })).code === 21501,
        'the word is refused',
      );
      await api('user/blacklist/add', { userId: BO, blackUserId: ANN });
      await api('group/user/gag/add', { userId: ANN, groupId: CLUB, minute: '5' });
      await api('chatroom/user/gag/add', { userId: ANN, chatroomId: HALL, minute: '5' });
      assert.deepEqual(
        [await code(PRIVATE, BO), await code(GROUP, CLUB), await code(GROUP, 'other'), await code(ROOM, HALL)],
        [405, 22408, 22406, 23408],
      );
      await ann.call('quit', HALL);
      assert.equal(await code(ROOM, HALL), 23406);
      const unsupported =
        sdk.major === 5 && sdk.minor >= 28
          ? ['sdk', 'setTranslationLanguage', 'en']
          : ['history', CUSTOMER_SERVICE, 'desk', 0, 20, 0];
      assert.equal((await ann.try(...unsupported)).code, 20606);
      // 2.9.2 throws instead of reporting a refused join.
      if (sdk.version < '4.6') return;
      await api('chatroom/user/block/add', { userId: ANN, chatroomId: HALL, minute: '5' });
      assert.equal((await ann.try('join', HALL, 1)).code, 23409);
    });

    it('ends with a ban', async () => {
      const banned = await token(ANN);
      await api('user/block', { userId: ANN, minute: '5' });
      await until(
        async () => (await ann.seen('states')).includes(sdk.major === 5 && sdk.minor >= 7 ? 31011 : 9),
        'ann learns of the ban',
      );
      await ann.load();
      assert.equal((await ann.try('connect', banned)).code, sdk.major === 2 ? 30002 : 31009);
    });
  });
}

describe('under the policy for public apps', () => {
  const strict = new RealNode(binary, { HONGYAN_APPS: undefined, HONGYAN_GROUPS_SAMPLE: 'false' });
  const call = async (path, fields) => assert.equal((await strict.api(path, fields)).code, 200, path);

  before(async () => {
    const [key, secret] = environment.HONGYAN_APPS.split(':');
    const config = join(strict.directory, 'hongyan.toml');
    writeFileSync(config, `[[apps]]\nkey = "${key}"\nsecret = "${secret}"\npolicy = "public"\n`);
    strict.environment.HONGYAN_CONFIG = config;
    await strict.start();
    await call('chatroom/create', { 'chatroom[show]': 'Show' });
  });
  after(() => strict.remove());

  for (const [number, sdk] of versions.entries()) {
    it(`RongCloud's SDK ${sdk.name} chats with a stranger, in a group and in a room, with read receipts`, async () => {
      const [ANN, BO, CLUB] = ['ann', 'bo', 'club'].map((name) => `${name}${number}`);
      const [ann, bo] = await Promise.all([site.open(sdk, strict.url), site.open(sdk, strict.url)]);
      await ann.call('connect', (await strict.api('user/getToken', { userId: ANN, name: 'Ann' })).token);
      await bo.call('connect', (await strict.api('user/getToken', { userId: BO, name: 'Bo' })).token);

      await say(ann, PRIVATE, BO, 'Is it for sale?');
      await bo.call('receipt', await bo.receives('Is it for sale?'));
      await ann.receives('RC:ReadNtf');

      await call('group/create', [['groupId', CLUB], ['groupName', 'Club'], ...[ANN, BO].map((id) => ['userId', id])]);
      await ann.call('askReceipt', await say(ann, GROUP, CLUB, 'Hi all'));
      await bo.receives('RC:RRReqMsg');
      await bo.call('groupReceipt', await bo.receives('Hi all'));
      await ann.receives('RC:RRRspMsg');
      const whisper = await ann.try('send', GROUP, CLUB, 'RC:TxtMsg', { content: 'psst' }, { only: [BO] });
      assert.equal(whisper.code, 20605, 'the policy applies');

      await Promise.all([ann.call('join', 'show', 10), bo.call('join', 'show', 10)]);
      await say(ann, ROOM, 'show', `Bravo ${number}`);
      await bo.receives(`Bravo ${number}`);

      await Promise.all([ann.close(), bo.close()]);
      assert.deepEqual([...ann.errors, ...bo.errors], []);
    });
  }
});
