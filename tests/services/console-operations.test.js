/** What the operations of the console do, on two nodes. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, before, test } from 'node:test';
import { passes, until } from '../support/wait.js';
import { Backend } from './support/backend.js';
import { Endpoint, Site, accept, administrator, admission, post } from './support/console.js';
import { PushService, absent } from './support/push.js';
import { device, messages, refused, say, texts, to } from './support/wire.js';

const [DISCUSSION, GROUP, ROOM, SYSTEM] = [2, 3, 4, 6];
const app = 'test';

const site = new Site();
const [endpoint, picky] = [new Endpoint(), new Endpoint()];
let east, west, backend, root, service;
/** The ids of two messages whose events the receiver refuses. They are set aside while other tests run. */
let failing;

before(async () => {
  await Promise.all([endpoint.start(), picky.start()]);
  service = await PushService.start();
  [east, west] = await site.open();
  ({ backend } = east);
  root = await administrator(east);
  await backend.register(['ann', 'bo', 'cy']);

  picky.status = 422;
  const { secret } = await root.call('apps.create', { key: 'picky', name: 'Picky' });
  await root.call('apps.set', {
    app: 'picky',
    settings: { ...picky.settings('messages'), 'webhooks.server_messages': true },
  });
  await until(passes(async () => assert.equal((await root.call('apps.show', { app: 'picky' })).webhooks.length, 1)));
  const sender = new Backend(east, `picky:${secret}`);
  failing = [
    (await sender.send('ann', 'bo', 'first')).messageUID,
    (await sender.send('ann', 'cy', 'second')).messageUID,
  ];
});

after(async () => {
  await site.close();
  for (const server of [endpoint, picky, service]) server?.stop();
});

const call = (name, fields) => root.call(name, { app, ...fields });
const fails = (name, fields, code) => root.refused(name, { app, ...fields }, code);
const find = (fields) => root.rows('messages.find', { app, ...fields }, 'messages');
const ids = (rows) => rows.map(({ id }) => id);

