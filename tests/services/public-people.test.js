/** What a stranger can learn of other people, and do to them, with and without `policy = "public"`. */

import assert from 'node:assert/strict';
import { open } from '../support/frame-client.js';
import { until } from '../support/wait.js';
import { CONTACTS, PUBLIC, Site, group, room, vendorText } from './support/apps.js';
import { numbered } from './support/contacts.js';
import { ANY_RATE, SWITCHES, tally, testRule } from './support/policy.js';
import { STATUS } from './support/rights/topics.js';
import { encode } from './support/rong-client.js';
import { newId, say, to } from './support/wire.js';

const site = new Site({ settings: { 'groups.user_search': true } });
const { notAllowed } = STATUS;
const CLUB = group('club');

site.test(
  'welcome says what the policy forbids, and has no new field without one',
  [{}, PUBLIC, { ...PUBLIC, 'rules.allow': ['lookup'], 'rules.recall_time': 'unlimited', 'reports': 'off' }],
  async (trusted, strict, changed) => {
    const rights = async (app) => (await app.connect('ann')).welcome.rights;
    assert.equal(await rights(trusted), undefined);
    assert.deepEqual(await rights(strict), { public: true, reports: true, forbidden: SWITCHES, recall_time: 300 });
    assert.deepEqual(await rights(changed), {
      public: true,
      reports: false,
      forbidden: SWITCHES.filter((rule) => rule !== 'lookup'),
    });
  },
);

site.test('a new policy ends the sessions that began without it, and a refusal names its rule', {}, async (app) => {
  const before = await app.connect('eve');
  await app.operate('apps.set', { settings: PUBLIC });
  assert.equal(await before.kicked(), 'busy');

  const eve = await app.connectWith(before.token);
  const { code, msg } = await eve.ask({ t: 'group_create', name: 'Spam', users: ['bo'] });
  assert.equal(code, 'policy_discussions');
  assert.match(msg, /"discussions" in rules\.allow/);
});

testRule(
  site,
  'a user writes to 30 strangers a day, in any way',
  {
    rule: 'new_chats',
    settings: { ...CONTACTS, ...ANY_RATE },
    results: {
      'texts to 35 strangers': [{ ok: 35 }, { ok: 30, policy_new_chats: 5 }],
      'typing, which has a limit of its own': ['ok', 'ok'],
      'a friend request': ['ok', 'policy_new_chats'],
      'an invitation': ['ok', 'policy_new_chats'],
      'a text from a second device': ['ok', 'policy_new_chats'],
      "a text in RongCloud's protocol": [0, notAllowed],
      'a second text to the first stranger': ['ok', 'ok'],
      'a reply': ['ok', 'ok'],
      'a note to herself': ['ok', 'ok'],
      "another user's text": ['ok', 'ok'],
    },
  },
  async (app) => {
    const [eve, second, bo] = await app.users('eve', 'eve', 'bo');
    await app.register('cy');
    const strangers = numbered('stranger', 35);
    const first = await Promise.all(strangers.map((id) => eve.outcome(say(to(id), 'buy'))));
    await bo.say(to('eve'), 'hello');

    return {
      'texts to 35 strangers': tally(first),
      'typing, which has a limit of its own': await eve.outcome(say(to('cy'), '', { type: 'RC:TypSts' })),
      'a friend request': await eve.outcome({ t: 'friend_add', user: 'cy' }),
      'an invitation': await eve.outcome({ t: 'hosted_create', id: newId(), name: 'Spam', users: ['cy'] }),
      'a text from a second device': await second.outcome(say(to('cy'), 'buy')),
      "a text in RongCloud's protocol": await (await app.vendor('eve')).say('cy', 'buy'),
      'a second text to the first stranger': await second.outcome(say(to(strangers[first.indexOf('ok')]), 'buy')),
      'a reply': await eve.outcome(say(to('bo'), 'hi')),
      'a note to herself': await eve.outcome(say(to('eve'), 'note')),
      "another user's text": await bo.outcome(say(to('cy'), 'hi')),
    };
  },
);

