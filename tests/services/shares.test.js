/** In every app, one user cannot take all of what users share, or walk around a rule. */

import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { settled } from '../support/admin.js';
import { KEY } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { createClub, numbered, start } from './support/contacts.js';
import { succeeds } from './support/features.js';
import { MIB, onDisk, request } from './support/files.js';
import { absent } from './support/push.js';
import { messages, newId, say, texts, to } from './support/wire.js';

const CLUB = to('club', 3);
const ROOM = to('show', 4);
/** The default, which the other tests turn off. */
const WITH_RATES = { 'limits.sends_per_second': 100 };

const createGroup = (backend, users) =>
  backend.call('group/create', { groupId: 'club', groupName: 'Club', userId: users.split(' ') });

/** The outcomes of requests that are made one after the other. */
async function outcomes(person, t, list) {
  const all = [];
  for (const fields of list) all.push(await person.outcome(t, fields));
  return all;
}

const repeated = (...runs) => runs.flatMap(([count, value]) => Array(count).fill(value));

describe('what users share', { concurrency: 3 }, () => {
  test("a flood in a chatroom does not discard the other viewers' messages", async (t) => {
    const { connect } = await start(t);
    const [eve, ...others] = await connect(`eve ${numbered('viewer', 5).join(' ')}`);
    for (const person of [eve, ...others]) await person.ok('room_join', ROOM);

    for (const person of others) {
      const isDropped = async () => (await eve.ok('send', say(ROOM, '666'))).dropped;
      await until(async () => (await Promise.all(Array.from({ length: 40 }, isDropped))).includes(true));
      assert.equal((await person.ok('send', say(ROOM, 'A question'))).dropped, undefined);
    }
  });

  test('one member cannot use up the reactions or the expansion of a message', async (t) => {
    const { connect, backend } = await start(t);
    const [ann, bo, eve] = await connect('ann bo eve');
    await createGroup(backend, 'ann bo eve');
    const message = { ...CLUB, id: (await ann.say('club', 'Friday', { expandable: true })).id };

    const reactions = numbered('buy watches ', 12).map((emoji) => ({ ...message, emoji, on: true }));
    assert.deepEqual(await outcomes(eve, 'react', reactions), repeated([10, 'ok'], [2, 'full']));
    await bo.ok('react', { ...message, emoji: '👍', on: true });

    const batches = numbered('batch', 16).map((batch) => ({
      ...message,
      expansion: Object.fromEntries(numbered(batch, 20).map((key) => [key, 'x'])),
    }));
    assert.deepEqual(await outcomes(eve, 'expand', batches), repeated([15, 'ok'], [1, 'full']));
    await bo.ok('expand', { ...message, expansion: { vote: 'yes' } });
    await backend.call('message/expansion/set', {
      msgUID: message.id,
      userId: 'ann',
      conversationType: 3,
      targetId: 'club',
      extraKeyVal: JSON.stringify({ state: 'paid' }),
    });
  });

  test('one viewer cannot use up the attributes of a chatroom', async (t) => {
    const { connect, backend } = await start(t);
    const [bo, eve] = await connect('bo eve');
    for (const person of [bo, eve]) await person.ok('room_join', ROOM);

    const attributes = numbered('key', 101).map((key) => ({ ...ROOM, key, value: 'x' }));
    assert.deepEqual(await outcomes(eve, 'room_set', attributes), repeated([100, 'ok'], [1, 'full']));
    await bo.ok('room_set', { ...ROOM, key: 'seat', value: 'bo' });
    await backend.call('chatroom/entry/set', { chatroomId: 'show', userId: 'host', key: 'offer', value: '9.99' });
  });

  test('an upload takes space only for its bytes, and ends when its user is removed', async (t) => {
    const { node } = await start(t);
    const token = await node.token('eve');
    const begun = await request(node, token, 'POST', '/v1/uploads', { name: 'a.jpg', size: 64 * MIB });
    assert.equal(begun.status, 200);

    const [file] = onDisk(node);
    assert.ok(statSync(file).blocks * 512 < MIB, 'the announced size is not allocated');
    await succeeds(node, 'user', 'remove', '--user', 'eve', '--app', KEY);
    await until(() => onDisk(node).length === 0, 'the upload has ended');
  });

  test("an upload without bytes does not use up the app's quota", async (t) => {
    const { node } = await start(t, { settings: { 'files.app_quota': 2 } });
    const [eve, ann] = [await node.token('eve'), await node.token('ann')];
    const begin = (token, size) => request(node, token, 'POST', '/v1/uploads', { name: 'a.jpg', size });
    const finish = async (token, { id, parts }) => {
      for (const { url, size } of parts) await fetch(node.url + url, { method: 'PUT', body: Buffer.alloc(size) });
      return (await request(node, token, 'POST', `/v1/uploads/${id}/finish`)).code ?? 'ok';
    };

    const announced = await begin(eve, 2 * MIB);
    assert.equal((await begin(eve, 1)).code, 'quota_exceeded');
    assert.equal(await finish(ann, await begin(ann, MIB)), 'ok');
    assert.equal(await finish(eve, announced), 'quota_exceeded');
  });

  test("an upload of up to half of the app's free quota keeps its share", async (t) => {
    const { node } = await start(t, { settings: { 'files.app_quota': 6 } });
    const begin = async (user, mib) =>
      (await request(node, await node.token(user), 'POST', '/v1/uploads', { name: 'a.jpg', size: mib * MIB })).status;

    assert.deepEqual([await begin('ann', 3), await begin('eve', 4), await begin('eve', 3)], [200, 413, 200]);
  });

  test("the blocks of RongCloud's script do not use up the app's quota", async (t) => {
    const { node } = await start(t, { settings: { 'files.app_quota': 2 } });
    const { token } = await request(node, await node.token('eve'), 'POST', '/v1/uploads/token');
    const block = { method: 'POST', headers: { authorization: `UpToken ${token}` }, body: Buffer.alloc(2 * MIB) };
    assert.equal((await fetch(`${node.url}/mkblk/${2 * MIB}`, block)).status, 200);

    const begin = async (size) =>
      (await request(node, await node.token('ann'), 'POST', '/v1/uploads', { name: 'a.jpg', size })).status;
    assert.deepEqual([await begin(MIB), await begin(1)], [200, 413]);
  });

  test('an upload without bytes does not make an earlier one fail', async (t) => {
    const { node } = await start(t, { settings: { 'files.app_quota': 4 } });
    const [ann, eve] = [await node.token('ann'), await node.token('eve')];
    const begin = (token, mib) => request(node, token, 'POST', '/v1/uploads', { name: 'a.jpg', size: mib * MIB });

    const { id, parts } = await begin(ann, 3);
    assert.equal((await begin(eve, 2)).status, 200);
    for (const { url, size } of parts) await fetch(node.url + url, { method: 'PUT', body: Buffer.alloc(size) });
    assert.equal((await request(node, ann, 'POST', `/v1/uploads/${id}/finish`)).status, 200);
  });

  test("an upload whose end fails does not use up the app's quota", async (t) => {
    const { node } = await start(t, { settings: { 'files.app_quota': 2 } });
    const [ann, eve] = [await node.token('ann'), await node.token('eve')];
    const begin = (token, mib) => request(node, token, 'POST', '/v1/uploads', { name: 'a.jpg', size: mib * MIB });

    const { id, parts } = await begin(eve, 2);
    for (const { url, size } of parts) await fetch(node.url + url, { method: 'PUT', body: Buffer.alloc(size) });
    const bytes = onDisk(node).find((path) => statSync(path).size >= MIB);
    writeFileSync(bytes, 'damage', { flag: 'r+' });
    assert.equal((await request(node, eve, 'POST', `/v1/uploads/${id}/finish`)).code, 'incomplete');

    assert.equal((await begin(ann, 1)).status, 200);
  });

  test('an upload without bytes does not make a file fail whose blocks have arrived', async (t) => {
    const { node } = await start(t, { settings: { 'files.app_quota': 4 } });
    const { token } = await request(node, await node.token('ann'), 'POST', '/v1/uploads/token');
    const post = (path, body) =>
      fetch(node.url + path, { method: 'POST', headers: { authorization: `UpToken ${token}` }, body });

    const { ctx } = await (await post(`/mkblk/${3 * MIB}`, Buffer.alloc(3 * MIB))).json();
    const announced = { name: 'a.jpg', size: 2 * MIB };
    assert.equal((await request(node, await node.token('eve'), 'POST', '/v1/uploads', announced)).status, 200);

    assert.equal((await post(`/mkfile/${3 * MIB}`, ctx)).status, 200);
  });

  for (const { quota, sizes, outcomes } of [
    { quota: 6, sizes: [5, 2, 1], outcomes: ['200 413 200', '413 200 200'] },
    { quota: 5, sizes: [3, 3, 3], outcomes: ['200 413 413'] },
  ]) {
    test(`uploads of ${sizes.join(', ')} MiB that are finished together do not exceed the app's quota`, async (t) => {
      const { node } = await start(t, { settings: { 'files.app_quota': quota } });
      const finishes = [];
      for (const [index, mib] of sizes.entries()) {
        const token = await node.token(`user${index}`);
        const begun = await request(node, token, 'POST', '/v1/uploads', { name: 'a.jpg', size: mib * MIB });
        for (const { url, size } of begun.parts ?? [])
          await fetch(node.url + url, { method: 'PUT', body: Buffer.alloc(size) });
        finishes.push(() => (begun.code ? begun : request(node, token, 'POST', `/v1/uploads/${begun.id}/finish`)));
      }
      const answers = await Promise.all(finishes.map((finish) => finish()));
      const statuses = answers.map(({ status }) => status).join(' ');
      assert.ok(outcomes.includes(statuses), `the upload that is finished first is kept: ${statuses}`);
    });
  }

  test("one user's messages do not occupy the receiver of `before_send`", async (t) => {
    const { connect, receiver } = await start(t, { hooks: ['before_send'] });
    const [bo, eve, again] = await connect('bo eve eve');
    const held = [];
    const passes = { pass: 1 };
    receiver.answer = ({ text }) => (text === 'flood' ? new Promise((resolve) => held.push(resolve)) : passes);

    const flood = [eve, again].flatMap((one) => numbered('', 20).map(() => one.ok('send', say(to('eve'), 'flood'))));
    await until(() => held.length >= 8);
    await bo.ok('send', say(to('eve'), 'hello'));
    assert.equal(held.length, 8);

    receiver.answer = () => passes;
    for (const resolve of held) resolve(passes);
    await Promise.all(flood);
  });

  test('a long text is no typing indicator, so `before_send` gets it', async (t) => {
    const { connect, receiver } = await start(t, { hooks: ['before_send'] });
    const [eve] = await connect('eve bo');
    receiver.answer = () => ({ pass: 0 });
    const typing = { type: 'RC:TypSts', content: { typingContentType: 'RC:TxtMsg' } };
    const text = 'buy '.repeat(50);
    const frames = [{}, { content: { text } }, { push: { text } }].map((more) =>
      say(to('bo'), '', { ...typing, ...more }),
    );
    assert.deepEqual(await outcomes(eve, 'send', frames), ['ok', 'not_allowed', 'not_allowed']);
  });

  test("a large status message to a group counts more towards its sender's rate", async (t) => {
    const { connect, backend } = await start(t, { settings: { 'limits.bytes_per_second': 1_000 } });
    const [ann, bo, cy] = await connect('ann bo cy');
    await createGroup(backend, 'ann bo cy');
    const text = 'x'.repeat(4_000);
    const status = (where, more) => say(where, '', { status: true, ...more });

    const attempts = [
      outcomes(ann, 'send', [status(to('bo'), { content: { text } }), status(CLUB)]),
      outcomes(bo, 'send', [status(CLUB, { content: { text } }), status(CLUB)]),
      outcomes(cy, 'send', [status(CLUB, { push: { text } }), status(CLUB)]),
    ];
    assert.deepEqual((await Promise.all(attempts)).map(String), ['ok,ok', 'ok,rate_limited', 'ok,rate_limited']);
  });

  test('a member who floods the webhook of a group has to wait, and the others do not', async (t) => {
    const { connect, backend, receiver } = await start(t, { hooks: ['messages'], settings: WITH_RATES });
    const [bo, eve] = await connect('bo eve');
    await createGroup(backend, 'bo eve');
    let openGate;
    const gate = new Promise((resolve) => (openGate = resolve));
    receiver.answer = () => gate;

    const flood = Array.from({ length: 190 }, () => eve.outcome('send', say(CLUB, 'unseen', { to: ['eve'] })));
    await flood[25];
    await bo.say('club', 'help');

    openGate();
    await until(() => receiver.texts().includes('help'));
    assert.ok(receiver.texts().indexOf('help') < 150, "Bo's event has passed the rest of the flood");
  });

  test('a webhook makes at most `concurrency` requests at a time, and fewer after an overload', async (t) => {
    const { node, backend, receiver } = await start(t, { hooks: ['messages'], webhooks: { concurrency: 16 } });
    const held = [];
    receiver.answer = () => new Promise((resolve) => held.push(resolve));
    const sale = { fromUserId: 'shop', objectName: 'RC:TxtMsg', content: { content: 'Sale' } };
    await backend.call('message/system/publish', { ...sale, toUserId: numbered('user', 80) });

    /** Answers `count` requests, one whenever `running` have arrived. Returns the most that have run at a time. */
    async function answer(count, running) {
      let most = 0;
      for (let n = 0; n < count; n++) {
        await until(() => held.length >= running);
        most = Math.max(most, held.length);
        held.shift()(200);
      }
      await until(() => held.length >= running);
      return most;
    }
    assert.equal(await answer(10, 16), 16);

    // A proxy has waited too long.
    held.shift()(504);
    await until(async () => (await node.metric('hongyan_webhook_failures_total{webhook="messages"}')) === 1);
    for (const resolve of held.splice(0)) resolve(200);
    assert.ok((await answer(5, 8)) <= 10);

    receiver.answer = () => {};
    for (const resolve of held) resolve();
    await until(() => receiver.accepted.length === 80);
  });
});

