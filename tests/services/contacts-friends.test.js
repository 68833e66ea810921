/** Cards, friends, their requests, and the lists of contacts and of all users, as clients see them. */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { NOW, becomes, ids, start, timeless } from './support/contacts.js';
import { succeeds } from './support/features.js';

const EMPTY = { handle: '', birthday: '', location: '', email: '', gender: 0, role: 0, level: 0, attributes: {} };

describe('a card', { concurrency: 3 }, () => {
  test('has what its user and the back end have set', async (t) => {
    const { api, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    const card = {
      id: 'ann',
      name: 'ann',
      portrait: '',
      remark: '',
      friend: false,
      friend_attributes: {},
      profile: null,
      adding: 'consent',
    };
    const own = {
      ...card,
      profile: EMPTY,
      settings: { visibility: 'default', adding: 'default' },
      defaults: { visibility: 'nobody', adding: 'consent' },
    };
    assert.deepEqual([await ann.card('ann'), await bo.card('ann')], [own, card]);

    await api.call('user/profile/set', { userId: 'ann', userProfile: { uniqueId: 'Ann1', role: 3, level: 9 } });
    const set = {
      birthday: '1990-01-02',
      location: '北京',
      email: 'ann@example.com',
      gender: 2,
      attributes: { team: 'red', desk: '4' },
    };
    await ann.ok('card_set', { set });
    const changed = await ann.ok('card_set', {
      set: { email: '', attributes: { desk: '' }, visibility: 'everybody', adding: 'nobody' },
    });
    const profile = { ...set, handle: 'Ann1', role: 3, level: 9, email: '', attributes: { team: 'red' } };
    assert.deepEqual(changed.card, {
      ...own,
      profile,
      adding: 'nobody',
      settings: { visibility: 'everybody', adding: 'nobody' },
    });
    assert.deepEqual((await bo.ok('card', { handle: 'aNN1' })).card, { ...card, profile, adding: 'nobody' });
    await bo.refused('card', { handle: 'Ann' }, 'not_found');
    await bo.refused('card', { user: 'unknown' }, 'not_found');

    const invalid = [
      { handle: 'mine' },
      { role: 9 },
      { level: 99 },
      { gender: 3 },
      { birthday: '雁'.repeat(33) },
      { attributes: { shoe: '42' } },
      { visibility: 'some' },
    ];
    for (const bad of invalid) await ann.refused('card_set', { set: { location: 'Oslo', ...bad } }, 'bad_frame');
    assert.deepEqual((await ann.ok('card_set', { set: { visibility: 'default', adding: 'default' } })).card, {
      ...own,
      profile,
    });
  });

  for (const [visibility, byDefault] of [
    ['nobody', ['ann']],
    ['friends', ['ann', 'friend']],
    ['everybody', ['ann', 'friend', 'stranger']],
  ]) {
    test(`shows its profile to those whom its user chooses, by default to ${visibility}`, async (t) => {
      const { api, connect } = await start(t, { contacts: { visibility } });
      const readers = await connect('ann friend stranger blocked');
      const [ann] = readers;
      for (const user of ['friend', 'blocked']) await api.befriend('ann', user);
      await ann.ok('block', { user: 'blocked' });
      const expected = {
        nobody: ['ann'],
        friends: ['ann', 'friend'],
        everybody: ['ann', 'friend', 'stranger'],
        default: byDefault,
      };
      for (const [choice, users] of Object.entries(expected)) {
        await ann.ok('card_set', { set: { location: 'Rome', visibility: choice } });
        const cards = await Promise.all(readers.map((reader) => reader.card('ann')));
        assert.deepEqual(
          cards.map(({ profile }) => profile && profile.location),
          readers.map(({ id }) => (users.includes(id) ? 'Rome' : null)),
          choice,
        );
      }
    });
  }
});

describe('a friend request', { concurrency: 3 }, () => {
  test('waits for consent, and makes both users friends', async (t) => {
    const { connect } = await start(t);
    const [ann, bo, cy] = await connect('ann bo cy');
    await ann.refused('friend_add', { user: 'bo', text: '雁'.repeat(129) }, 'bad_frame');
    for (const text of ['我是安娜', 'again'])
      assert.deepEqual(await ann.ok('friend_add', { user: 'bo', text }), { state: 'pending' });
    const { requests, more } = await bo.ok('requests');
    const request = {
      id: requests[0].id,
      kind: 'friend',
      from: 'ann',
      user: 'bo',
      text: '我是安娜',
      state: 'consent',
      at: NOW,
      answerable: true,
    };
    assert.deepEqual([timeless(requests), more], [[request], false]);
    assert.deepEqual(timeless(await ann.requests({ sent: true })), [{ ...request, answerable: false }]);
    assert.deepEqual(
      [await ann.requests(), await bo.requests({ sent: true }), await cy.requests(), await ann.friends()],
      [[], [], [], []],
    );

    const accept = { request: request.id, accept: true };
    for (const one of [ann, cy]) await one.refused('request_answer', accept, 'not_found');
    assert.deepEqual(await bo.friends(), []);
    for (let n = 0; n < 2; n++) assert.deepEqual(await bo.ok('request_answer', accept), { state: 'accepted' });
    await bo.refused('request_answer', { ...accept, accept: false }, 'not_allowed');
    assert.deepEqual(timeless(await bo.requests()), [{ ...request, state: 'accepted', by: 'bo', answerable: false }]);
    assert.deepEqual([await ann.friends(), await bo.friends()], [['bo'], ['ann']]);
    assert.equal((await ann.ok('friend_add', { user: 'bo' })).state, 'accepted');

    // A repeated answer does not restore a friendship that has ended.
    await ann.ok('friend_remove', { users: ['bo'] });
    await bo.outcome('request_answer', accept);
    assert.deepEqual([await ann.friends(), await bo.friends()], [[], []]);
  });

  test('can be declined, and is replaced by the next one', async (t) => {
    const { connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    await ann.ok('friend_add', { user: 'bo', text: 'first' });
    assert.equal(await bo.answer(false), 'declined');
    const [first] = await ann.requests({ sent: true });
    assert.deepEqual([first.state, first.by, await bo.friends()], ['declined', 'bo', []]);
    await ann.ok('friend_add', { user: 'bo', text: 'second' });
    assert.deepEqual(
      (await bo.requests()).map(({ text, state }) => [text, state]),
      [['second', 'consent']],
    );
    await bo.refused('request_answer', { request: first.id, accept: true }, 'not_found');
    assert.equal((await bo.ok('friend_add', { user: 'ann' })).state, 'accepted');
    assert.deepEqual([await ann.friends(), (await bo.requests()).filter(({ answerable }) => answerable)], [['bo'], []]);
  });

  test('obeys the choice of the user, or else that of the app', async (t) => {
    const { connect } = await start(t, { contacts: { adding: 'anybody' } });
    const [ann, careful, closed] = await connect('ann careful closed plain');
    await careful.ok('card_set', { set: { adding: 'consent' } });
    await closed.ok('card_set', { set: { adding: 'nobody' } });
    assert.equal((await ann.ok('friend_add', { user: 'plain' })).state, 'accepted');
    assert.equal((await ann.ok('friend_add', { user: 'careful' })).state, 'pending');
    for (const [user, code] of [
      ['closed', 'not_allowed'],
      ['ann', 'not_allowed'],
      ['unknown', 'not_found'],
    ])
      await ann.refused('friend_add', { user }, code);
    assert.deepEqual([await ann.friends(), await closed.requests()], [['plain'], []]);
  });

  test('is listed in pages, newest first, also if the back end has sent it', async (t) => {
    const { api, connect } = await start(t);
    const [ann] = await connect('ann bo cy di ed fay');
    const senders = ['di', 'bo', 'fay', 'cy', 'ed'];
    for (const userId of senders) await api.call('friend/add', { userId, targetId: 'ann', extra: `from ${userId}` });
    const pages = await ann.pages('requests', 'requests', { limit: 2 });
    assert.deepEqual(
      pages.map((page) => page.length),
      [2, 2, 1],
    );
    assert.deepEqual(
      pages.flat().map(({ text }) => text),
      senders.toReversed().map((user) => `from ${user}`),
    );
  });
});

describe('the list of contacts', { concurrency: 3 }, () => {
  /** In the order of their pinyin. */
  const NAMES = {
    u7: '阿宝',
    u3: 'Bob',
    u5: '陈晨',
    u1: '李四',
    u8: 'lucy',
    u2: '王五',
    u6: '张三',
    u4: '赵六',
    u0: '007',
  };

  async function scene(t) {
    const all = await start(t);
    for (const [userId, name] of Object.entries(NAMES).sort())
      await all.backend.call('user/getToken', { userId, name });
    const [me] = await all.connect('me');
    return { ...all, me };
  }

  test('is sorted and searched by pinyin', async (t) => {
    const { api, backend, me } = await scene(t);
    for (const user of Object.keys(NAMES).sort()) await api.befriend('me', user);
    const person = ([id, name], n) => ({ id, name, portrait: '', remark: '', letter: 'ABCLLWZZ#'[n] });
    assert.deepEqual(await me.ok('contacts'), { users: Object.entries(NAMES).map(person), total: 9, more: false });
    assert.deepEqual((await me.pages('contacts', 'users', { limit: 4 })).map(ids), [
      ['u7', 'u3', 'u5', 'u1'],
      ['u8', 'u2', 'u6', 'u4'],
      ['u0'],
    ]);
    const find = async (text) => ids((await me.pages('contacts', 'users', { text, limit: 1 })).flat());
    for (const text of ['张三', '三', 'zhangsan', 'ZhangSan', 'zs', 'zhsan', 'u6'])
      assert.deepEqual(await find(text), ['u6'], text);
    assert.deepEqual([await find('zh'), await find('BOB'), await find('zhangsi')], [['u6', 'u4'], ['u3'], []]);
    assert.equal((await me.ok('contacts', { text: 'zs' })).total, 9);

    await me.ok('friend_set', { user: 'u6', set: { remark: '爸爸' } });
    await backend.call('user/refresh', { userId: 'u7', name: '杨柳' });
    assert.deepEqual(await me.friends(), ['u6', 'u3', 'u5', 'u1', 'u8', 'u2', 'u7', 'u4', 'u0']);
    assert.deepEqual((await me.ok('contacts', { text: 'baba' })).users, [
      { id: 'u6', name: '张三', portrait: '', remark: '爸爸', letter: 'B' },
    ]);
    assert.deepEqual(await find('zhangsan'), ['u6']);
  });

  test('loses nobody between pages if names are equal', async (t) => {
    const { api, backend, connect } = await start(t);
    const [me] = await connect('me');
    const users = ['a', 'b', 'c', 'd', 'e'];
    for (const userId of users) {
      await backend.call('user/getToken', { userId, name: '张伟' });
      await api.befriend('me', userId);
    }
    for (const type of ['contacts', 'directory'])
      assert.deepEqual(ids((await me.pages(type, 'users', { text: 'zw', limit: 2 })).flat()), users);
  });

  test('keeps remarks private, and removes them with the friendship', async (t) => {
    const { api, backend, connect } = await start(t);
    const [ann, bo] = await connect('ann bo');
    await ann.refused('friend_set', { user: 'bo', set: { remark: 'early' } }, 'not_friends');
    await api.befriend('ann', 'bo');
    await ann.ok('friend_set', {
      user: 'bo',
      set: { remark: '雁'.repeat(64), attributes: { tag: 'work', note: 'tall' } },
    });
    await ann.ok('friend_set', { user: 'bo', set: { remark: 'Boss', attributes: { note: '' } } });
    for (const set of [{ remark: '雁'.repeat(65) }, { attributes: { shoe: '42' } }, { name: 'x' }])
      await ann.refused('friend_set', { user: 'bo', set }, 'bad_frame');
    const seen = async (reader, user) => {
      const card = await reader.card(user);
      return [card.friend, card.remark, card.friend_attributes];
    };
    assert.deepEqual(
      [await seen(ann, 'bo'), await seen(bo, 'ann')],
      [
        [true, 'Boss', { tag: 'work' }],
        [true, '', {}],
      ],
    );
    assert.deepEqual((await backend.call('user/remarks/get', { userId: 'ann' })).users, [{ id: 'bo', remark: 'Boss' }]);
    await backend.call('user/remarks/set', { userId: 'bo', remarks: [{ id: 'ann', remark: 'Annie' }] });
    assert.equal((await bo.card('ann')).remark, 'Annie');

    for (let n = 0; n < 2; n++) await bo.ok('friend_remove', { users: ['ann'] });
    assert.deepEqual(
      [await seen(ann, 'bo'), await seen(bo, 'ann')],
      [
        [false, '', {}],
        [false, '', {}],
      ],
    );
    await api.befriend('ann', 'bo');
    assert.deepEqual(await seen(ann, 'bo'), [true, '', {}]);
  });

  test('has a directory beside it, which follows new, renamed, removed and erased users', async (t) => {
    const { node, api, backend, me } = await scene(t);
    await api.befriend('me', 'u6');
    const listed = async () => ids((await me.pages('directory', 'users', { limit: 3 })).flat());
    assert.deepEqual(await listed(), ['u7', 'u3', 'u5', 'u1', 'u8', 'me', 'u2', 'u6', 'u4', 'u0']);
    const person = (id, friend) => ({ id, name: NAMES[id], portrait: '', remark: '', letter: 'Z', friend });
    assert.deepEqual(await me.ok('directory', { text: 'zh' }), {
      users: [person('u6', true), person('u4', false)],
      total: 10,
      more: false,
    });

    await backend.call('user/getToken', { userId: 'new', name: '丁一' });
    await backend.call('user/refresh', { userId: 'u7', name: '杨柳' });
    await backend.call('user/erase', { userId: 'u1' });
    await succeeds(node, 'user', 'remove', '--app', 'test', '--user', 'u2');
    await becomes(listed, ['u3', 'u5', 'new', 'u8', 'me', 'u7', 'u6', 'u4', 'u0']);
    for (const user of ['u1', 'u2']) await me.refused('card', { user }, 'not_found');
  });
});
