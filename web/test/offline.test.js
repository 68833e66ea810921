/** What a device keeps for a start without a network. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store as SdkStore } from '../../sdk/js/storage.js';
import { expiryOf } from '../../sdk/js/token.js';
import { accountOf } from '../element/account.js';
import { Offline } from '../element/device/offline.js';
import { removeUser } from '../element/device/user-data.js';
import { restoreSnapshot, takeSnapshot } from '../model/snapshot.js';
import { Store } from '../model/store.js';
import { refreshOrDropCached } from '../service/cached.js';
import { SNAPSHOT } from '../service/stored.js';
import { local } from '../base/storage.js';

const NODE = 'https://im.example.com';
const jwt = (claims) => `e30.${Buffer.from(JSON.stringify({ aud: 'hongyan', ...claims })).toString('base64url')}.x`;
const account = (iss, sub, exp) => accountOf(NODE, jwt({ iss, sub, exp }), sub);

/** A device with the snapshot and an unsent message of Ann in the app `shop`. */
function device() {
  const [offline, ann, sdk] = [new Offline(NODE), account('shop', 'ann'), new SdkStore(local, NODE)];
  offline.keep(ann);
  const keeping = offline.storageFor(ann, true);
  keeping.login.setItem(SNAPSHOT, '{}');
  sdk.useApp('shop');
  sdk.addDevice('phone');
  sdk.setUnsent('ann', 'phone', [{ key: 'k', frame: { t: 'send' } }]);
  const left = () => ({
    snapshot: keeping.login.getItem(SNAPSHOT) !== null,
    unsent: sdk.unsent('ann', 'phone').length,
  });
  return { offline, ann, keeping, left };
}

test('the store belongs to one user of one app on one node', () => {
  const { offline, keeping, left } = device();
  assert.equal(offline.usableBy('bo'), null);
  assert.equal(new Offline('https://other.example.com').usableBy('ann'), null);

  removeUser(NODE, account('forum', 'ann'));
  assert.deepEqual([left(), offline.usableBy('ann').user], [{ snapshot: true, unsent: 1 }, 'ann']);

  removeUser(NODE, account('shop', 'ann', 1));
  assert.deepEqual([left(), keeping.isValid()], [{ snapshot: false, unsent: 0 }, false]);
});

test('a refusal removes the received messages, and keeps the unsent ones', () => {
  const { offline, ann, keeping, left } = device();
  offline.refuse(account('shop', 'bo').identity);
  assert.deepEqual(left(), { snapshot: true, unsent: 1 });

  offline.refuse(ann.identity);
  assert.deepEqual([left(), keeping.isRefused()], [{ snapshot: false, unsent: 1 }, true]);
});

test("a JWT and a node's token say when they expire", () => {
  const ofNode = (microseconds) => {
    const header = Buffer.alloc(17);
    header[0] = 1;
    header.writeBigUInt64BE(microseconds, 9);
    return Buffer.concat([header, Buffer.from('\x04shopann'), Buffer.alloc(32)]).toString('base64url');
  };
  assert.equal(expiryOf(ofNode(1_800_000_000_000_000n)), 1_800_000_000_000);
  assert.equal(expiryOf(ofNode(0n)), Infinity);
  assert.equal(expiryOf(jwt({ iss: 'shop', sub: 'ann', exp: 60 })), 60_000);
  assert.equal(expiryOf('imported'), Infinity);
});

test('restored messages stay only if the node still has them, in at most 20 conversations', async () => {
  const message = (target, id, time) => ({ kind: 1, target, from: target, id, time, type: 'RC:TxtMsg', content: {} });
  const before = new Store();
  for (let n = 0; n < 21; n++) {
    before.conversation(1, `u${n}`);
    before.addHistory(`1:u${n}`, [message(`u${n}`, 'A', 1), message(`u${n}`, 'B', 100 - n)], false, true);
  }
  const store = new Store();
  restoreSnapshot(store, JSON.parse(JSON.stringify(takeSnapshot(before))));

  async function history(_kind, target) {
    if (target === 'u1') throw new Error('not_member');
    return { messages: [message(target, 'B', 1)] };
  }
  await refreshOrDropCached({ history }, store);
  const ids = (user) => store.thread(`1:${user}`).items.map(({ id }) => id);
  assert.deepEqual(['u0', 'u1', 'u19', 'u20'].map(ids), [['B'], [], ['B'], []]);
});
