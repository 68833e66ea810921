/**
 * Odd messages of one user do not make RongCloud's SDKs lose those of others (crates/rongcloud/src/harmful.rs).
 *
 * SEED selects other random messages.
 */

import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { RealNode } from '../../support/real-node.js';
import { client, text } from '../../support/sdk-client.js';
import { createGroup } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { it } from '../support/it.js';
import { binary } from '../support/server.js';
import { SDKS, VendorSite } from '../support/vendor.js';

const [PRIVATE, GROUP, ROOM] = [1, 3, 4];
const SEED = Number(process.env.SEED ?? 1);
const RANDOM_MESSAGES = 30;

const node = new RealNode(binary, {
  HONGYAN_GROUPS_SAMPLE: 'false',
  HONGYAN_LIMITS_SENDS_PER_SECOND: '0',
  HONGYAN_GROUPS_ROOM_RATE: '1000',
});
let site, ann, cy;

const token = async (userId) => (await node.api('user/getToken', { userId, name: userId })).token;

before(async () => {
  [site] = await Promise.all([VendorSite.start(), node.start()]);
  [ann, cy] = [client(node), client(node)];
  await ann.connect(await token('ann'));
  await cy.connect(await token('cy'));
});
after(async () => {
  await Promise.all([ann?.disconnect(), cy?.disconnect()]);
  await Promise.all([site?.stop(), node.remove()]);
});

/** Classes and contents that break at least one SDK of `user`. */
const harmful = (user) => [
  ['__proto__', {}],
  ['__defineGetter__', {}],
  ['RC:TxtMsg', { mentionedInfo: { type: 2, userIdList: 5 } }],
  // The SDKs get such a string as an object.
  ['app:Card', '{"\\ud83d":1e999,"mention\\u0065dInfo":{"type":2,"userIdList":{}}}'],
  ['RC:RRReqMsg', { messageUId: { toString: 0 } }],
  ['RC:RRRspMsg', { receiptMessageDic: { [user]: 5 } }],
  ['RC:RRRspMsg', { receiptMessageDic: { [user]: ['__proto__'] } }],
];

/** Classes and contents whose fields are those that the SDKs read, with values of all types. */
function random(user, seed) {
  let state = seed;
  const pick = (list) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return list[(state >>> 16) % list.length];
  };
  const leaf = () => pick([0, 2, true, null, '', user, '__proto__', [], [user], [null], { toString: 0 }]);
  const object = (keys, value) =>
    Object.fromEntries(keys.filter(() => pick([true, false])).map((key) => [key, value()]));
  const field = () => pick([leaf(), object(['type', 'userIdList', 'portrait', user], leaf)]);
  const classes = [
    'RC:TxtMsg',
    'RC:ReferenceMsg',
    'RC:TypSts',
    'RC:ReadNtf',
    'RC:SRSMsg',
    'RC:RRReqMsg',
    'RC:RRRspMsg',
    'app:Card',
    'valueOf',
  ];
  const keys = [
    'mentionedInfo',
    'user',
    'messageUId',
    'receiptMessageDic',
    'lastMessageSendTime',
    'typingContentType',
    'referMsg',
    '__proto__',
  ];
  return Array.from({ length: RANDOM_MESSAGES }, () => [pick(classes), object(keys, field)]);
}

for (const [number, sdk] of SDKS.filter(({ polling }) => !polling).entries()) {
  it(`RongCloud's SDK ${sdk.name} gets the messages that follow odd ones (seed ${SEED})`, async () => {
    const [BO, CLUB, HALL] = ['bo', 'club', 'hall'].map((name) => `${name}${number}`);
    const targets = [
      [PRIVATE, BO],
      [GROUP, CLUB],
      [ROOM, HALL],
    ];
    const mentionedInfo = { type: 2, userIdList: [BO] };
    await createGroup(node, CLUB, 'Club', ['ann', 'cy', BO]);
    await Promise.all([ann.joinRoom(HALL), cy.joinRoom(HALL)]);
    const bo = await site.open(sdk, node.url);
    const call = (name, ...values) => until(bo.call(name, ...values), name);

    async function connect() {
      await call('connect', await token(BO));
      await call('join', HALL, 50);
    }
    async function send(round, seed) {
      const odd = [...harmful(BO), ...random(BO, seed)];
      for (const [kind, target] of targets) {
        await Promise.all(
          odd.map(([type, content]) =>
            ann.send({ kind, target, type, content, mentioned: true, stored: true, counted: true, status: false }),
          ),
        );
        const flag = `${round} flag ${kind}`;
        await ann.send(text(flag, target, { kind, mentioned: true }));
        // The ids of a burst run ahead of the clock. Only a client that has received it is sure to choose a later id.
        const isFlag = ([name, m]) => name === 'message' && m.target === target && m.content.content === flag;
        if (kind === GROUP) await until(() => cy.log.some(isFlag), 'cy has the odd messages');
        await cy.send(
          text('', target, { kind, mentioned: true, content: { content: `${round} ${kind}`, mentionedInfo } }),
        );
      }
    }
    async function expect(round) {
      for (const [kind] of targets) {
        const { content, isMentioned } = await bo.receives(`${round} ${kind}`);
        assert.deepEqual(content.mentionedInfo, mentionedInfo);
        // 2.x does not pass this field to the application.
        if (sdk.major !== 2) assert.equal(isMentioned, true);
        await bo.receives(`${round} flag ${kind}`);
      }
    }

    try {
      await connect();
      await send('live', SEED);
      await expect('live');

      await bo.load();
      await send('missed', SEED + 1);
      await connect();
      await expect('missed');
      assert.ok(
        (await bo.seen()).some(({ content }) => content.name === 'hongyan:withheld' && content.data === '__proto__'),
      );

      const { list } = await call('history', GROUP, CLUB, 0, 20, 0);
      assert.ok(list.some(({ content }) => content.content === `missed ${GROUP}`));
      assert.ok((await call('conversations')).some(({ targetId }) => targetId === 'cy'));
      assert.deepEqual(await bo.page.evaluate(() => Object.keys(Object.prototype)), []);
      assert.deepEqual(bo.errors, []);
    } finally {
      await bo.close();
    }
  });
}
