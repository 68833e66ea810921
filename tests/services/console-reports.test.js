/**
 * What the console shows of a report besides its copy: the files, and the messages around it. And a ban that deletes
 * messages.
 */

import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { PUBLIC, Site, group, room } from './support/apps.js';
import { Caller } from './support/console.js';
import { numbered } from './support/contacts.js';
import { PNG, download, request } from './support/files.js';
import { newId, to } from './support/wire.js';

const site = new Site();
const [CLUB, SHOW] = [group('club'), room('show')];
const PAGE = Buffer.from('<html><script>alert(1)</script></html>');

const cases = async (app) => (await app.operate('reports.list')).cases;
const textOf = ({ content, isRecalled }) => (isRecalled ? 'recalled' : JSON.parse(content).content);

/** A login that manages this app. */
async function manager(app) {
  const { link } = await app.operate('logins.link', { name: app.key, role: 'app' });
  return new Caller(app.node.admin).useLink(link);
}

/** Returns the response with the file, and its bytes. */
async function open(login, id, file) {
  const response = await fetch(`${login.base}/console/api/reports.file`, {
    method: 'POST',
    headers: { 'hongyan-console-token': login.token },
    body: JSON.stringify({ id, file }),
  });
  return { status: response.status, headers: response.headers, bytes: Buffer.from(await response.arrayBuffer()) };
}

/** eve sends bo a file, and bo reports it. Returns the link, and eve's token. */
async function reportFile(app, type, field, name, bytes) {
  const [eve, bo] = await app.users('eve', 'bo');
  const { url } = await app.upload(eve.token, name, bytes);
  const { id } = await eve.ok({ t: 'send', ...to('bo'), id: newId(), type, content: { [field]: url } });
  await bo.ok({ t: 'report', ...to('eve'), id });
  await site.settled();
  return { url, token: eve.token };
}

site.test(
  'the console opens a reported picture after its sender has deleted it, until the report is closed',
  PUBLIC,
  async (app) => {
    const { url, token } = await reportFile(app, 'RC:ImgMsg', 'imageUri', 'abuse.png', PNG);
    const unreported = basename((await app.upload(token, 'other.png', PNG)).url);
    await request(app.node, token, 'DELETE', `/v1/files/${basename(url)}`);
    assert.equal((await download(url)).status, 410);

    const login = await manager(app);
    const [{ id, files }] = await cases(app);
    assert.deepEqual(files, [basename(url)]);
    assert.deepEqual((await open(login, id, files[0])).bytes, PNG);
    await login.refused('reports.file', { id, file: unreported }, 'not_found');
    await login.refused('reports.file', { id, file: '../apps.toml' }, 'invalid');
    const { entries } = await login.call('audit.list', { text: 'reports.file' });
    assert.equal(entries.find(({ failed }) => !failed).target, `id=${id} file=${files[0]}`);

    await login.call('reports.close', { id });
    await login.refused('reports.file', { id, file: files[0] }, 'not_found');
  },
);

site.test("the console opens a reported person's picture after the person has deleted it", PUBLIC, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  const { url } = await app.upload(eve.token, 'face.png', PNG);
  await app.call('user/refresh', { userId: 'eve', portraitUri: url });
  await bo.ok({ t: 'report_user', user: 'eve' });
  await site.settled();
  await request(app.node, eve.token, 'DELETE', `/v1/files/${basename(url)}`);
  assert.equal((await download(url)).status, 410);

  const [{ id, copies }] = (await app.operate('reports.people')).cases;
  assert.deepEqual((await open(await manager(app), id, copies[0].file)).bytes, PNG);
});

site.test("a reset ends a person's name and pictures, but no file of somebody else", PUBLIC, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo');
  const upload = async ({ token }) => (await app.upload(token, 'face.png', PNG)).url;
  const [reported, current, foreign] = [await upload(eve), await upload(eve), await upload(bo)];
  await app.call('user/refresh', { userId: 'eve', portraitUri: reported });
  await bo.ok({ t: 'report_user', user: 'eve' });
  await site.settled();

  for (const portraitUri of [current, foreign]) {
    await app.call('user/refresh', { userId: 'eve', name: 'Rude', portraitUri });
    const { user } = await app.operate('users.reset-profile', { user: 'eve' });
    assert.deepEqual([user.name, user.portrait], ['', '']);
  }
  const statuses = await Promise.all([reported, current, foreign].map(async (url) => (await download(url)).status));
  assert.deepEqual(statuses, [410, 410, 200]);

  const [{ id, copies }] = (await app.operate('reports.people')).cases;
  assert.deepEqual((await open(await manager(app), id, copies[0].file)).bytes, PNG);
});

