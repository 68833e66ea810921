/** What a logout or a change of user removes and ends. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accountOf } from '../element/account.js';
import { afterLogout, afterNaming, namedBy } from '../element/device/departure.js';

const jwt = (claims) => `e30.${Buffer.from(JSON.stringify({ aud: 'hongyan', ...claims })).toString('base64url')}.x`;
const URL = 'https://im.example.com';
const tokenOf = (sub, claims) => namedBy(URL, jwt({ iss: 'shop', sub, ...claims }));

const [ann, bo, guest] = ['ann', 'bo', 'guest'].map((sub) => accountOf(URL, jwt({ iss: 'shop', sub }), sub));
const [imported, importedAgain] = ['first', 'second'].map((token) => accountOf(URL, token, 'cy'));
const forumAnn = tokenOf('ann', { iss: 'forum' });

test('a token names its account, unless it is imported or an error text', () => {
  assert.deepEqual(tokenOf('安'), accountOf(URL, jwt({ iss: 'shop', sub: '安' }), '安'));
  for (const token of ['second', 'Unauthorized', '']) assert.equal(namedBy(URL, token), null);
});

// The case, the own user, the browser's users, who is registered; who is removed.
const LOGOUTS = [
  ['of the own user', ann, [ann, ann], 'ann', [ann]],
  ['in the tab of an earlier user', ann, [bo, bo], 'bo', [ann, bo]],
  ['in the element of a guest', guest, [guest, ann], 'ann', [guest, ann]],
  ['of a user whom only offlineUser names', { user: 'ann' }, [null, ann], null, [ann]],
  ['without an own user', null, [ann, null], 'ann', [ann]],
  ['without an own user, with the kept chat of another', null, [ann, bo], null, [ann, bo]],
  ['on a new device', null, [null, null], null, []],
];

for (const [name, own, others, registered, removed] of LOGOUTS) {
  test(`a logout ${name}`, () => {
    assert.deepEqual(afterLogout({ own, others, registered }), { removed, endsPush: true, own: null });
  });
}

// The case, who is named, the browser's users, who is registered, `hasOneUser`; who is removed, and whether push ends.
const NAMINGS = [
  ['the first user', ann, [], null, true, [], false],
  ['a newer token', tokenOf('ann', { exp: 1 }), [ann, ann], 'ann', true, [], false],
  ['users who take turns', bo, [ann], null, false, [], false],
  ['a guest next to a user with push and a kept chat', guest, [ann, ann], 'ann', false, [], false],
  ['the registered user after a guest', ann, [guest, ann], 'ann', true, [guest], false],
  ['another user after a guest', bo, [guest], 'ann', true, [guest], true],
  ['the token of another user', bo, [ann], null, true, [ann], true],
  ['the same id in another app', forumAnn, [ann, ann], 'ann', true, [ann], true],
  ['the same offlineUser', { user: 'ann' }, [ann, ann], 'ann', true, [], false],
  ['another offlineUser', { user: 'bo' }, [ann, ann], 'ann', true, [ann], true],
  ['the user of the kept chat returns', { user: 'bo' }, [ann, bo], 'ann', true, [ann], true],
  ['another imported token, accepted', importedAgain, [imported, imported], 'cy', true, [imported], true],
];

for (const [name, next, others, registered, hasOneUser, removed, endsPush] of NAMINGS) {
  test(name, () => {
    const outcome = afterNaming(next, { own: null, others, registered }, hasOneUser);
    assert.deepEqual(outcome, { removed, endsPush, own: next });
  });
}
