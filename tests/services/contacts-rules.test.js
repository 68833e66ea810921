/**
 * The rules that protect users from requests, texts and messages, and how hosted groups work with push and the vendor's
 * clients.
 */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { until } from '../support/wait.js';
import { becomes, createClub, ids, setApp, start } from './support/contacts.js';
import { vendorClient } from './support/features.js';
import { absent, expectOutcome } from './support/push.js';
import { newId, received, say, texts, to } from './support/wire.js';

describe('friends_only', { concurrency: 3 }, () => {
  test('refuses every private message and invitation of a client to a stranger', async (t) => {
    const { node, api, backend, connect } = await start(t, { contacts: { friends_only: true } });
    const [ann, bo] = await connect('ann bo');
    assert.equal(ann.frames[0].contacts.friends_only, true);
    const vendor = await vendorClient(node, await backend.token('ann'));
    t.after(() => vendor.close());
    const discussion = to((await ann.ok('group_create', { name: 'Trip', users: [] })).target, 2);
    const target = await ann.create('Club');
    await api.befriend('ann', 'bo');
    const { id } = await ann.ok('send', say(to('bo'), 'hello'));
    const requests = (text) => [
      ['send', say(to('bo'), text)],
      ['send', say(to('bo'), text, { type: 'RC:TypSts' })],
      ['piece', { ...say(to('bo'), ''), seq: 1, text }],
      ['edit', { id, content: { content: text }, ...to('bo') }],
      ['react', { id, emoji: text, ...to('bo') }],
      ['expand', { id, expansion: { key: text }, ...to('bo') }],
      ['group_create', { name: text, users: ['bo'] }],
      ['group_add', { users: ['bo'], ...discussion }],
      ['hosted_create', { id: newId(), name: text, users: ['bo'] }],
      ['hosted_invite', { target, users: ['bo'] }],
    ];

    await bo.ok('friend_remove', { users: ['ann'] });
    for (const [type, fields] of requests('unwanted')) await ann.refused(type, fields, 'not_friends');
    await bo.refused('send', say(to('ann'), 'reply'), 'not_friends');
    assert.equal(await vendor.say('bo', 'unwanted'), 405);
    await backend.send('ann', 'bo', 'from the back end');
    await ann.ok('send', say(to('ann'), 'a note to myself'));
    assert.deepEqual(
      [await texts(bo.device, to('ann')), (await bo.ok('groups')).groups],
      [['hello', 'from the back end'], []],
    );
    assert.doesNotMatch(await received(bo.device), /unwanted/);

    await ann.ok('friend_add', { user: 'bo' });
    await ann.refused('send', say(to('bo'), 'not yet'), 'not_friends');
    await bo.answer(true);
    for (const [type, fields] of requests('wanted')) await ann.ok(type, fields);
    assert.equal(await vendor.say('bo', 'wanted'), 0);

    await api.call('friend/clean', { userId: 'bo' });
    await ann.refused('send', say(to('bo'), 'again'), 'not_friends');
    for (const where of [discussion, to(target, 3)]) await ann.ok('send', say(where, 'members need not be friends'));
  });

  test('applies to open sessions when it is switched on, and needs contacts', async (t) => {
    const { node, api, connect } = await start(t);
    const [ann] = await connect('ann friend stranger');
    await api.befriend('ann', 'friend');
    const outcomes = () =>
      Promise.all(['friend', 'stranger'].map((user) => ann.outcome('send', say(to(user), 'hello'))));
    assert.deepEqual(await outcomes(), ['ok', 'ok']);
    await setApp(node, 'test', 'contacts.friends_only=true');
    await becomes(outcomes, ['ok', 'not_friends']);
    const { text: refusal } = await node.command('app', 'set', 'test', 'contacts.enabled=off');
    assert.match(refusal, /^hongyan: contacts.friends_only has no effect without/m);
    await setApp(node, 'test', 'contacts.enabled=off', 'contacts.friends_only=false');
    await becomes(outcomes, ['ok', 'ok']);
  });
});

/** Ann owns a group with Bo. `requests` returns each request that shows a text to others, by the class of that text. */
async function scene(t, options) {
  const all = await start(t, options);
  const [ann, bo] = await all.connect('ann bo');
  const target = await ann.create('Club', ['bo']);
  const requests = async (text) => {
    const [user, groupId] = [newId(), newId()];
    await all.backend.token(user);
    await all.api.call('entrust/group/create', { groupId, name: 'Other', owner: 'bo' });
    const setting = (type, fields, sets) => sets.map((set) => [type, { ...fields, set }]);
    return {
      request: [
        ['friend_add', { user, text }],
        ['hosted_join', { target: groupId, text }],
      ],
      profile: setting('card_set', {}, [
        { location: text },
        { birthday: text },
        { email: text },
        { attributes: { team: text } },
      ]),
      group_name: [
        ['hosted_create', { id: newId(), name: text, users: ['bo'] }],
        ['hosted_set', { target, set: { name: text } }],
      ],
      group_profile: [
        ['hosted_create', { id: newId(), name: 'Fine', users: ['bo'], set: { announcement: text } }],
        ...setting('hosted_set', { target }, [
          { introduction: text },
          { announcement: text },
          { attributes: { topic: text } },
        ]),
      ],
      nickname: setting('hosted_member_set', { target }, [{ nickname: text }, { extra: text }]),
    };
  };
  /** Everything that shows these texts. */
  const shown = async () =>
    JSON.stringify([
      await ann.card('ann'),
      await ann.requests({ sent: true }),
      await bo.ok('hosted_members', { target }),
      await Promise.all((await bo.ok('groups')).groups.map((group) => bo.group(group.target))),
      await received(bo.device),
    ]);
  return { ...all, ann, bo, target, requests, shown };
}