site.test(
  'new_chats: a number works without the preset, and says when to try again',
  { 'rules.new_chats': 1 },
  async (app) => {
    const eve = await app.connect('eve');
    await eve.say(to('bo'), 'hi');

    const { code, msg, retry_after: wait } = await eve.ask(say(to('cy'), 'hi'));
    assert.equal(code, 'policy_new_chats');
    assert.match(msg, /rules\.new_chats/);
    assert.equal(Math.round(wait / 3_600_000), 24);
    assert.deepEqual(await (await app.connect('cy')).messages(to('eve')), []);
    await eve.enter('own-room');
  },
);

site.test(
  'new_chats: a recall of an invented message reaches no stranger',
  [PUBLIC, { ...PUBLIC, 'rules.recall_time': 'unlimited' }, { 'rules.new_chats': 0 }],
  async (...apps) => {
    for (const app of apps) {
      const eve = await app.connect('eve');
      assert.equal(await eve.outcome({ t: 'recall', ...to('bo'), cid: newId(), extra: 'buy now' }), 'not_found');
    }
  },
);

const PEOPLE = ['friend', 'member', 'replier', 'silent', 'speaker', 'stranger', 'viewer'];

testRule(
  site,
  'a user learns the names and the presence only of acquaintances',
  {
    rule: 'lookup',
    settings: { ...CONTACTS, 'contacts.directory': true },
    results: {
      'names': [PEOPLE, ['friend', 'member', 'replier', 'silent', 'speaker']],
      'presence': [PEOPLE, ['friend', 'member', 'replier']],
      "a member's card": ['ok', 'ok'],
      "a stranger's card": ['ok', 'policy_lookup'],
      'find': ['ok', 'policy_lookup'],
      'directory': ['ok', 'policy_lookup'],
    },
  },
  async (app) => {
    const [eve, , , replier, , speaker, , viewer] = await app.users('eve', ...PEOPLE);
    await app.call('friend/add', { userId: 'eve', targetId: 'friend', optType: 2 });
    await app.createGroup('club', ['eve', 'member']);
    await replier.say(to('eve'), 'hi');
    await eve.say(to('silent'), 'hi');

    await app.createRoom('show');
    for (const user of [eve, speaker, viewer]) await user.enter('show');
    await speaker.say(room('show'), 'hi');

    return {
      'names': (await eve.names(PEOPLE)).map((name) => name.toLowerCase()),
      'presence': (await eve.ok({ t: 'watch', users: PEOPLE })).online.sort(),
      "a member's card": await eve.outcome({ t: 'card', user: 'member' }),
      "a stranger's card": await eve.outcome({ t: 'card', user: 'stranger' }),
      'find': await eve.outcome({ t: 'find', text: 'str' }),
      'directory': await eve.outcome({ t: 'directory' }),
    };
  },
);

testRule(
  site,
  "a read receipt of RongCloud's SDKs is no answer",
  { rule: 'lookup', results: { online: [['bo'], []] } },
  async (app) => {
    const [eve, bo] = await app.users('eve', 'bo');
    await eve.say(to('bo'), 'are you there?');
    await bo.say(to('eve'), '', { type: 'RC:ReadNtf' });
    return { online: (await eve.ok({ t: 'watch', users: ['bo'] })).online };
  },
);

site.test('lookup: presence ends with the shared group, whoever leaves it', PUBLIC, async (app) => {
  const [eve] = await app.users('eve', 'bo', 'cy', 'di');
  for (const id of ['bo', 'cy', 'di']) await app.createGroup(`with-${id}`, ['eve', id]);
  assert.equal((await eve.ok({ t: 'watch', users: ['bo', 'cy', 'di'] })).online.length, 3);

  for (const [userId, other] of [
    ['eve', 'bo'],
    ['cy', 'cy'],
  ]) {
    await app.call('group/quit', { userId, groupId: `with-${other}` });
    await eve.next(({ t, user, online }) => t === 'presence' && user === other && !online);
  }
  assert.equal(eve.frames.filter(({ t }) => t === 'presence').length, 2);
});