test('a list of invitations has a link or an error for each row', async () => {
  await backend.call('user/getToken', { userId: 'known', name: 'Old Name' });
  await backend.token('gone');
  await call('users.remove', { user: 'gone' });
  const good = Array.from({ length: 30 }, (_, n) => ({ id: `new${n}`, name: `新人 ${n}` }));
  const bad = [
    { id: '' },
    { id: 'x'.repeat(200) },
    { id: 'long', name: '雁'.repeat(43) },
    { id: 'broken', name: 'a\nb' },
    { id: 'gone' },
    { id: 'known', name: 'Impostor' },
  ];
  const { invitations, expires } = await call('users.invite', {
    users: [...bad, { id: 'plain' }, { id: 'plain', name: 'Another' }, ...good],
  });
  assert.deepEqual(
    invitations.filter(({ link }) => !link).map(({ error }) => error.code),
    [...Array(4).fill('invalid'), 'conflict', 'user_exists', 'invalid'],
  );
  assert.deepEqual(
    invitations.filter(({ error }) => error?.reason === 'user_removed').map(({ id }) => id),
    ['gone'],
  );
  assert.equal((await call('users.show', { user: 'known' })).user.name, 'Old Name');
  const expected = [
    ['known', 'Old Name', false],
    ['plain', 'plain', true],
    ['plain', 'Another', false],
    ...good.map(({ id, name }) => [id, name, true]),
  ];
  assert.deepEqual(
    invitations.slice(5).map(({ id, name, isNew }) => [id, name, isNew]),
    expected,
  );
  assert.equal(Math.round((expires - Date.now()) / 86_400_000), 7);
  await fails('users.show', { user: 'long' }, 'unknown_user');
  const { link } = invitations.at(-1);
  assert.ok(link.startsWith(`${east.url}/#invite=`), link);
  await until(
    passes(async () =>
      assert.equal((await post(west, 'sign-in/invitation', { invitation: link.split('=')[1] })).name, '新人 29'),
    ),
  );
  const { userId, token } = await accept(west, link);
  assert.deepEqual([userId, await admission(west, token)], ['new29', 'welcome']);

  const elsewhere = await call('users.invite', {
    users: [{ id: 'known', name: 'New Name' }],
    existing: true,
    url: 'https://example.com/im/',
  });
  assert.match(elsewhere.invitations[0].link, /^https:\/\/example.com\/im\/#invite=/);
  assert.equal((await call('users.show', { user: 'known' })).user.name, 'New Name');
  for (const fields of [
    { users: [] },
    { users: Array(501).fill({ id: 'a' }) },
    { users: good, expires: 91 * 86_400 },
    { users: good, url: 'javascript:alert(1)' },
  ]) {
    await fails('users.invite', fields, 'invalid');
  }
});

test('find lists the messages of a sender in all conversations, without duplicates or gaps', async (t) => {
  await backend.call('group/create', { groupId: 'club', groupName: 'Club', userId: ['ann', 'bo', 'di'] });
  const [di, bo] = [await device(t, east, 'di'), await device(t, east, 'bo')];
  const { target } = await di.ok({ t: 'group_create', name: 'Talk', users: ['bo'] });
  const places = [
    ['private', to('bo')],
    ['private', to('cy')],
    ['group', to('club', GROUP)],
    ['discussion', to(target, DISCUSSION)],
  ];
  const sent = [];
  for (let n = 0; n < 130; n += 1) {
    const [kind, where] = places[n % places.length];
    const { id } = await di.ok(say(where, `text ${n}`));
    sent.unshift({ id, kind, from: 'di', to: where.target });
    if (n % 10 === 0) await Promise.all([bo.ok(say(to('di'), 'reply')), bo.ok(say(to('club', GROUP), 'reply'))]);
  }
  await backend.call('group/quit', { groupId: 'club', userId: 'di' });
  await di.ok({ t: 'clear', id: sent[0].id, ...to('cy') });
  const written = async (fields) =>
    (await find({ from: 'di', ...fields })).filter((message) => message.class === 'RC:TxtMsg');
  const keys = (rows) => rows.map(({ id, kind, from, to: receiver }) => ({ id, kind, from, to: receiver }));
  const byId = [...sent].sort((a, b) => (a.id < b.id ? 1 : -1));
  await until(passes(async () => assert.deepEqual(keys(await written()), byId)));
  assert.equal((await call('messages.find', { from: 'di' })).messages.length, 50);
  for (const [, { target: receiver }] of places)
    assert.deepEqual(
      keys(await written({ to: receiver })),
      byId.filter((key) => key.to === receiver),
    );

  const all = await written();
  const [since, latest] = [all[100].at, all[20].at];
  assert.deepEqual(
    await written({ since, until: latest }),
    all.filter(({ at }) => at >= since && at <= latest),
  );
  assert.deepEqual(await find({ id: all[70].id }), [all[70]]);
  await di.ok({ t: 'room_join', target: 'lobby' });
  const inRoom = await di.ok(say(to('lobby', ROOM), 'hello'));
  await until(
    passes(async () =>
      assert.deepEqual(keys(await written({ to: 'lobby' })), [
        { id: inRoom.id, kind: 'chatroom', from: 'di', to: 'lobby' },
      ]),
    ),
  );
  await fails('messages.find', { from: 'Di' }, 'unknown_user');
  await fails('messages.find', { from: 'di', after: 'nonsense' }, 'invalid');
  await fails('messages.find', { id: 'nonsense' }, 'unknown_message');
});

test('find without a receiver includes what the back end has sent', async () => {
  await backend.token('clerk');
  const { messageUID } = await backend.send('clerk', 'ann', 'your order');
  await call('messages.send', { from: 'clerk', to: ['bo'], text: 'your invoice' });
  const [notice] = await until(async () => {
    const found = await find({ from: 'clerk', to: 'bo' });
    assert.equal(found.length, 1);
    return found;
  });
  assert.deepEqual(ids(await find({ from: 'clerk' })).sort(), [notice.id, messageUID].sort());
});

test('find shows the refusals of another node', async (t) => {
  await backend.call('user/blacklist/add', { userId: 'cy', blackUserId: 'ed' });
  await until(
    passes(async () =>
      assert.deepEqual((await west.backend.call('user/blacklist/query', { userId: 'cy' })).users, ['ed']),
    ),
  );
  const ed = await device(t, west, 'ed');
  await refused(ed, say(to('cy'), 'let me in'), 'blocked');
  const { messages: found, refusals, unreachable } = await call('messages.find', { from: 'ed', to: 'cy' });
  assert.deepEqual([found, unreachable, refusals.map(({ node, count }) => [node, count])], [[], [], [['west', 1]]]);
  assert.match(refusals[0].reason, /block/);
  assert.equal(refusals[0].code, 'blocked');
  assert.equal(refusals[0].isOfServerApi, false);
  assert.doesNotMatch(refusals[0].reason, /let me in/);
});

test('why follows a message over the nodes to its receiver', async (t) => {
  const [fay, gus] = [await device(t, west, 'fay'), await device(t, east, 'gus')];
  const { id } = await fay.ok(say(to('gus'), 'are you there?'));
  const key = { id, kind: 'private', from: 'fay', to: 'gus' };
  const why = await until(async () => {
    const report = await call('messages.why', key);
    assert.deepEqual(report.nodes.map(({ name, has, storedBy }) => [name, has, typeof storedBy]).sort(), [
      ['east', true, 'number'],
      ['west', true, 'number'],
    ]);
    return report;
  });
  for (const { storedBy } of why.nodes)
    assert.ok(storedBy >= why.message.at && storedBy <= Date.now() + 1000, `${storedBy} for ${why.message.at}`);
  assert.deepEqual(
    [why.acceptedBy, why.webhook, why.receiver.state, why.receiver.user.id],
    ['west', { state: 'off' }, 'unread', 'gus'],
  );
  assert.deepEqual(
    why.receiver.sessions.map(({ node }) => node),
    ['east'],
  );
  assert.doesNotMatch(JSON.stringify(why), /are you there/);
  const state = async (fields) => (await call('messages.why', fields)).receiver?.state;
  await until(
    passes(async () => {
      await gus.ok({ t: 'read', ...to('fay'), id, upto: gus.cursor });
      assert.equal(await state(key), 'read');
    }),
  );

  await backend.call('group/create', { groupId: 'team', groupName: 'Team', userId: ['gus', 'ann'] });
  const inGroup = { id: (await gus.ok(say(to('team', GROUP), 'hello'))).id, kind: 'group', from: 'gus', to: 'team' };
  await call('groups.add', { group: 'team', users: ['bo'] });
  const states = () => Promise.all([undefined, 'gus', 'ann', 'bo'].map((user) => state({ ...inGroup, user })));
  await until(passes(async () => assert.deepEqual(await states(), [undefined, 'sent', 'unread', 'not_member'])));
});

test('content is shown on request, until the message is recalled or erased', async (t) => {
  await backend.call('group/create', { groupId: 'board', groupName: 'Board', userId: ['hal', 'bo'] });
  const [hal, bo] = [await device(t, east, 'hal'), await device(t, west, 'bo')];
  const { target } = await hal.ok({ t: 'group_create', name: 'Side', users: ['bo'] });
  for (const [kind, where, seen] of [
    ['private', to('bo'), to('hal')],
    ['group', to('board', GROUP)],
    ['discussion', to(target, DISCUSSION)],
  ]) {
    const key = { id: (await hal.ok(say(where, '<b>rude</b>'))).id, kind, from: 'hal', to: where.target };
    assert.deepEqual(JSON.parse((await until(() => call('messages.content', key))).content), {
      content: '<b>rude</b>',
    });
    await fails('messages.content', { ...key, from: 'bo', to: (seen ?? where).target }, 'unknown_message');
    await hal.ok({ t: 'edit', ...where, id: key.id, content: { content: 'ruder' } });
    const { content, edited } = await call('messages.content', key);
    assert.deepEqual([JSON.parse(content), typeof edited], [{ content: 'ruder' }, 'number']);
    await call('messages.recall', key);
    await until(
      passes(async () =>
        assert.equal((await messages(bo, seen ?? where)).find(({ id }) => id === key.id)?.recalled, true),
      ),
    );
    await until(passes(async () => assert.equal((await find({ id: key.id }))[0].isRecalled, true)));
    assert.doesNotMatch((await root.try('messages.content', { app, ...key })).text, /rude/);
  }
  const key = { id: (await hal.ok(say(to('bo'), 'my diary'))).id, kind: 'private', from: 'hal', to: 'bo' };
  await until(
    passes(async () =>
      assert.match(JSON.stringify(await root.rows('users.export', { app, user: 'hal' }, 'items')), /my diary/),
    ),
  );
  await call('users.erase', { user: 'hal' });
  for (const node of [east, west])
    await until(passes(() => root.at(node.admin).refused('messages.content', { app, ...key }, 'unknown_message')));
});

test('a system message reaches its receivers, and a broadcast everybody', async (t) => {
  const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((id) => device(t, west, id)));
  await fails('messages.send', { from: 'hr', to: ['ann', 'Bo'], text: 'mistyped' }, 'unknown_user');
  await fails('messages.send', { from: 'hr', to: ['ann'], text: ' ' }, 'invalid');
  await fails('messages.broadcast', { from: 'hr', to: ['ann'], text: 'not for all' }, 'invalid');
  await call('messages.send', { from: 'hr', to: ['ann', 'bo'], text: '"发薪" day' });
  await call('messages.broadcast', { from: 'hr', text: 'fire drill' });
  const expected = [['"发薪" day', 'fire drill'], ['"发薪" day', 'fire drill'], ['fire drill']];
  await until(
    passes(async () =>
      assert.deepEqual(await Promise.all([ann, bo, cy].map((one) => texts(one, to('hr', SYSTEM)))), expected),
    ),
  );
  const [drill, notice] = await find({ from: 'hr', to: 'ann' });
  assert.equal(notice.kind, 'system');
  await call('messages.recall', notice);
  await until(passes(async () => assert.equal((await messages(ann, to('hr', SYSTEM)))[0].recalled, true)));
  assert.deepEqual(await texts(bo, to('hr', SYSTEM)), expected[1]);
  await call('messages.recall', drill);
  await until(passes(async () => assert.equal((await messages(cy, to('hr', SYSTEM)))[0].recalled, true)));
});