describe('the rules for texts and requests', { concurrency: 3 }, () => {
  test('apply sensitive words to every text that others read', async (t) => {
    const { api, backend, ann, target, requests, shown } = await scene(t);
    await backend.call('sensitiveword/batch/add', { words: [{ word: 'darn', replaceWord: '***' }] });
    await backend.call('sensitiveword/add', { word: 'casino' });
    for (const [type, fields] of Object.values(await requests('casino')).flat())
      await ann.refused(type, fields, 'sensitive_word');
    for (const [type, fields] of Object.values(await requests('darn it')).flat()) await ann.ok(type, fields);
    assert.doesNotMatch(await shown(), /casino|darn/);
    const { name, announcement, nickname } = await ann.group(target);
    assert.deepEqual(
      [name, announcement, nickname, (await ann.requests({ sent: true }))[0].text],
      Array(4).fill('*** it'),
    );

    await api.befriend('ann', 'bo');
    await ann.ok('friend_set', { user: 'bo', set: { remark: 'casino' } });
    await ann.ok('hosted_remark', { target, text: 'casino' });
    assert.deepEqual([(await ann.card('bo')).remark, (await ann.group(target)).remark], ['casino', 'casino']);
  });

  test('pass these texts to before_send with before_send_texts', async (t) => {
    const { node, receiver, ann, target, requests, shown } = await scene(t, { hooks: ['before_send'] });
    for (const [type, fields] of Object.values(await requests('plain')).flat()) await ann.ok(type, fields);
    assert.deepEqual(receiver.requests, []);

    const answers = { casino: { pass: 0 }, darn: { pass: 1, replaceContent: '{"content":"***"}' } };
    receiver.answer = ({ text }) => answers[text] ?? { pass: 1 };
    node.configure({ ...receiver.hooks('before_send'), before_send_texts: true });
    await until(async () => (await ann.ok('card_set', { set: { location: newId() } })) && receiver.requests.length > 0);
    for (const [name, list] of Object.entries(await requests('casino'))) {
      for (const [type, fields] of list) {
        receiver.requests.length = 0;
        await ann.refused(type, fields, 'not_allowed');
        const { msgType, fromUserId } = receiver.requests.find(({ text }) => text === 'casino').event;
        assert.deepEqual([msgType, fromUserId], [`hongyan:${name}`, 'ann']);
      }
    }
    for (const [type, fields] of Object.values(await requests('darn')).flat()) await ann.ok(type, fields);
    assert.doesNotMatch(await shown(), /casino|darn/);
    await ann.ok('hosted_remark', { target, text: 'casino' });
    const { announcement, remark } = await ann.group(target);
    assert.deepEqual([announcement, remark], ['***', 'casino']);
  });

  test('apply mutes of a user, and mutes in a group', async (t) => {
    const { api, backend, ann, target, requests } = await scene(t);
    await backend.token('cy');
    const invitation = ['hosted_invite', { target, users: ['cy'] }];
    const mutes = [
      [
        ['user/chat/fb/set', { state: 1, type: 'PERSON' }],
        ['user/chat/fb/set', { state: 0, type: 'PERSON' }],
      ],
      [
        ['group/user/gag/add', { minute: 5 }],
        ['group/user/gag/rollback', {}],
      ],
    ];
    const call = ([path, fields]) => backend.call(path, { userId: 'ann', ...fields });
    for (const [mute, unmute] of mutes) {
      await call(mute);
      const {
        request,
        profile,
        group_name: [creation],
      } = await requests('muted');
      for (const [type, fields] of [...request, ...profile, creation, invitation])
        await ann.refused(type, fields, 'muted');
      await ann.ok('card_set', { set: { visibility: 'friends' } });
      await call(unmute);
    }

    const { id } = await ann.say(target, 'hello');
    await api.call('entrust/group/create', { groupId: 'other', name: 'Other', owner: 'bo' });
    for (const groupId of [target, 'other']) await call(['group/user/gag/add', { groupId, minute: 5 }]);
    const inGroup = Object.values(await requests('muted'))
      .flat()
      .filter(([, fields]) => fields.target === target);
    const all = [
      ...inGroup,
      invitation,
      ['hosted_pin', { target, id, on: true }],
      ['hosted_join', { target: 'other' }],
    ];
    for (const [type, fields] of all) await ann.refused(type, fields, 'muted');
    await ann.ok('friend_add', { user: 'cy' });
    for (const groupId of [target, 'other']) await call(['group/user/gag/rollback', { groupId }]);
    for (const [type, fields] of all) await ann.ok(type, fields);
  });

  test('keep the mute of a member who leaves and returns, but not nickname and follows', async (t) => {
    const { backend, ann, bo, target } = await scene(t);
    await bo.ok('hosted_member_set', { target, set: { nickname: 'Doc' } });
    await bo.ok('hosted_follow', { target, users: ['ann'], on: true });
    await backend.call('group/user/gag/add', { userId: 'bo', groupId: target, minute: 5 });
    await bo.ok('hosted_leave', { target });
    await ann.ok('hosted_invite', { target, users: ['bo'] });
    await bo.refused('send', say(to(target, 3), 'back again'), 'muted');
    const { nickname, followed } = await bo.group(target);
    assert.deepEqual([nickname, followed], ['', []]);
  });

  test('apply blocks to requests and invitations, and hide earlier requests', async (t) => {
    const { connect } = await start(t);
    const [ann, bo] = await connect('ann bo cy');
    const target = await ann.create('Club', [], { permissions: { consent: true } });
    await ann.ok('friend_add', { user: 'bo' });
    await ann.ok('hosted_invite', { target, users: ['bo'] });
    assert.equal((await bo.requests()).length, 2);
    await bo.ok('block', { user: 'ann' });
    assert.deepEqual(await bo.requests(), []);
    await ann.refused('friend_add', { user: 'bo' }, 'blocked');
    await bo.refused('friend_add', { user: 'ann' }, 'blocked');
    await ann.refused('hosted_create', { id: newId(), name: 'Second', users: ['cy', 'bo'] }, 'blocked');
    const third = await ann.create('Third');
    await ann.refused('hosted_invite', { target: third, users: ['cy', 'bo'] }, 'blocked');
    assert.deepEqual(
      [(await ann.group(third)).total, (await ann.ok('groups')).groups.length, await ann.friends()],
      [1, 2, []],
    );
  });

  test('limit the open invitations from one user to another', async (t) => {
    const { connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy');
    const invite = (from, user) =>
      from.outcome('hosted_create', {
        id: newId(),
        name: 'Club',
        users: [user],
        set: { permissions: { consent: true } },
      });
    for (let n = 0; n < 10; n++) assert.equal(await invite(ann, 'bo'), 'ok');
    assert.deepEqual([await invite(ann, 'bo'), await invite(ann, 'cy'), await invite(cy, 'bo')], ['full', 'ok', 'ok']);
    assert.deepEqual(
      (await bo.requests()).map(({ from }) => from),
      ['cy', ...Array(10).fill('ann')],
    );
  });
});

describe('a hosted group', { concurrency: 3 }, () => {
  test('notifies of followed members in spite of do-not-disturb, with the remarks of the reader', async (t) => {
    const { node, api, service, connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy');
    const target = await ann.create('Club', ['bo', 'cy']);
    await api.befriend('cy', 'ann');
    await cy.ok('friend_set', { user: 'ann', set: { remark: 'Mum' } });
    await cy.ok('hosted_remark', { target, text: 'Chess' });
    await cy.ok('hosted_follow', { target, users: ['ann'], on: true });
    await cy.ok('setting', { dnd: true, ...to(target, 3) });
    cy.device.close();
    const subscription = await absent(node, service, 'cy');
    await expectOutcome(node, 'muted', () => bo.say(target, 'not followed'));
    await ann.say(target, 'followed');
    const { title, body } = await subscription.next();
    assert.deepEqual([title, body], ['Chess', 'Mum: followed']);

    await api.call('entrust/group/member/unfollow', { groupId: target, userId: 'cy', followUserIds: 'ann' });
    await expectOutcome(node, 'muted', () => ann.say(target, 'no longer followed'));
    await ann.ok('send', say(to('cy'), 'private'));
    const next = await subscription.next();
    assert.deepEqual([next.title, next.body], ['Mum', 'private']);
  });

  test('is an ordinary group for the clients of the vendor', async (t) => {
    const { node, backend, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    const vendor = await vendorClient(node, await backend.token('cy'));
    t.after(() => vendor.close());
    const target = await createClub(ann, bo, [{ id: 'cy' }]);
    await ann.say(target, 'hello');
    await until(() => vendor.texts().includes('hello'));
    assert.ok(vendor.messages.some(({ type, content }) => type === 'RC:GrpNtf' && content.operation === 'SetManager'));
    assert.equal(await vendor.say(target, '你好', 'pgMsgP'), 0);
    await until(() => bo.frames.some(({ m }) => m?.content.content === '你好' && m.from === 'cy' && m.to === target));
    await ann.ok('hosted_remove', { target, users: ['cy'] });
    assert.equal(await vendor.say(target, 'removed', 'pgMsgP'), 22_406);
    assert.deepEqual(ids((await backend.call('group/user/query', { groupId: target })).users).sort(), ['ann', 'bo']);
  });
});
