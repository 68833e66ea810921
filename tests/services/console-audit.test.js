/** The audit log, on two nodes. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { withToken } from '../support/admin.js';
import { passes, until } from '../support/wait.js';
import { Caller, OPERATOR, Site, administrator } from './support/console.js';

const app = 'test';

const site = new Site();
let east, west, root;

before(async () => {
  [east, west] = await site.open();
  root = await administrator(east);
  await east.backend.register(['ann', 'bo']);
});

after(() => site.close());

const entries = (fields, login = root) => login.rows('audit.list', fields, 'entries');
/** The lines of somebody, oldest first. */
const linesOf = async (who, fields) =>
  (await entries({ text: who, ...fields }))
    .filter((entry) => entry.who === who)
    .reverse()
    .map(line);

function line({ action, app: key, target, isChange, failed }) {
  return [isChange ? 'change' : 'read', action, key && `[${key}]`, target, failed && `failed: ${failed}`]
    .filter(Boolean)
    .join(' ');
}

test('the log says who has changed, read and tried what, on every node', async () => {
  const began = Date.now();
  const [ida, rex] = [await root.admit({ name: 'Ida', role: 'all' }), await root.admit({ name: 'Rex', role: 'read' })];
  await ida.call('overview');
  await ida.call('users.show', { user: 'ann' });
  await ida.call('users.ban', { user: 'ann', seconds: 60 });
  await ida.refused('users.ban', { user: 'nobody' }, 'unknown_user');
  await ida.at(west.admin).call('users.unban', { user: 'ann' });
  await ida.call('sign-out');
  await rex.refused('users.erase', { user: 'bo' }, 'forbidden');
  await until(
    passes(async () =>
      assert.deepEqual(await linesOf('Ida'), [
        'change sign-in role=all via=link',
        'read users.show [test] user=ann',
        'change users.ban [test] user=ann seconds=60',
        'change users.ban [test] user=nobody failed: unknown_user',
        'change users.unban [test] user=ann',
        'change sign-out',
      ]),
    ),
  );
  assert.deepEqual(await linesOf('Rex'), [
    'change sign-in role=read via=link',
    'change users.erase [test] user=bo failed: forbidden',
  ]);
  assert.ok((await linesOf('root')).includes('change logins.link role=read name=Rex'));
  const [{ at, via, address, node }] = await entries({ text: 'users.unban' });
  assert.deepEqual([via, address, node], ['console', '127.0.0.1', 'west']);
  assert.ok(at >= began && at <= Date.now() + 1000);
  const changes = await entries({ changesOnly: true });
  await until(passes(async () => assert.deepEqual(await west.commands.rows('audit', '--changes'), changes)));
  assert.match(
    await west.commands.run('audit', '--search', 'nobody'),
    /^TIME +WHO +VIA +APP +ACTION +TARGET\n.* UTC +Ida +console +test +users.ban \(failed: unknown_user\) +user=nobody$/,
  );
});

test('commands are recorded with the account that runs them', async () => {
  const { messageUID } = await east.backend.send('ann', 'bo', 'hello');
  const copy = join(site.directory, 'copy');
  const since = Date.now();
  const expected = [];
  for (const [words, entry] of [
    [['user', 'remove', '--user', 'bo'], 'change users.remove [test] user=bo'],
    [['user', 'restore', '--user', 'bo'], 'change users.restore [test] user=bo'],
    [['user', 'erase', '--user', 'Bo', '--yes'], 'change users.erase [test] user=Bo failed: unknown_user'],
    [['user', 'export', '--user', 'bo'], 'read users.export [test] user=bo'],
    [
      ['group', 'add', '--group', 'club', '--name', 'Club', '--user', 'ann', '--user', 'bo'],
      'change groups.add [test] users=ann,bo group=club',
    ],
    [['invite', '--user', 'cy'], 'change users.invite [test] user=cy'],
    [['token', '--user', 'ann'], 'change tokens.create [test] user=ann'],
    [['why', messageUID], `read messages.why [test] id=${messageUID}`],
    [['push', 'test', '--app', 'test', '--user', 'ann'], 'change push.test [test] user=ann'],
    [['app', 'show', '--show-secret'], 'read apps.secrets [test]'],
    [['app', 'set', 'test', 'name=Team'], 'change apps.set [test] settings=name'],
    [['app', 'create', '--key', 'shop'], 'change apps.create [shop] key=shop'],
    [['app', 'rotate', 'shop'], 'change apps.rotate [shop]'],
    [['backup', copy], `change backup directory=${copy}`],
  ]) {
    await east.commands.try(...words);
    expected.push(entry);
  }
  const recorded = (await entries({ since })).filter(({ via }) => via === 'command').reverse();
  assert.deepEqual([...new Set(recorded.map(({ who }) => who))], [OPERATOR]);
  // An export has an entry for each page.
  assert.deepEqual([...new Set(recorded.map(line))], expected);
});