site.test('lookup: presence ends with the friendship', { ...PUBLIC, ...CONTACTS }, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  await app.call('friend/add', { userId: 'eve', targetId: 'bo', optType: 2 });
  assert.deepEqual((await eve.ok({ t: 'watch', users: ['bo'] })).online, ['bo']);
  await bo.ok({ t: 'friend_remove', users: ['eve'] });
  await eve.next(({ t, online }) => t === 'presence' && !online);
});

site.test('lookup: the members of a group learn the name of a sender who is no member', PUBLIC, async (app) => {
  const [ann, eve] = await app.users('ann', 'eve');
  await app.register('shop');
  await app.createGroup('club', ['ann']);
  await app.publish('shop', CLUB, 'Sale');
  assert.deepEqual([await ann.names(['shop']), await eve.names(['shop'])], [['SHOP'], []]);
});

site.test(
  'a blocked user cannot whisper in a discussion of two or in a directed message',
  [{}, { ...PUBLIC, 'rules.allow': ['discussions', 'directed'] }],
  async (trusted, strict) => {
    const attempt = async (app) => {
      const [eve, bo] = await app.users('eve', 'bo', 'cy');
      await app.createGroup('club', ['eve', 'bo', 'cy']);
      const discussion = async (users) => to((await eve.ok({ t: 'group_create', name: 'Us', users })).target, 2);
      const [two, three] = [await discussion(['bo']), await discussion(['bo', 'cy'])];
      const earlier = await eve.say(two, 'hello');
      const directed = await eve.say(CLUB, 'hello', { to: ['bo'] });
      await bo.ok({ t: 'block', user: 'eve' });

      const whispers = await eve.outcomes(
        say(two, 'psst'),
        { t: 'edit', ...earlier, content: { content: 'psst' } },
        { t: 'group_set', ...two, name: 'psst' },
        { t: 'group_add', ...two, users: ['nobody'] },
        say(CLUB, 'psst', { to: ['bo', 'nobody'] }),
        { t: 'edit', ...directed, content: { content: 'psst' } },
      );
      const others = await eve.outcomes(say(three, 'hi'), say(CLUB, 'hi'), {
        t: 'group_remove',
        ...two,
        users: ['eve'],
      });
      return [tally(whispers), tally(others)];
    };
    for (const app of [trusted, strict]) assert.deepEqual(await attempt(app), [{ blocked: 6 }, { ok: 3 }]);
  },
);

site.test('a third member who is not reached does not defeat a block in a discussion', {}, async (app) => {
  const [eve, bo, cy] = await app.users('eve', 'bo', 'cy', 'di', 'ed', 'zoe');
  const discussion = async (...users) => {
    const where = to((await eve.ok({ t: 'group_create', name: 'Us', users: ['bo', ...users] })).target, 2);
    await eve.say(where, 'hello');
    return where;
  };
  const attempt = async (where) =>
    tally(
      await eve.outcomes(
        say(where, 'psst'),
        { t: 'group_set', ...where, name: 'psst' },
        { t: 'group_add', ...where, users: ['psst'] },
      ),
    );
  const invented = Array.from({ length: 40 }, (_, n) => `invented${n}`);
  const [withInvented, withZoe] = [await discussion(...invented), await discussion(...invented, 'zoe')];
  const [withCy, withDi, withEd] = [await discussion('cy'), await discussion('di'), await discussion('ed')];

  await bo.ok({ t: 'block', user: 'eve' });
  assert.deepEqual(await attempt(withInvented), { blocked: 3 });
  assert.equal(await eve.outcome({ t: 'group_create', name: 'Us', users: ['bo', 'zoe'] }), 'blocked');

  for (const [where, silence] of [
    [withCy, () => cy.ok({ t: 'block', user: 'eve' })],
    [withDi, () => app.call('user/deactivate', { userId: 'di' })],
    [withEd, () => app.operate('users.remove', { user: 'ed' })],
  ]) {
    await eve.say(where, 'for the third member');
    await silence();
    assert.deepEqual(await attempt(where), { blocked: 3 });
  }
  assert.deepEqual(await attempt(withZoe), { ok: 3 });
});