test('texts that are too long for a key of the store are refused', async () => {
  const long = 'z'.repeat(70_000);
  for (const [name, fields] of [
    ['users.list', { text: long }],
    ['users.list', { state: 'removed', after: long }],
    ['groups.show', { group: 'board', after: long }],
    ['audit.list', { after: long }],
    ['events.list', { after: long }],
    ['events.retry', { id: long }],
    ['events.discard', { id: long }],
  ])
    await fails(name, fields, 'invalid');
});

test('mutes of a member and of a whole group or discussion', async (t) => {
  const [ann, bo] = [await device(t, west, 'ann'), await device(t, west, 'bo')];
  await call('groups.add', { group: 'choir', name: 'Choir', users: ['ann', 'bo'] });
  const { target } = await ann.ok({ t: 'group_create', name: 'Duet', users: ['bo'] });
  for (const where of [to('choir', GROUP), to(target, DISCUSSION)]) {
    const group = where.target;
    const expectAnswers = (...codes) =>
      until(
        passes(async () => {
          assert.deepEqual(
            await Promise.all([ann, bo].map(async (one) => (await one.ask(say(where, 'la'))).code ?? 'ok')),
            codes,
          );
        }),
      );
    await until(passes(() => call('groups.mute', { group, user: 'bo', seconds: 3600 })));
    await expectAnswers('ok', 'muted');
    const hours = (await call('groups.show', { group })).members.map(
      ({ mutedUntil }) => mutedUntil && Math.round((mutedUntil - Date.now()) / 3_600_000),
    );
    assert.deepEqual(hours, [null, 1]);
    await call('groups.unmute', { group, user: 'bo' });
    await expectAnswers('ok', 'ok');
    await call('groups.mute', { group });
    await expectAnswers('muted', 'muted');
    assert.equal((await call('groups.show', { group })).isMuted, true);
    await call('groups.unmute', { group });
    await expectAnswers('ok', 'ok');
    await fails('groups.mute', { group, user: 'nobody' }, 'unknown_user');
    await fails('groups.mute', { group, seconds: 60 }, 'invalid');
  }
});