test('the log has each route that changes something, also if it fails', async () => {
  const since = Date.now();
  const routes = {
    '/backup': 'backup',
    '/forget': 'forget',
    '/webhooks/retry': 'events.retry',
    '/webhooks/discard': 'events.discard',
    '/push/test': 'push.test',
  };
  for (const path of Object.keys(routes)) await (await withToken(east, 'POST', path)).text();

  const recorded = (await entries({ since })).filter(({ via, who }) => via === 'command' && !who);
  assert.deepEqual(recorded.map(({ action }) => action).sort(), Object.values(routes).sort());
});

test('the log has no contents, values or secrets', async () => {
  const { messageUID: id } = await east.backend.send('ann', 'bo', 'HIDDEN');
  const created = await root.call('apps.create', { name: 'HIDDEN' });
  const rotated = await root.call('apps.rotate', { app: created.key, overlap: 0 });
  const { link } = await root.call('logins.link', { name: 'guest', role: 'read' });
  const { invitations } = await root.call('users.invite', { app, users: [{ id: 'di', name: 'HIDDEN' }] });
  const publish = { fromUserId: 'ann', toUserId: 'bo', objectName: 'RC:TxtMsg', content: '{"content":"HIDDEN"}' };
  for (const [name, fields] of [
    ['messages.content', { id, kind: 'private', from: 'ann', to: 'bo' }],
    ['messages.send', { from: 'hr', to: ['ann'], text: 'HIDDEN' }],
    ['messages.broadcast', { from: 'hr', text: 'HIDDEN' }],
    ['api.call', { path: 'message/private/publish', parameters: Object.entries(publish) }],
    ['api.call', { path: 'message/private/publish', json: JSON.stringify(publish) }],
    ['users.list', { text: 'HIDDEN' }],
    ['words.add', { words: [{ word: 'HIDDEN' }] }],
    ['apps.set', { settings: { 'webhooks.headers': { Authorization: 'HIDDEN' } } }],
  ])
    await root.call(name, { app, ...fields });
  await root.refused('apps.set', { app, settings: { 'webhooks.messages': 'HIDDEN' } }, 'invalid');
  await new Caller(east.admin, 'HIDDEN').refused('users.list', { app }, 'unauthorized');
  const log = JSON.stringify(await entries());
  for (const secret of ['HIDDEN', created.secret, rotated.secret, link, root.token, invitations[0].link.split('=')[1]])
    assert.ok(!log.includes(secret), secret);
  const lines = await linesOf('root');
  assert.ok(lines.includes(`read messages.content [test] from=ann to=bo id=${id}`));
  assert.equal(
    lines.filter((text) => text === 'change api.call [test] path=message/private/publish fromUserId=ann toUserId=bo')
      .length,
    2,
  );
});

test('no argument keeps an id out of an entry, and a refused call is marked', async () => {
  const sly = await root.admit({ name: 'sly', role: 'all' });
  const { messageUID: id } = await east.backend.send('ann', 'bo', 'hi');
  await sly.refused(
    'messages.content',
    { app, id, kind: 'private', from: 'ann', to: 'bo', users: Array(500).fill('cy') },
    'invalid',
  );
  await sly.call('api.call', { app, path: 'user/unblock', parameters: [['userId', 'decoy']], json: '{"userId":"bo"}' });
  await sly.call('api.call', { app, path: 'user/unblock', parameters: [['userId[]', 'cy']] });
  assert.equal((await sly.call('api.call', { app, path: 'user/block', parameters: [['userId', 'cy']] })).status, 400);
  assert.deepEqual(
    (await linesOf('sly')).filter((text) => text.includes('api.call')),
    [
      'change api.call [test] path=user/unblock userId=bo',
      'change api.call [test] path=user/unblock userId[]=cy',
      'change api.call [test] path=user/block userId=cy failed: invalid',
    ],
  );
});