site.test('a banned member does not defeat a block in a discussion, until the ban ends', {}, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo', 'cy');
  const where = to((await eve.ok({ t: 'group_create', name: 'Us', users: ['bo', 'cy'] })).target, 2);
  const attempt = async () => tally(await eve.outcomes(say(where, 'psst'), { t: 'group_set', ...where, name: 'psst' }));
  await bo.ok({ t: 'block', user: 'eve' });
  await eve.say(where, 'for the third member');

  await app.call('user/block', { userId: 'cy', minute: 10 });
  assert.deepEqual(await attempt(), { blocked: 2 });

  await app.call('user/unblock', { userId: 'cy' });
  assert.deepEqual(await attempt(), { ok: 2 });
});

site.test('a blocked user cannot change a message that only the blocker sees, but can recall it', {}, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo', 'cy');
  await app.createGroup('club', ['eve', 'bo', 'cy', 'invented']);
  const where = to((await eve.ok({ t: 'group_create', name: 'Us', users: ['bo', 'invented'] })).target, 2);
  const beforeCy = await eve.say(where, 'hello');
  await eve.ok({ t: 'group_add', ...where, users: ['cy'] });

  const [forBo, forBoth] = [[beforeCy], [await eve.say(where, 'hello')]];
  for (const conversation of [where, CLUB]) {
    forBo.push(await eve.say(conversation, 'hello', { to: ['bo', 'invented'] }));
    forBoth.push(await eve.say(conversation, 'hello', { to: ['bo', 'cy'] }));
  }
  await bo.ok({ t: 'block', user: 'eve' });

  const edit = (message) => ({ t: 'edit', ...message, content: { content: 'psst' } });
  assert.deepEqual(tally(await eve.outcomes(...forBo.map(edit))), { blocked: 3 });
  assert.deepEqual(tally(await eve.outcomes(...forBoth.map(edit))), { ok: 3 });
  await eve.ok({ t: 'recall', ...where, cid: beforeCy.cid });
  await bo.next(({ t, id }) => t === 'recall' && id === beforeCy.id);
});

site.test(
  'a receipt for several members of a group reaches those who have not blocked its sender',
  PUBLIC,
  async (app) => {
    const [ann, bo, cy] = await app.users('ann', 'bo', 'cy');
    await app.createGroup('club', ['ann', 'bo', 'cy']);
    await ann.ok({ t: 'block', user: 'bo' });
    await bo.say(CLUB, '', { type: 'RC:RRRspMsg', to: ['ann', 'cy'] });
    await cy.say(CLUB, 'later');

    const types = async (user) => {
      await user.next(({ m }) => m?.content.content === 'later');
      return user.frames.filter(({ t }) => t === 'msg').map(({ m }) => m.type);
    };
    assert.deepEqual(await types(ann), ['RC:TxtMsg']);
    await cy.next(({ m }) => m?.type === 'RC:RRRspMsg');
  },
);

site.test('a receipt that a block refuses still marks the messages as read', PUBLIC, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  await app.createGroup('club', ['ann', 'bo']);
  await ann.ok({ t: 'block', user: 'bo' });
  const { id } = await ann.say(CLUB, 'hello');
  const unread = async () => (await bo.ok({ t: 'unread' })).unread;
  assert.equal(await unread(), 1);

  const content = JSON.stringify({ receiptMessageDic: { ann: [id] } });
  const vendor = await app.vendor('bo');
  const { status } = await vendor.publish('pgMsgP', 'club', { 1: 0, 2: 'RC:RRRspMsg', 3: content, 6: 'ann' });

  assert.deepEqual([status, await unread()], [STATUS.blocked, 0]);
});

