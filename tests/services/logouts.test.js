/** Logouts and logins leave records. Their number is limited, and that of a scoped token ends with it. */

import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { job } from '../support/admin.js';
import { inTime } from '../support/time.js';
import { until } from '../support/wait.js';
import { PUBLIC, Site, seconds } from './support/apps.js';
import { post } from './support/devices.js';
import { succeeds } from './support/features.js';
import { withPlainBlocks } from './support/tables.js';

const site = new Site({ count: 2 });
const VIEWER = { rooms: { show: 'read' } };

/** Logs a token out. Returns the status, the header `Retry-After`, and the fields of the answer. */
async function logOut(app, token) {
  const response = await fetch(`${app.node.url}/v1/sign-out`, { method: 'POST', body: JSON.stringify({ token }) });
  return { status: response.status, wait: Number(response.headers.get('retry-after')), ...(await response.json()) };
}

/** Logs out `count` tokens at once, and returns the answers that refuse one, each with its token. */
async function refusedLogouts(app, count, sign) {
  const tokens = await Promise.all(Array.from({ length: count }, (_, n) => sign(n)));
  const answers = await Promise.all(tokens.map(async (token) => ({ token, ...(await logOut(app, token)) })));
  return answers.filter(({ status }) => status !== 200);
}

async function invite(app, id) {
  const { invitations } = await app.operate('users.invite', { users: [{ id }] });
  return invitations[0].link.split('#invite=')[1];
}

/** Signs a device in with an invitation, and returns its token. */
async function signInDevice(app, id) {
  return (await post(app.node, 'sign-in/accept', { invitation: await invite(app, id), key: randomUUID() })).token;
}

/** The name of the record that the logout of a JWT leaves. */
function recordName(token) {
  const [, claims, signature] = token.split('.').map((part) => Buffer.from(part, 'base64url'));
  const { iss, sub, iat } = JSON.parse(claims);
  const issued = Buffer.alloc(8);
  issued.writeBigUInt64BE(BigInt((iat - 5) * 1e6 - signature.readUInt16BE() - 1));
  return createHash('sha256').update(issued).update(`${iss}\0${sub}`).digest('hex').slice(0, 32);
}

function isOnDisk(node, text) {
  const files = readdirSync(node.data, { recursive: true, withFileTypes: true }).filter((file) => file.isFile());
  return files.some((file) => {
    try {
      return withPlainBlocks(readFileSync(join(file.parentPath, file.name))).includes(text);
    } catch (error) {
      assert.equal(error.code, 'ENOENT');
      return false;
    }
  });
}

site.test('the record of a scoped token leaves memory and disk after its exp, and others stay', {}, async (app) => {
  const device = await signInDevice(app, 'bo');
  await site.settled();
  const jobs = site.nodes.map((node) => job(node, 'logout_expiry'));
  for (const expiry of jobs) await expiry.hold();
  const { exp, scoped, others } = await inTime(2000, async () => {
    const exp = seconds() + 3;
    const scoped = await app.sign('ann', { exp, scope: VIEWER });
    const others = [await app.sign('ann', { exp }), await app.sign('ann', { scope: VIEWER })];
    for (const token of [scoped, ...others]) assert.equal((await logOut(app, token)).status, 200);
    return { exp, scoped, others };
  });

  // This route succeeds for an id that the node remembers as signed out.
  const remembers = async (node, token) =>
    (await post(node, 'devices/sign-out', { token: device, id: recordName(token) })).code === undefined;
  async function where(token) {
    await site.settled();
    const places = [];
    for (const node of site.nodes) places.push(await remembers(node, token), isOnDisk(node, recordName(token)));
    return places;
  }
  assert.deepEqual(await where(scoped), [true, true, true, true]);

  await until(() => seconds() > exp, 'the token has expired');
  for (const expiry of jobs) assert.equal((await expiry.run()).error, null);
  for (const expiry of jobs) await expiry.release();
  await site.settled();
  await succeeds(app.node, 'purge');

  assert.deepEqual(await where(scoped), [false, false, false, false]);
  for (const token of others) assert.deepEqual(await where(token), [true, true, true, true]);
});

site.test("a user's logouts are limited, except those of devices, and a refusal says so", PUBLIC, async (app) => {
  const device = await signInDevice(app, 'ann');
  const first = await app.sign('ann');
  await logOut(app, first);

  // A node tells a user's tokens of one second apart by 16 bits, so two of a hundred would often count as one.
  const refused = await refusedLogouts(app, 104, (n) => app.sign('ann', { iat: seconds() - 10 - n }));
  assert.equal(refused.length, 5);
  const [{ status, code, msg, wait, token }] = refused;
  assert.deepEqual([status, code], [429, 'rate_limited']);
  assert.match(msg, /the token is still valid/);
  assert.ok(wait > 0 && wait <= 864, `Retry-After is ${wait}`);
  assert.equal(await app.admission(token), 'welcome');

  assert.equal((await logOut(app, first)).status, 200, 'a repetition stores nothing');
  assert.equal((await logOut(app, device)).status, 200);
  assert.equal(await app.admission(device), 'token_expired');
});

site.test('guests and unregistered viewers share a limit at their address, and users do not', PUBLIC, async (app) => {
  await app.register('ann', 'guest0');
  const began = Date.now();
  const visitor = (n) =>
    n % 2 ? app.sign(`viewer${n}`, { scope: VIEWER }) : app.sign(`guest${n}`, { scope: { ...VIEWER, guest: true } });

  const refused = await refusedLogouts(app, 230, visitor);
  const regained = Math.ceil((Date.now() - began) / 5000);
  assert.ok(refused.length <= 30 && refused.length >= 30 - regained, `${refused.length} are refused`);
  assert.equal((await logOut(app, await app.sign('ann', { scope: VIEWER }))).status, 200);
});

site.test('repeating a logout or the use of an invitation stores nothing more', {}, async (app) => {
  const items = async () => (await site.settled(), (await app.node.status()).items);
  const request = { invitation: await invite(app, 'ann'), key: randomUUID() };
  const { token } = await post(app.node, 'sign-in/accept', request, 'Firefox/140.0');

  const before = await items();
  for (const browser of ['Chrome/140.0', 'Firefox/140.0'])
    assert.equal((await post(app.node, 'sign-in/accept', request, browser)).token, token);
  assert.equal(await items(), before);

  await refusedLogouts(app, 20, () => token);
  assert.equal(await items(), before + 2, 'the logout, and the removal of the device');
});