test('a new app works on all nodes, and a rotation keeps or ends its tokens', async () => {
  const { key, secret } = await root.call('apps.create', { name: 'Shop' });
  assert.deepEqual(
    (await root.call('session')).apps.find((one) => one.key === key),
    { key, name: 'Shop', disabled: false, hasUsers: false, hidesStrangers: false },
  );
  for (const taken of [key, app]) await root.refused('apps.create', { name: 'Again', key: taken }, 'conflict');
  await root.refused('apps.create', { name: 'Bad', key: 'a b' }, 'invalid');
  await root.refused('users.list', {}, 'invalid');
  const token = await until(() => new Backend(west, `${key}:${secret}`).token('ann'));
  const statusWith = async (one) =>
    (await new Backend(west, `${key}:${one}`).try('user/info', { userId: 'ann' })).status;
  const second = (await root.call('apps.rotate', { app: key, overlap: 3600 })).secret;
  await until(
    passes(async () =>
      assert.deepEqual(
        [await statusWith(secret), await statusWith(second), await admission(west, token)],
        [200, 200, 'welcome'],
      ),
    ),
  );
  const third = (await root.call('apps.rotate', { app: key, overlap: 0 })).secret;
  await until(
    passes(async () => assert.deepEqual(await Promise.all([secret, second, third].map(statusWith)), [401, 401, 200])),
  );
  assert.equal(await admission(west, token), 'bad_token');
  assert.equal((await root.at(west.admin).call('apps.secrets', { app: key })).secret, third);
  await root.call('apps.set', { app: key, settings: { disabled: true } });
  await root.refused('users.invite', { app: key, users: [{ id: 'bo' }] }, 'conflict');
  await until(passes(async () => assert.deepEqual(ids((await root.call('users.list', { app: key })).users), ['ann'])));
});