testRule(
  site,
  'writing to somebody does not reveal that the person comes online',
  { rule: 'lookup', results: { 'frames about bo': [['presence', 'receipt'], []] } },
  async (app) => {
    const eve = await open(app.node.url, { token: await app.token('eve'), delivered: true });
    await eve.ask(say(to('bo'), 'are you there?'));
    await eve.ask({ t: 'watch', users: ['bo'] });

    // The answer to Bo's request follows his acknowledgement, and the answer to Eve's what that has caused.
    const bo = await app.connect('bo');
    await bo.say(to('bo'), 'note');
    await site.settled();
    await eve.ask(say(to('eve'), 'note'));
    eve.close();

    const aboutBo = eve.frames.filter(({ user, target }) => (user ?? target) === 'bo');
    return { 'frames about bo': aboutBo.map(({ t }) => t).sort() };
  },
);

site.test(
  "lookup: a user learns a stranger's name for a new chat, unless the stranger has blocked the user",
  { ...PUBLIC, 'rules.new_chats': 2 },
  async (app) => {
    const [eve, cy] = await app.users('eve', 'cy');
    await app.register('bo', 'di');
    await cy.ok({ t: 'block', user: 'eve' });

    assert.deepEqual(await eve.names(['bo']), []);
    assert.deepEqual(await eve.names(['bo', 'cy'], { new_chat: true }), ['BO']);
    const beyondLimit = ['di', ...numbered('stranger', 18)];
    assert.equal(await eve.outcome({ t: 'users', ids: beyondLimit, new_chat: true }), 'policy_new_chats');
    assert.deepEqual(await eve.names(['bo', 'cy', 'di']), ['BO']);
    await eve.say(to('bo'), 'hi');
  },
);

site.test("the policy opens nothing that is off by default: names, and the back end's groups", PUBLIC, async (app) => {
  const eve = await app.connect('eve');
  await app.createGroup('club', ['bo']);

  assert.equal(await eve.outcome({ t: 'profile_set', name: 'Support' }), 'not_allowed');
  assert.equal(await eve.outcome({ t: 'group_add', ...CLUB, users: ['eve'] }), 'not_allowed');
  assert.equal(await eve.outcome({ t: 'history', ...CLUB }), 'not_member');
});

testRule(
  site,
  'nobody is put into a discussion or a hosted group unasked',
  {
    rule: 'discussions',
    settings: CONTACTS,
    results: {
      'a discussion': ['ok', 'policy_discussions'],
      'an invitation to a hosted group': ['accepted', 'consent'],
      "bo's groups": [2, 0],
    },
  },
  async (app) => {
    const [eve, bo] = await app.users('eve', 'bo');
    const hosted = { t: 'hosted_create', id: newId(), name: 'Spam', users: ['bo'] };
    return {
      'a discussion': await eve.outcome({ t: 'group_create', name: 'Spam', users: ['bo'] }),
      'an invitation to a hosted group': (await eve.ok(hosted)).states.bo,
      "bo's groups": (await bo.ok({ t: 'groups' })).groups.length,
    };
  },
);

site.test('an operator dismisses a discussion that its creator has left behind', {}, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  const { target } = await eve.ok({ t: 'group_create', name: 'Spam', users: ['bo'] });
  await app.call('user/block', { userId: 'eve', minute: 60 });
  assert.equal((await bo.ok({ t: 'groups' })).groups.length, 1);

  await app.operate('groups.dismiss', { group: target });
  assert.deepEqual((await bo.ok({ t: 'groups' })).groups, []);
});

testRule(
  site,
  'a message goes to all members of its group',
  {
    rule: 'directed',
    results: {
      'a text': ['ok', 'policy_directed'],
      'a status message': ['ok', 'policy_directed'],
      'a receipt that is stored': ['ok', 'policy_directed'],
      "a text in RongCloud's protocol": [0, notAllowed],
      "bo's messages": [3, 0],
    },
  },
  async (app) => {
    const [eve, bo] = await app.users('eve', 'bo');
    const vendor = await app.vendor('eve');
    await app.createGroup('club', ['eve', 'bo', 'cy']);
    const whisper = (more) => eve.outcome(say(CLUB, 'psst', { to: ['bo'], ...more }));

    return {
      'a text': await whisper(),
      'a status message': await whisper({ status: true }),
      'a receipt that is stored': await whisper({ type: 'RC:RRRspMsg', stored: true }),
      "a text in RongCloud's protocol": (await vendor.publish('pgMsgP', 'club', vendorText('psst', { 6: 'bo' })))
        .status,
      "bo's messages": (await bo.messages(CLUB)).length,
    };
  },
);

