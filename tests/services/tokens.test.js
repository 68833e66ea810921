/** Tokens that a back end signs itself, here with the library `jose`: which are accepted, and what they store. */

import assert from 'node:assert/strict';
import { createHmac, generateKeyPairSync } from 'node:crypto';
import { SignJWT, UnsecuredJWT } from 'jose';
import { CONTACTS, PUBLIC, SECRET, Site, room, seconds } from './support/apps.js';
import { request } from './support/files.js';
import { file } from './support/migrate.js';
import { say, to } from './support/wire.js';

const site = new Site();
const SHOW = room('show');

const isRegistered = async (app, userId) => (await app.backend.try('user/info', { userId })).code === 200;
const nameOf = async (app, userId) => (await app.call('user/info', { userId })).userName;

site.test('a JWT without a scope is an ordinary token, and registers its user', {}, async (app) => {
  const picture = 'https://example.com/ann.png';
  const ann = await app.connectWith(await app.sign('ann', { name: '安', picture }));
  const { user, name, portrait, rights } = ann.welcome;
  assert.deepEqual({ user, name, portrait }, { user: 'ann', name: '安', portrait: picture });
  assert.deepEqual(rights, { public: false, reports: false, forbidden: [], expires: rights.expires });
  assert.ok(rights.expires > Date.now());

  const bo = await app.connect('bo');
  assert.deepEqual(await bo.names(['ann']), ['安']);
  await ann.say(to('bo'), 'hi');
  assert.equal((await bo.next(({ t }) => t === 'msg')).m.from, 'ann');
});

site.test('welcome has the scope and its end', {}, async (app) => {
  const exp = seconds() + 600;
  const { rights } = (await app.scoped('ann', { groups: true, rooms: { show: 'read' } }, { exp })).welcome;

  assert.equal(rights.expires, exp * 1000);
  assert.equal(rights.public, false);
  const granted = Object.entries(rights.scope).filter(([, value]) => value !== false);
  assert.deepEqual(Object.fromEntries(granted), { groups: true, rooms: { show: 'read' } });
});

site.test('the usual forms of claims are accepted', {}, async (app) => {
  const forms = [
    { aud: ['shop', 'hongyan'] },
    { iat: seconds() + 3 },
    { iat: seconds() - 0.5, exp: seconds() + 600.5 },
    { nbf: seconds() - 1 },
    { name: null, picture: null, jti: undefined },
    { role: 'customer' },
    { scope: [] },
    { scope: { private: [42], rooms: [] } },
  ];
  for (const claims of forms)
    assert.equal(await app.admission(await app.sign('ann', claims)), 'welcome', JSON.stringify(claims));
  assert.equal((await app.hello(await app.sign(42))).user, '42');
});

site.test('the error names the claim that is wrong', {}, async (app) => {
  const now = seconds();
  const wrong = [
    [{ iss: undefined }, /iss/],
    [{ iss: 'unknown' }, /iss is not the key of an app/],
    [{ aud: undefined }, /aud must be "hongyan"/],
    [{ aud: 'shop' }, /aud must be "hongyan"/],
    [{ sub: undefined }, /sub/],
    [{ sub: '' }, /sub/],
    [{ sub: 'x'.repeat(65) }, /sub/],
    [{ iat: undefined }, /iat must be a number of seconds/],
    [{ iat: Date.now() }, /iat must be a number of seconds/],
    [{ iat: now + 3000 }, /iat is \d+ s in the future/],
    [{ exp: undefined }, /exp must be a number of seconds/],
    [{ exp: Date.now() + 600_000 }, /exp must be a number of seconds/],
    [{ exp: `${now + 600}` }, /exp must be a number of seconds/],
    [{ exp: 3600 }, /exp must be later than iat/],
    [{ nbf: now + 3000 }, /nbf is \d+ s in the future/],
    [{ name: 'x'.repeat(129) }, /name .* 128/],
    [{ picture: 7 }, /picture/],
    [{ scope: 'read' }, /scope must be an object/],
    [{ scope: null }, /scope must be an object/],
    [{ scope: { room: { show: 'read' } } }, /scope has the unknown key "room"/],
    [{ scope: { groups: 'yes' } }, /scope\.groups/],
    [{ scope: { private: 'bo' } }, /scope\.private/],
    [{ scope: { rooms: ['show'] } }, /scope\.rooms/],
    [{ scope: { rooms: { show: 'admin' } } }, /scope\.rooms\["show"\]/],
    [{ scope: { bot: true, guest: true } }, /scope\.bot and scope\.guest/],
    [{ padding: 'x'.repeat(7000) }, /exceeds 8192/],
  ];
  for (const [claims, sentence] of wrong) {
    const { code, msg } = await app.hello(await app.sign('ann', claims));
    assert.equal(code, 'bad_token', `${sentence}: ${msg}`);
    assert.match(msg, sentence);
  }

  assert.equal(await app.admission(await app.sign('ann', { iat: now - 20, exp: now - 10 })), 'token_expired');
  const { status, msg } = await request(app.node, await app.sign('ann', { aud: 'shop' }), 'GET', '/v1/files');
  assert.equal(status, 401);
  assert.match(msg, /aud must be/);
  assert.equal(await isRegistered(app, 'ann'), false);
});