site.test(
  'a reported file is only bytes for a browser, and no link reaches the file of another app',
  [{ reports: 'on' }, { reports: 'on' }],
  async (app, other) => {
    const { url } = await reportFile(app, 'RC:FileMsg', 'fileUrl', 'page.html', PAGE);
    const [{ id, files }] = await cases(app);
    const { headers, bytes } = await open(await manager(app), id, files[0]);
    assert.deepEqual(bytes, PAGE);
    assert.equal(headers.get('content-type'), 'application/octet-stream');
    assert.equal(headers.get('x-content-type-options'), 'nosniff');
    assert.match(headers.get('content-disposition'), /^attachment;/);
    assert.match(headers.get('content-security-policy'), /default-src 'none'/);

    const [eve, bo] = await other.users('eve', 'bo');
    const sent = await eve.ok({ t: 'send', ...to('bo'), id: newId(), type: 'RC:FileMsg', content: { fileUrl: url } });
    await bo.ok({ t: 'report', ...to('eve'), id: sent.id });
    const [echo] = await cases(other);
    await (await manager(other)).refused('reports.file', { id: echo.id, file: files[0] }, 'file_gone');
  },
);

site.test('the context has five messages on each side, and none that the reporter cannot see', PUBLIC, async (app) => {
  const [eve, bo] = await app.users('eve', 'bo', 'cy');
  await app.createGroup('club', ['eve', 'cy']);
  await eve.say(CLUB, 'before the join');
  await app.call('group/join', { groupId: 'club', groupName: 'club', userId: 'bo' });
  await eve.ok({ t: 'edit', ...(await eve.say(CLUB, 'original')), content: { content: 'edited' } });
  await eve.ok({ t: 'recall', ...(await eve.say(CLUB, 'mistake')) });
  await app.publish('eve', CLUB, 'only for cy', { toUserId: 'cy' });
  await bo.ok({ t: 'report', ...(await eve.say(CLUB, 'abuse')) });
  const later = numbered('later', 6);
  for (const text of later) await bo.say(CLUB, text);

  const [{ id }] = await cases(app);
  const { reader, before, after } = await app.operate('reports.context', { id });
  assert.deepEqual(reader, { id: 'bo', name: 'BO' });
  assert.deepEqual(before.map(textOf), ['edited', 'recalled']);
  assert.deepEqual(after.map(textOf), later.slice(0, 5));
  assert.doesNotMatch(JSON.stringify(before), /mistake/);
});

site.test("a ban or a removal deletes the user's recent messages only on request", PUBLIC, async (app) => {
  const [eve, fay, bo] = await app.users('eve', 'fay', 'bo');
  await app.createRoom('show');
  await app.createGroup('club', ['eve', 'fay', 'bo']);
  for (const user of [eve, fay, bo]) await user.enter('show');
  for (const where of [SHOW, CLUB]) {
    await eve.say(where, 'of eve');
    await fay.say(where, 'of fay');
  }

  assert.deepEqual(await app.operate('rooms.ban', { room: 'show', user: 'fay' }), {});
  assert.deepEqual(await app.operate('groups.remove', { group: 'club', users: ['fay'] }), {});
  const deleting = { deleteMessages: true };
  assert.deepEqual(await app.operate('rooms.ban', { room: 'show', user: 'eve', ...deleting }), { deleted: 1 });
  assert.deepEqual(await app.operate('groups.remove', { group: 'club', users: ['eve'], ...deleting }), { deleted: 1 });

  for (const where of [SHOW, CLUB])
    assert.deepEqual(JSON.stringify(await bo.messages(where)).match(/of \w+/g), ['of fay']);
});

site.test(
  'the console learns the running penalties of users, in the app and in one place each',
  PUBLIC,
  async (app) => {
    const FOR_EVER = Date.UTC(9999, 0);
    await app.users('eve', 'bo');
    await app.operate('groups.add', { group: 'club', name: 'Club', users: ['eve', 'bo'] });
    await app.operate('groups.mute', { group: 'club', user: 'eve', seconds: 3600 });
    await app.operate('users.ban', { user: 'eve' });

    const of = [
      { user: 'eve', group: 'club' },
      { user: 'eve', room: 'club' },
      { user: 'bo', group: 'club' },
      { user: 'nobody' },
    ];
    const [inGroup, inRoom, ...others] = (await app.operate('users.penalties', { of })).penalties;
    assert.ok(inGroup.bannedFromApp > FOR_EVER);
    assert.ok(inGroup.muted > Date.now());
    assert.ok(inGroup.muted < FOR_EVER);
    assert.deepEqual(inRoom, { bannedFromApp: inGroup.bannedFromApp, muted: null, banned: null });
    assert.deepEqual(others, Array(2).fill({ bannedFromApp: null, muted: null, banned: null }));

    await app.operate('groups.remove', { group: 'club', users: ['bo'] });
    assert.deepEqual(
      (await app.operate('users.penalties', { of })).penalties.map(({ isOutside }) => isOutside),
      [undefined, undefined, true, undefined],
    );

    const login = await manager(app);
    for (const invalid of [[], Array(1001).fill({ user: 'eve' }), [{ user: 'eve', group: 'club', room: 'show' }]])
      await login.refused('users.penalties', { of: invalid }, 'invalid');
  },
);