testRule(
  site,
  'only managers and moderators mention all',
  {
    rule: 'mention_all',
    settings: CONTACTS,
    results: {
      'all': ['ok', 'policy_mention_all'],
      'all, by an edit': ['ok', 'policy_mention_all'],
      'all, in a room': ['ok', 'policy_mention_all'],
      "all, in RongCloud's protocol": [0, notAllowed],
      '21 users': ['ok', 'policy_mention_all'],
      '20 users': ['ok', 'ok'],
      'all, by a manager': ['ok', 'ok'],
      "all, by a room's moderator": ['ok', 'ok'],
    },
  },
  async (app) => {
    const [eve, manager] = await app.users('eve', 'manager', 'owner');
    const [vendor, moderator] = [await app.vendor('eve'), await app.scoped('mo', { rooms: { show: 'moderate' } })];
    await app.createHosted('club', 'owner', ['eve', 'manager']);
    await app.call('entrust/group/manager/add', { groupId: 'club', userIds: ['manager'] });
    await app.createRoom('show');
    for (const user of [eve, moderator]) await user.enter('show');

    const all = { content: '@all', mentionedInfo: { type: 1 } };
    const some = (count) => ({ content: '@you', mentionedInfo: { type: 2, userIdList: numbered('user', count) } });
    const mention = (user, where, content) => user.outcome(say(where, '', { mentioned: true, content }));
    const harmless = await eve.say(CLUB, '', { mentioned: true, content: some(1) });

    return {
      'all': await mention(eve, CLUB, all),
      'all, by an edit': await eve.outcome({ t: 'edit', ...harmless, content: all }),
      'all, in a room': await mention(eve, room('show'), all),
      "all, in RongCloud's protocol": (
        await vendor.publish('pgMsgP', 'club', vendorText('', { 1: 7, 3: JSON.stringify(all) }))
      ).status,
      '21 users': await mention(eve, CLUB, some(21)),
      '20 users': await mention(eve, CLUB, some(20)),
      'all, by a manager': await mention(manager, CLUB, all),
      "all, by a room's moderator": await mention(moderator, room('show'), all),
    };
  },
);

const CHOSEN = ['Shop security', 'Send your password'];

testRule(
  site,
  "a notification shows the sender's name and the message",
  {
    rule: 'push_texts',
    results: {
      'a text': [CHOSEN, ['EVE', 'hi']],
      "a text in RongCloud's protocol": [CHOSEN, ['FAY', 'hi']],
      'a text of the back end': [CHOSEN, CHOSEN],
      'a message that is not stored': [[CHOSEN], []],
      'a class that chats hide': [[CHOSEN], []],
    },
  },
  async (app) => {
    const subscription = await app.subscribe(await app.token('bo'));
    const [eve, gus] = await app.users('eve', 'gus');
    const fay = await app.vendor('fay');
    const [title, text] = CHOSEN;
    const notifications = async (sent) => {
      await until(sent, 'the message is sent');
      await site.settled();
      return subscription.requests
        .splice(0)
        .map((request) => subscription.open(request))
        .map(({ title, body }) => [title, body]);
    };
    const only = async (sent) => (await notifications(sent)).flat();

    return {
      'a text': await only(eve.say(to('bo'), 'hi', { push: { title, text } })),
      "a text in RongCloud's protocol": await only(
        fay.publish('ppMsgP', 'bo', vendorText('hi', { 4: text, 12: encode({ 1: title }) })),
      ),
      'a text of the back end': await only(
        app.publish('shop', to('bo'), 'hi', { pushContent: text, pushExt: { title } }),
      ),
      'a message that is not stored': await notifications(
        gus.say(to('bo'), 'hi', { stored: false, push: { title, text } }),
      ),
      'a class that chats hide': await notifications(
        gus.say(to('bo'), 'hi', { type: 'RC:RcNtf', push: { title, text } }),
      ),
    };
  },
);
