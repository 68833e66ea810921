/** The requests of RongCloud's web SDK. `crates/rongcloud/src/schema.rs` has the numbers of their fields. */

import { vendorText } from '../../../../tests/services/support/apps.js';
import { vendorExpansion, vendorRecall } from '../../../../tests/services/support/rights/topics.js';
import { encode } from '../../../../tests/services/support/rong-client.js';
import { LARGE, PAGE, PARTNER, ROOM } from '../fill.js';
import { read, write } from './feature.js';

/** @typedef {import('../scene.js').Scene} Scene */

const LIST = { page: 1 };
const IN_ROOM = { setUp: (/** @type {Scene} */ s) => s.client.call(['joinChrmR', ROOM, {}]) };
const OWN_MESSAGE = { prepare: (/** @type {Scene} */ s) => s.send({ kind: 1, target: PARTNER }) };
const IN_SMALL_GROUP = { setUp: (/** @type {Scene} */ s) => s.send({ kind: 3, target: 'group1' }) };

/** A private chat with one message. */
const NEW_CHAT = {
  async prepare(/** @type {Scene} */ s) {
    const target = s.stranger();
    const { messageUID } = await s.publish('private', { fromUserId: target, toUserId: s.me });
    return { target, id: messageUID };
  },
};

/** The payload that mutes a private chat. @param {string} target */
const muted = (target) => ({ 1: 0, 2: encode({ 1: 1, 2: target, 4: encode({ 1: 1, 2: '1' }) }) });

// prettier-ignore
export const TOPICS = [
  read('pullMsg: the first page', ['pullMsg', '', { 1: 0 }], { once: true, check: (a) => a[1]?.length }),
  read('qryPMsg', ['qryPMsg', PARTNER, { 1: PARTNER, 3: PAGE }], LIST),
  read('qryGMsg', ['qryGMsg', LARGE, { 1: LARGE, 3: PAGE }], LIST),
  read('qryCHMsg', ['qryCHMsg', ROOM, { 1: ROOM, 3: PAGE }], LIST),
  read('qryMsg', (s) => ['qryMsg', '', { 1: LARGE, 2: 3, 3: encode({ 2: s.site.root }) }], { check: (a) => a[1] }),
  read('qryRelationR', ['qryRelationR', '', { 2: PAGE }], { ...LIST, calls: 2 }),
  read('qryRelationFilter', ['qryRelationFilter', '', { 2: PAGE }], { ...LIST, calls: 2 }),
  read('qryRLBatch', ['qryRLBatch', '', { 1: encode({ 1: PARTNER, 2: 1 }) }], { check: (a) => a[1] }),
  read('qryMsgRead', (_, { id }) => ['qryMsgRead', 'group1', { 1: id }], IN_SMALL_GROUP),
  read('pullSeAtts', ['pullSeAtts', '', { 1: 0 }]),
  read('pullUS', ['pullUS', '', {}]),
  read('queryChrmI', ['queryChrmI', ROOM, { 1: PAGE }], IN_ROOM),
  read('pullKV', ['pullKV', ROOM, {}], IN_ROOM),
  read('qnTkn', ['qnTkn', '', {}]),

  write('ppMsgP', (s) => ['ppMsgP', PARTNER, vendorText(s.text())]),
  write('ppMsgP: an expansion', (_, message) => ['ppMsgP', PARTNER, vendorExpansion(message, { a: 'b' })], OWN_MESSAGE),
  write('pgMsgP', (s) => ['pgMsgP', LARGE, vendorText(s.text())]),
  write('chatMsg', (s) => ['chatMsg', ROOM, vendorText(s.text())], IN_ROOM),
  write('recallMsg', (_, message) => ['recallMsg', PARTNER, vendorRecall(message)], OWN_MESSAGE),
  write('delMsg', (_, { target, id }) => ['delMsg', '', { 1: 1, 2: target, 3: encode({ 1: id }) }], NEW_CHAT),
  write('cleanPMsg', (_, { target }) => ['cleanPMsg', '', { 1: target }], NEW_CHAT),
  write('delRelation', (_, { target }) => ['delRelation', target, { 2: 1 }], NEW_CHAT),
  write('setSeAtt', (s) => ['setSeAtt', '', muted(s.stranger())]),
  write('joinChrmR', (s) => ['joinChrmR', `room${s.site.count('room') % PAGE}`, {}], { calls: 4 }),
  write('setKV', (s) => ['setKV', ROOM, { 1: encode({ 1: s.me, 2: s.unique() }) }], IN_ROOM),
];