site.test('only HS256 with the secret of the app is accepted', [{}, { secret: `${SECRET}-2` }], async (app, other) => {
  const claims = { iss: app.key, aud: 'hongyan', sub: 'ann', iat: seconds(), exp: seconds() + 600 };
  const encode = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const withHmac = (text) => `${text}.${createHmac('sha256', SECRET).update(text).digest('base64url')}`;
  const withHeader = (header) => withHmac(`${encode(header)}.${encode(claims)}`);
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const [header, , signature] = (await app.sign('ann', { scope: {} })).split('.');

  const valid = withHeader({ alg: 'HS256' });
  assert.equal(await app.admission(valid), 'welcome');

  const forged = [
    [new UnsecuredJWT(claims).encode(), /alg must be HS256/],
    [withHeader({ alg: 'none' }), /alg must be HS256/],
    [withHeader({ alg: 'RS256' }), /alg must be HS256/],
    [withHeader({}), /alg must be HS256/],
    [await app.sign('ann', {}, { alg: 'HS512' }), /alg must be HS256/],
    [await new SignJWT(claims).setProtectedHeader({ alg: 'ES256' }).sign(privateKey), /alg must be HS256/],
    [withHeader({ alg: 'HS256', crit: ['x'], x: 1 }), /crit/],
    [await app.sign('ann', {}, { secret: other.secret }), /signature/],
    // Without its scope.
    [`${header}.${encode(claims)}.${signature}`, /signature/],
    [`${header}.${encode(claims)}.`, /signature/],
    // Without the signature, nobody learns which claims are wrong.
    [await app.sign('ann', { aud: 'shop' }, { secret: other.secret }), /signature/],
    [`${valid}=`, /three parts/],
    // A webhook signs `id.time.body` with the same key.
    [withHmac(`${encode({ alg: 'HS256' })}.${encode(claims)}.${encode(claims)}`), /three parts/],
  ];
  for (const [token, sentence] of forged) {
    const { code, msg } = await app.hello(token);
    assert.equal(code, 'bad_token', `${sentence}: ${msg}`);
    assert.match(msg, sentence);
  }
});

site.test(
  'a short secret disables only JWTs, until `app rotate` replaces it',
  { secret: 'x'.repeat(31) },
  async (app) => {
    const { code, msg } = await app.hello(await app.sign('ann'));
    assert.equal(code, 'bad_token');
    assert.match(msg, /hongyan app rotate/);
    assert.equal(await app.admission(await app.token('ann')), 'welcome');

    const { secret } = await app.operate('apps.rotate', { overlap: 3600 });
    assert.equal(await app.admission(await app.sign('ann', {}, { secret })), 'welcome');
    assert.match((await app.hello(await app.sign('ann'))).msg, /hongyan app rotate/);
  },
);