test('sensitive words block and replace', async (t) => {
  const ann = await device(t, east, 'ann');
  await call('words.add', { words: [{ word: 'forbidden' }, { word: '笨蛋', replacement: '**' }] });
  const listed = async () =>
    (await call('words.list')).words.map(({ word, replacement }) => [word, replacement]).sort();
  assert.deepEqual(await listed(), [
    ['forbidden', null],
    ['笨蛋', '**'],
  ]);
  await until(passes(() => refused(ann, say(to('bo'), 'it is forbidden'), 'sensitive_word')));
  assert.equal((await ann.ok(say(to('bo'), '你这个笨蛋'))).content.content, '你这个**');
  await call('words.remove', { words: ['forbidden'] });
  assert.deepEqual(await listed(), [['笨蛋', '**']]);
  await until(passes(() => ann.ok(say(to('bo'), 'it is forbidden'))));
  for (const words of [[], [{ word: '' }], Array(51).fill({ word: 'a' })])
    await fails('words.add', { words }, 'invalid');
});

test('each webhook can be tested, with the headers and the signature of a real request', async () => {
  const hooks = ['messages', 'presence', 'rooms', 'contacts', 'reports', 'before_send'];
  const { key } = await root.call('apps.create', { name: 'Hooks' });
  const errorOf = async (webhook) => (await root.call('webhooks.test', { app: key, webhook })).error;
  for (const webhook of hooks) assert.equal(typeof (await errorOf(webhook)), 'string', `${webhook} has no URL`);
  await root.call('apps.set', {
    app: key,
    settings: { ...endpoint.settings(...hooks), 'webhooks.headers': { Authorization: 'Bearer sesame' } },
  });
  for (const webhook of hooks) assert.equal(await errorOf(webhook), null, webhook);
  const seen = endpoint.requests.map(({ hook, headers }) => [
    hook,
    headers.authorization,
    /^v1,/.test(headers['webhook-signature']),
  ]);
  assert.deepEqual(
    seen,
    hooks.map((hook) => [hook, 'Bearer sesame', true]),
  );
  endpoint.status = 500;
  for (const webhook of hooks) assert.match(await errorOf(webhook), /500/);
  assert.deepEqual((await root.call('events.list', { app: key })).events, []);
  await root.refused('webhooks.test', { app: key, webhook: 'other' }, 'invalid');
});

