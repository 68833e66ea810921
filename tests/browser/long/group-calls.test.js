/** Group calls in the chat page. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callPlain } from '../../support/server-api.js';
import { button, CHROMIUM_ONLY, inState, plays, released, useCalls } from '../support/calls.js';
import { inspect } from '../support/chat-page.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { watchToasts } from '../support/watch.js';

useCalls();

const SMALL_PHONE = { ...PHONE, viewport: { width: 320, height: 568 }, deviceScaleFactor: 1, colorScheme: 'dark' };

const tile = (user, more = '') => `.call-tile[data-user="${user}"][data-kind="person"]${more}`;
const shows = ({ page }, selector) => page.locator(selector).waitFor();
const lacks = ({ page }, selector) => page.locator(selector).waitFor({ state: 'detached' });

/** Runs in the page. Six streams of a usual size would take more than a test machine has. */
function useSmallPictures() {
  const { mediaDevices } = navigator;
  const open = mediaDevices.getUserMedia.bind(mediaDevices);
  const video = { width: 160, height: 120, frameRate: 2 };
  mediaDevices.getUserMedia = (wanted) => open({ ...wanted, video: wanted.video && video });
  mediaDevices.getDisplayMedia = () => open({ video });
}

/** Logs the people in, and opens their group. The first one is its moderator. `absent`: the ids of further members. */
async function meet(group, devices, absent = []) {
  const people = await Promise.all(Object.entries(devices).map(([name, device]) => Person.login(name, device)));
  const ids = people.map(({ name }) => name.toLowerCase());
  await Promise.all(absent.map((id) => Person.server.token(id)));
  const members = Object.fromEntries([...ids, ...absent].map((id, n) => [id, n === 0 ? 'moderate' : 'write']));
  const { origin, key, secret } = Person.server;
  await callPlain({ url: origin }, 'conversations/put', { id: group, title: group, members }, { app: { key, secret } });
  const hello = { objectName: 'RC:TxtMsg', content: JSON.stringify({ content: 'Hello' }), isIncludeSender: '1' };
  await Person.server.api('message/group/publish', { fromUserId: ids[0], toGroupId: group, ...hello });
  await Promise.all(people.map((person) => person.open(group)));
  await Promise.all(people.map(({ page }) => page.evaluate(useSmallPictures)));
  return people;
}

test('one member is rung, another joins, and people come and go', CHROMIUM_ONLY, async () => {
  const [ann, bo, cy] = await meet('Lesson', { Ann: DESK, Bo: SMALL_PHONE, Cy: SMALL_PHONE });
  await button(ann.page, 'Video call').click();
  await ann.page.getByRole('checkbox', { name: 'Bo' }).click();
  await ann.page.getByText('1 of 3 chosen').waitFor();
  await inspect(ann, 'group-call-choice');
  await button(ann.page, 'Start call').click();
  await shows(ann, tile('bo', '[data-state="ringing"]'));

  await bo.page.locator('.call', { hasText: 'Lesson' }).getByText('Ann is calling').waitFor();
  await bo.shot('group-call-ringing');
  await button(bo.page, 'Accept').click();
  await plays(ann.page, `${tile('bo')} video`);
  await plays(bo.page, '.call-sound');
  const picture = await ann.page.locator(`${tile('bo')} video`).elementHandle();
  await picture.evaluate((video) => video.addEventListener('emptied', () => (window.wasInterrupted = true)));

  await cy.page.locator('.bar-call', { hasText: /Ann.* and .*Bo/ }).waitFor();
  assert.equal(await cy.page.locator('.call').count(), 0, 'it does not ring for Cy');
  await inspect(cy, 'group-call-bar');
  await cy.page.locator('.call-join').click();
  await plays(cy.page, `${tile('ann')} video`);
  await plays(ann.page, `${tile('cy')} video`);
  await button(cy.page, 'Mute').click();
  await shows(ann, tile('cy', '[data-muted]'));
  await inspect(cy, 'group-call-grid');

  await button(ann.page, 'Share screen').click();
  await plays(bo.page, '.call-tile[data-kind="screen"][data-large] video');
  await plays(bo.page, `${tile('ann')} video`);
  await button(ann.page, 'Share screen').click();
  await button(ann.page, 'Enlarge: Cy').click();
  await shows(ann, tile('cy', '[data-large]'));
  await inspect(ann, 'group-call-enlarged');

  assert.equal(await bo.page.locator('.call-remove:visible').count(), 0);
  const toast = await watchToasts(cy.page);
  await button(ann.page, 'Remove Cy from the call').click();
  await ann.shot('group-call-question');
  await button(ann.page, 'Remove').click();
  await toast('A moderator removed you');
  await Promise.all([released(cy.page), lacks(ann, tile('cy')), shows(cy, '.bar-call'), lacks(cy, '.call-join')]);
  assert.equal(await picture.evaluate((video) => video.isConnected && !video.paused && !window.wasInterrupted), true);

  await button(ann.page, 'Hang up').click();
  await bo.page.getByText('Waiting for others…').waitFor();
  await shows(ann, '.call-join');
  await button(bo.page, 'Hang up').click();
  await lacks(ann, '.bar-call');
  await ann.page.locator('.call-record', { hasText: /Duration.*Ann.*Bo.*Cy/ }).waitFor();
  await inspect(cy, 'group-call-record');
});