site.test(
  'a visitor who only looks stores nothing, and is registered at the first message',
  { ...PUBLIC, ...CONTACTS },
  async (app) => {
    const host = await app.connect('host');
    await app.createRoom('show');
    await host.enter('show');
    await host.say(SHOW, 'welcome');
    const before = await site.position();

    const visit = async (id, scope) => {
      const visitor = await app.scoped(id, scope, { name: 'Visitor' });
      assert.equal(visitor.welcome.name, 'Visitor');
      assert.equal((await visitor.enter('show')).messages.length, 1);
      assert.deepEqual(await visitor.names(['host']), ['HOST']);
      assert.equal((await visitor.messages(SHOW)).length, 1);
      await visitor.ok({ t: 'blocks' });
      return visitor;
    };
    const viewer = await visit('viewer', { rooms: { '*': 'read' } });
    const guest = await visit('guest', { guest: true, rooms: { show: 'write' } });
    assert.equal(await viewer.outcome({ t: 'room_join', target: 'new' }), 'not_found');
    await viewer.ok({ t: 'room_leave', target: 'show' });
    await guest.ok(say(SHOW, '', { type: 'RC:TypSts' }));
    viewer.device.close();

    assert.deepEqual(await site.position(), before);
    assert.deepEqual([await isRegistered(app, 'viewer'), await isRegistered(app, 'guest')], [false, false]);

    await guest.say(SHOW, 'hello');
    assert.notDeepEqual(await site.position(), before);
    assert.deepEqual(await host.names(['guest']), ['Visitor']);
  },
);

site.test('a look-up of names does not tell whether a visitor is connected', PUBLIC, async (app) => {
  await app.createRoom('show');
  const guest = await app.scoped('guest', { guest: true, rooms: { show: 'write' } }, { name: 'Gus' });
  const moderator = await app.scoped('mod', { rooms: { show: 'moderate' } }, { name: 'Mo' });
  for (const one of [guest, moderator]) await one.enter('show');
  await moderator.ok({ t: 'room_info', target: 'show', limit: 10 });

  assert.deepEqual(await moderator.names(['guest']), []);
  await guest.say(SHOW, 'hello');
  assert.deepEqual(await moderator.names(['guest']), ['Gus']);
});

site.test('a name has the time of its token, so that an old token undoes no renaming', {}, async (app) => {
  const named = (name, age) => app.sign('ann', { name, iat: seconds() - age });
  const [oldest, old, newer] = [await named('Oldest', 300), await named('Old', 200), await named('Newer', 100)];
  const nameAfter = async (token) => [(await app.hello(token)).name, await nameOf(app, 'ann')];

  assert.deepEqual(await nameAfter(old), ['Old', 'Old']);
  assert.deepEqual(await nameAfter(oldest), ['Old', 'Old']);
  assert.deepEqual(await nameAfter(newer), ['Newer', 'Newer']);
  assert.deepEqual(await nameAfter(await app.sign('ann')), ['Newer', 'Newer']);

  const beforeRenaming = await named('Before', 1);
  await app.call('user/refresh', { userId: 'ann', name: 'Renamed' });
  assert.deepEqual(await nameAfter(beforeRenaming), ['Renamed', 'Renamed']);
  assert.deepEqual(await nameAfter(await named('Latest', -3)), ['Latest', 'Latest']);
});

site.test('imported tokens that are JWTs of another issuer still work', {}, async (app) => {
  const foreign = (user, claims, alg) =>
    app.sign(user, claims, { secret: 'the-secret-of-the-previous-service-of-the-shop', alg });
  const tokens = {
    ann: await foreign('7', { iss: 'previous', aud: undefined }),
    bo: await foreign('8', { iss: app.key, iat: 1_600_000_000, exp: 1_600_003_600 }),
    cy: await foreign('9', { iss: undefined }, 'HS512'),
  };
  assert.equal(await app.admission(tokens.ann), 'bad_token');

  const table = file(app.node, ['userId,token', ...Object.entries(tokens).map((row) => row.join(','))]);
  const { code, text } = await app.node.command('migrate', 'users', '--app', app.key, table);
  assert.equal(code, 0, text);

  for (const [user, token] of Object.entries(tokens)) assert.equal((await app.hello(token)).user, user);
  assert.equal((await app.vendor('ann', tokens.ann)).status, 0);
});