test('a test notification reaches the push service', async () => {
  assert.deepEqual((await call('push.test', { user: 'cy' })).results, []);
  const subscription = await absent(east, service, 'ivy');
  const outcomes = async () =>
    (await call('push.test', { user: 'ivy' })).results.map(({ service: name, device: of, accepted, gone }) => [
      name,
      of,
      accepted,
      gone,
    ]);
  assert.deepEqual(await outcomes(), [['webpush', 'phone', true, false]]);
  assert.equal((await subscription.next()).user, 'ivy');
  subscription.answers.push([410]);
  assert.deepEqual(await outcomes(), [['webpush', 'phone', false, true]]);
});

test('any call of the server API can be tried, and nothing else', async () => {
  const calls = (await root.call('api.list')).subjects.flatMap((subject) => subject.calls);
  assert.deepEqual(
    calls.find(({ path }) => path === 'user/info').parameters.map(({ name, required }) => [name, required]),
    [['userId', true]],
  );
  const answer = async (fields) => {
    const { status, body } = await call('api.call', fields);
    return { status, ...JSON.parse(body) };
  };
  await answer({
    path: 'group/create',
    parameters: [
      ['groupId', 'a&b'],
      ['groupName', '甲=乙'],
      ['userId', 'ann'],
      ['userId', 'bo'],
    ],
  });
  const { group, members } = await call('groups.show', { group: 'a&b' });
  assert.deepEqual([group.name, ids(members)], ['甲=乙', ['ann', 'bo']]);
  const info = await answer({ path: '/user/info.json', json: '{"userId":"ann"}' });
  assert.deepEqual([info.status, info.userName], [200, 'ann']);
  const incomplete = await answer({ path: 'user/info' });
  assert.deepEqual([incomplete.status, /userId/.test(incomplete.errorMessage)], [400, true]);
  for (const path of ['', 'v1/dev/login', 'user/../drain', 'user/info?userId=ann', `${east.admin}/status`])
    await fails('api.call', { path }, 'invalid');
});

test('events that were set aside are listed, sent again and discarded', async () => {
  const list = async (node) => (await root.at(node.admin).call('events.list', { app: 'picky' })).events;
  for (const node of [east, west])
    await until(passes(async () => assert.deepEqual(ids(await list(node)).sort(), [...failing].sort())));
  for (const { webhook, reason } of await list(east))
    assert.deepEqual([webhook, /422/.test(reason)], ['messages', true]);
  const { webhook } = await root.call('messages.why', {
    app: 'picky',
    id: failing[0],
    kind: 'private',
    from: 'ann',
    to: 'bo',
  });
  assert.deepEqual([webhook.state, /422/.test(webhook.reason)], ['set_aside', true]);
  await until(
    passes(async () =>
      assert.ok(
        (await root.call('overview')).nodes.some(({ problems }) => problems.some(({ kind }) => kind === 'webhook')),
      ),
    ),
  );
  const [first, second] = failing.map((id) => ({ app: 'picky', id }));
  assert.match(await root.refused('events.retry', first, 'conflict'), /422/);
  await fails('events.retry', { id: first.id }, 'not_found');
  picky.status = 200;
  picky.requests.length = 0;
  await root.at(west.admin).call('events.retry', first);
  await root.call('events.discard', second);
  assert.deepEqual(
    picky.requests.map(({ headers }) => headers['webhook-id']),
    [`msg_${first.id}`],
  );
  for (const node of [east, west]) await until(passes(async () => assert.deepEqual(await list(node), [])));
  await root.refused('events.retry', second, 'not_found');
});