describe('no way around a rule', { concurrency: 3 }, () => {
  test('a blocked user causes no notification in a group or discussion', async (t) => {
    const { node, service, connect, backend } = await start(t);
    const subscription = await absent(node, service, 'bo');
    const [ann, eve] = await connect('ann eve');
    await createGroup(backend, 'ann bo eve');
    const { target } = await eve.ok('group_create', { name: 'Us', users: ['ann', 'bo'] });
    await backend.call('user/blacklist/add', { userId: 'bo', blackUserId: 'eve' });

    await eve.say('club', 'directed', { to: ['ann', 'bo'] });
    await eve.say('club', 'for all');
    await eve.ok('send', say(to(target, 2), 'in a discussion'));
    await ann.ok('send', say(to('bo'), 'hello'));
    assert.equal((await subscription.next()).body, 'hello');
    await settled(node);
    assert.equal(subscription.requests.length, 0);
  });

  test('the calls for a group take the id of a discussion', async (t) => {
    const { connect, backend } = await start(t);
    const [ann, eve] = await connect('ann eve');
    await createGroup(backend, 'ann eve');
    const { target } = await ann.ok('group_create', { name: 'Us', users: ['eve'] });
    const { id } = await eve.ok('send', say(to(target, 2), 'an insult'));

    const warning = { fromUserId: 'shop', objectName: 'RC:TxtMsg', content: { content: 'a warning' } };
    await backend.call('message/group/publish', { ...warning, toGroupId: target });
    const message = { fromUserId: 'eve', targetId: target, conversationType: 3, messageUID: id, sentTime: Date.now() };
    await backend.call('message/recall', message);
    assert.deepEqual((await texts(ann.device, to(target, 2))).slice(-2), [undefined, 'a warning']);

    await backend.refused('message/group/publish', { ...warning, toGroupId: [target, 'club'] }, /both groups and/);
  });

  test("the history keeps the marks of a moderator's recall", async (t) => {
    const { connect, backend } = await start(t);
    const [ann, bo] = await connect('ann bo');
    await createGroup(backend, 'ann bo');
    for (const marks of [{}, { isAdmin: 1 }, { isDelete: 1 }]) {
      const { id } = await bo.say('club', 'text');
      const message = { fromUserId: 'bo', targetId: 'club', conversationType: 3, messageUID: id, sentTime: Date.now() };
      await backend.call('message/recall', { ...message, ...marks });
    }

    const history = await messages(ann.device, CLUB);
    assert.deepEqual(
      history.map((message) => ['recalled', 'admin', 'delete'].filter((mark) => message[mark])),
      [['recalled'], ['recalled', 'admin'], ['recalled', 'delete']],
    );
    assert.equal((await ann.ok('conversations')).conversations[0].last.id, history[1].id);
  });

  test('the webhook and the export have the texts that a user has chosen for a notification', async (t) => {
    const { node, connect, receiver } = await start(t, { hooks: ['messages'] });
    const [eve] = await connect('eve bo');
    const push = { title: 'Shop security', text: 'Your account is locked' };
    await eve.ok('send', say(to('bo'), 'hi', { stored: false, push }));

    await until(() => receiver.accepted.length === 1);
    const [{ pushTitle, pushContent }] = receiver.events('messages');
    assert.deepEqual([pushTitle, pushContent], [push.title, push.text]);
    assert.match(await succeeds(node, 'user', 'export', '--user', 'eve', '--app', KEY), /Your account is locked/);
  });

  test('a user who is muted in all groups cannot accept an invitation', async (t) => {
    const { connect, backend } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy');
    const target = await createClub(ann, cy, [], { consent: true });
    await ann.ok('hosted_invite', { id: newId(), target, users: ['bo'] });
    const [{ id }] = await bo.requests();

    await backend.call('group/user/gag/add', { userId: 'bo', minute: 5 });
    await bo.refused('request_answer', { request: id, accept: true }, 'muted');
    await backend.call('group/user/gag/rollback', { userId: 'bo' });
    await bo.ok('request_answer', { request: id, accept: true });
  });

  test('a setting that has no effect causes a warning', async (t) => {
    const { node } = await start(t, { contacts: null });
    const warning = /directory has no effect without contacts.enabled/;
    assert.match(await succeeds(node, 'app', 'set', KEY, 'contacts.directory=true'), warning);
    assert.match(await succeeds(node, 'app', 'show', KEY), warning);
    assert.doesNotMatch(await succeeds(node, 'app', 'set', KEY, 'contacts.enabled=true'), warning);
  });
});