test('a call that only reads is no change, and a plain call fails with its own error', async () => {
  const login = await root.admit({ name: 'Cal', role: 'all' });
  for (const [path, fields] of [
    ['user/info', { userId: 'ann' }],
    ['api/users/unread', { id: 'ann' }],
    ['api/conversations/get', { id: 'missing' }],
  ])
    await login.call('api.call', { app, path, json: JSON.stringify(fields) });
  assert.deepEqual(
    (await linesOf('Cal')).filter((text) => text.includes('api.call')),
    [
      'read api.call [test] path=user/info userId=ann',
      'read api.call [test] path=api/users/unread id=ann',
      'read api.call [test] path=api/conversations/get id=missing failed: not_found',
    ],
  );
});

test('the entry of a new app has its key', async () => {
  const { key } = await root.call('apps.create', { name: 'Blog' });
  const [newest] = await entries({ text: 'apps.create' });
  assert.ok(line(newest).includes(key), line(newest));
});

test('the role app sees only the entries of its app', async () => {
  const manager = await root.admit({ name: 'Sam', role: 'app', app: 'shop' });
  await manager.call('users.invite', { users: [{ id: 'customer' }] });
  await manager.refused('users.show', { app, user: 'ann' }, 'forbidden');
  await manager.refused('audit.list', { app }, 'forbidden');
  const seen = await entries({}, manager);
  assert.deepEqual([...new Set(seen.map((entry) => entry.app))], ['shop']);
  assert.deepEqual(
    seen.filter(({ isChange }) => isChange).map(({ action }) => action),
    ['users.invite', 'sign-in', 'logins.link', 'apps.rotate', 'apps.create'],
  );
  assert.deepEqual(
    (await linesOf('Sam')).filter((text) => text.includes('failed')),
    ['read users.show user=ann failed: forbidden', 'read audit.list failed: forbidden'],
  );
});

test('the log is paged, and searched by text and time', async () => {
  const pat = await root.admit({ name: 'Pat', role: 'all' });
  const users = Array.from({ length: 25 }, (_, n) => `Émile${n}`);
  for (const id of users) await pat.call('users.invite', { app, users: [{ id }] });
  const all = await entries({ text: 'EMILE', limit: 7 });
  assert.deepEqual(
    all.map(({ target }) => target),
    users.map((id) => `users=${id}`).reverse(),
  );
  assert.equal((await root.call('audit.list', { text: 'emile', limit: 7 })).entries.length, 7);
  const [since, latest] = [all[19].at, all[4].at];
  assert.deepEqual(
    await entries({ text: 'emile', since, until: latest, limit: 3 }),
    all.filter(({ at }) => at >= since && at <= latest),
  );
  assert.deepEqual(await entries({ text: 'emile', app: 'shop' }), []);
  assert.deepEqual(await east.commands.rows('audit', '--until', '2020-01-01 08:00+8'), []);
  for (const limit of [0, 1001]) await root.refused('audit.list', { limit }, 'invalid');
});

test('entries outlast a restart, and are deleted on all nodes after retention.audit', async () => {
  const changesAt = (node) => entries({ changesOnly: true }, root.at(node.admin));
  const changes = await changesAt(east);
  await site.restart(west);
  assert.deepEqual(await changesAt(west), changes);

  // East deletes, because the hash of its name is the lower one. West keeps its long retention, so it hides nothing.
  site.configure({ 'retention.audit': (2 / 86_400).toFixed(8) });
  await site.restart(east);
  for (const node of [east, west]) await until(passes(async () => assert.deepEqual(await changesAt(node), [])));
  assert.equal((await root.call('users.show', { app, user: 'ann' })).user.name, 'ann');
});