test('the overview shows a node fail and return, and its charts outlast the restart', async () => {
  const nodes = async () => Object.fromEntries((await root.call('overview')).nodes.map((node) => [node.name, node]));
  const expectHealth = () =>
    until(
      passes(async () => {
        // A webhook counts as failing for a while after its last failure.
        const isOfNode = ({ kind }) => kind !== 'webhook';
        const summary = Object.values(await nodes()).map(({ name, status, problems }) => [
          name,
          status.nodes.map(({ link }) => link),
          problems.filter(isOfNode),
        ]);
        assert.deepEqual(summary, [
          ['east', ['up'], []],
          ['west', ['up'], []],
        ]);
      }),
    );
  await expectHealth();
  const charts = await until(async () => {
    const history = await root.call('history', { hours: 1 });
    assert.deepEqual(
      history.nodes.map(({ name, samples }) => [name, samples.some((sample) => sample.messages > 0)]),
      [
        ['east', true],
        ['west', true],
      ],
    );
    return history;
  });
  assert.deepEqual(
    [charts.to - charts.from, charts.step, (await root.call('history', { hours: 24 })).step],
    [3_600_000, 15_000, 300_000],
  );
  for (const { at, used, free } of charts.nodes.flatMap(({ samples }) => samples))
    assert.ok(at > charts.from && at <= charts.to && used > 0 && free > 0);
  for (const hours of [0, 25]) await root.refused('history', { hours }, 'invalid');

  await west.kill();
  const { messageUID: id } = await backend.send('ann', 'bo', 'meanwhile');
  await until(
    passes(async () => {
      const all = await nodes();
      assert.deepEqual(Object.keys(all), ['east']);
      assert.ok(
        all.east.problems.some(({ kind, text }) => ['no_link', 'silent_peer'].includes(kind) && text.includes('west')),
        JSON.stringify(all.east.problems),
      );
      assert.deepEqual(
        all.east.problems.map(({ text }) => text),
        all.east.status.problems,
      );
    }),
  );
  assert.deepEqual((await call('users.show', { user: 'ann' })).unreachable, ['west']);
  const why = await call('messages.why', { id, kind: 'private', from: 'ann', to: 'bo' });
  assert.deepEqual(why.nodes.map(({ name, has, error }) => [name, has, typeof error]).sort(), [
    ['east', true, 'undefined'],
    ['west', undefined, 'string'],
  ]);
  await until(
    passes(async () => {
      const later = await call('messages.why', { id, kind: 'private', from: 'ann', to: 'bo' });
      assert.equal(later.nodes.find(({ name }) => name === 'west').reason, 'not_linked');
    }),
  );

  await west.start();
  await expectHealth();
  const [earlier, later] = [charts, await root.call('history', { hours: 1 })].map(
    (history) => history.nodes[1].samples,
  );
  assert.deepEqual(later[0], earlier[0]);
});

test('the role read does not see the reason of a back end, which can quote the message', async (t) => {
  const judge = createServer((request, response) => response.end('{"pass":0,"extra":"contains HIDDEN"}')).listen(
    0,
    '127.0.0.1',
  );
  t.after(() => judge.close());
  await once(judge, 'listening');
  const url = `http://127.0.0.1:${judge.address().port}/`;
  await call('apps.set', { settings: { 'webhooks.before_send': url, 'webhooks.before_send_timeout': 10 } });
  t.after(() => call('apps.set', { settings: { 'webhooks.before_send': null, 'webhooks.before_send_timeout': null } }));
  const cy = await device(t, east, 'cy');
  assert.equal((await cy.ask(say(to('bo'), 'HIDDEN'))).code, 'not_allowed');
  const reader = await root.admit({ name: 'reader', role: 'read' });
  const reason = async (login) => (await login.call('users.show', { app, user: 'cy' })).refusals[0].reason;
  assert.match(await reason(root), /^not_allowed: contains HIDDEN/);
  assert.match(await reason(reader), /^not_allowed: a rule or the back end/);
});