test('a member is rung into a running call, and again after declining and after a reload', CHROMIUM_ONLY, async () => {
  const [ivy, jo] = await meet('Choir', { Ivy: SMALL_PHONE, Jo: DESK }, ['kit']);
  const invite = async (from, name) => {
    await button(from.page, 'Invite to the call').click();
    await from.page.getByRole('checkbox', { name }).click();
    await inspect(from, `group-call-invite-${name}`);
    await from.page.locator('.call-start').click();
  };
  await button(ivy.page, 'Voice call').click();
  await button(ivy.page, 'Start call').click();

  await invite(ivy, 'Jo');
  await shows(ivy, tile('jo', '[data-state="ringing"]'));
  await inspect(ivy, 'group-call-invited');
  await button(jo.page, 'Decline').click();
  await lacks(ivy, tile('jo'));
  await invite(ivy, 'Jo');
  await button(jo.page, 'Accept').click();
  await plays(jo.page, '.call-sound');

  await ivy.page.reload();
  await lacks(jo, tile('ivy'));
  await invite(jo, 'Ivy');
  await ivy.page.locator('.call', { hasText: 'Choir' }).getByText('Jo is calling').waitFor();
  await button(ivy.page, 'Accept').click();
  await plays(ivy.page, '.call-sound');
  for (const { page } of [ivy, jo]) await button(page, 'Hang up').click();
});

test('the caller rings at most as many as have a seat, or nobody', CHROMIUM_ONLY, async () => {
  const [di] = await meet('Club', { Di: SMALL_PHONE }, ['ed', 'flo', 'gus', 'hal']);
  const member = (id) => di.page.locator(`.call-ring .person[data-id="${id}"]`);
  await button(di.page, 'Video call').click();
  for (const id of ['ed', 'flo', 'gus', 'hal']) await member(id).dispatchEvent('click');
  await di.page.getByText('3 of 3 chosen').waitFor();
  assert.equal(await member('hal').getAttribute('aria-checked'), 'false');
  await inspect(di, 'group-call-limit');
  await di.page.locator('.call-ring input').fill('FL');
  await member('ed').waitFor({ state: 'detached' });
  await member('flo').waitFor();
  await button(di.page, 'Close').click();

  await button(di.page, 'Voice call').click();
  await di.page.getByText('0 of 7 chosen').waitFor();
  await button(di.page, 'Start call').click();
  await inState(di.page, 'dialing');
  await shows(di, '.call-record[data-running]');
  await di.page.getByText('Waiting for others…').waitFor();
  assert.equal(await button(di.page, 'Camera').count(), 0);
  await button(di.page, 'Hang up').click();
  await di.message('Nobody joined').waitFor();
});

test('the call tells who declines, and counts the messages that it covers', CHROMIUM_ONLY, async () => {
  const [kay, lu] = await meet('Choir', { Kay: SMALL_PHONE, Lu: SMALL_PHONE }, ['max']);
  const toast = await watchToasts(kay.page);
  await button(kay.page, 'Voice call').click();
  for (const id of ['lu', 'max']) await kay.page.locator(`.call-ring .person[data-id="${id}"]`).click();
  await button(kay.page, 'Start call').click();
  await button(lu.page, 'Decline').click();
  await toast('Lu\u2069: Declined');

  const text = { objectName: 'RC:TxtMsg', content: JSON.stringify({ content: 'Later' }) };
  await Person.server.api('message/group/publish', { fromUserId: 'lu', toGroupId: 'Choir', ...text });
  await shows(kay, '.call-resize .badge');
  await kay.shot('group-call-unread');
  await button(kay.page, 'Minimize the call, 1 unread message').click();
  await lacks(kay, '.call-resize .badge');
  await button(kay.page, 'Hang up').click();
});

test('a latecomer joins a call that is older than the loaded messages', CHROMIUM_ONLY, async () => {
  const [ida] = await meet('Busy', { Ida: SMALL_PHONE }, ['kim', 'lea']);
  await button(ida.page, 'Voice call').click();
  await button(ida.page, 'Start call').click();
  await shows(ida, '.call-record[data-running]');
  for (let n = 0; n < 60; n++) {
    const text = { objectName: 'RC:TxtMsg', content: JSON.stringify({ content: `Line ${n}` }), isIncludeSender: '1' };
    await Person.server.api('message/group/publish', { fromUserId: 'kim', toGroupId: 'Busy', ...text });
  }

  // The page loads all unread messages. A new member has none.
  await Person.server.token('jo');
  await Person.server.api('group/join', { groupId: 'Busy', groupName: 'Busy', userId: 'jo' });
  const jo = await Person.login('Jo', SMALL_PHONE);
  await jo.open('Busy');
  await shows(jo, '.call-join');
  assert.equal(await jo.page.locator('.call-record').count(), 0);
  assert.equal(await button(jo.page, 'Voice call').count(), 0);
  await jo.shot('group-call-latecomer');
  await jo.page.locator('.call-join').click();
  await shows(ida, tile('jo'));

  await button(jo.page, 'Hang up').click();
  await shows(jo, '.call-join');
  await button(ida.page, 'Hang up').click();
  await lacks(jo, '.bar-call');
});
