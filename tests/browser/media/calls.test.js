/** Calls in the chat page. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jwt } from '../../support/signing.js';
import { until } from '../../support/wait.js';
import { button, CHROMIUM_ONLY, devicesOf, inState, isSounding, plays, released, useCalls } from '../support/calls.js';
import { inspect } from '../support/chat-page.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { watchToasts } from '../support/watch.js';

useCalls();

const SMALL_PHONE = { ...PHONE, viewport: { width: 320, height: 568 }, deviceScaleFactor: 1, colorScheme: 'dark' };

/** Whether the page would ask before it is left. */
const asksBeforeLeaving = (page) =>
  page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));

test('a video call rings, connects, shrinks for chatting, and leaves a record', CHROMIUM_ONLY, async () => {
  const [ann, bo] = await Promise.all([Person.login('Ann', DESK), Person.login('Bo', SMALL_PHONE)]);
  await ann.begin('bo');
  await button(ann.page, 'Video call').click();
  await inState(ann.page, 'dialing');
  await inState(bo.page, 'ringing');
  await until(async () => (await bo.page.title()) === '📞 Ann is calling', 'the title names the caller');
  assert.deepEqual(await devicesOf(bo.page), []);
  assert.equal(await asksBeforeLeaving(bo.page), false);

  const accepted = Date.now();
  await button(bo.page, 'Accept without camera').click();
  await inState(ann.page, 'connected');
  await plays(bo.page, '.call-remote');
  await plays(ann.page, '.call-sound');
  assert.deepEqual(await devicesOf(bo.page), ['audio']);
  assert.equal(await isSounding(bo.page), false);
  assert.equal(await asksBeforeLeaving(bo.page), true);

  await button(bo.page, 'Camera').click();
  await plays(ann.page, '.call-remote');
  await button(bo.page, 'Mute').click();
  await ann.page.getByText('Their microphone is off').waitFor();
  await inspect(bo, 'call-connected');

  await bo.page.keyboard.press('Escape');
  await bo.say('Can you hear me?');
  await plays(bo.page, '.call-remote');
  await inspect(bo, 'call-bar');
  await button(ann.page, 'Minimize the call').click();
  await ann.message('Can you hear me?').waitFor();

  await button(bo.page, 'Hang up').click();
  await Promise.all([released(ann.page), released(bo.page)]);
  const record = ann.message('Video call');
  const [minutes, seconds] = (await record.getByText(/^Duration \d+:\d\d$/).textContent()).match(/\d+/g).map(Number);
  assert.ok(minutes * 60 + seconds <= Math.ceil((Date.now() - accepted) / 1000), 'the duration begins at the answer');
  await record.locator('.bubble').dispatchEvent('contextmenu', { clientX: 600, clientY: 300 });
  await ann.page.getByRole('menuitem', { name: 'Reply' }).waitFor();
  assert.equal(await ann.page.getByRole('menuitem', { name: /Forward|Edit|Recall/ }).count(), 0);
  await ann.page.keyboard.press('Escape');

  // The inspection can take longer than the node waits for an answer, so it has a call of its own.
  await button(ann.page, 'Video call').click();
  await inState(bo.page, 'ringing');
  await inspect(bo, 'call-ringing');
  await Promise.all([ann.leave(), bo.leave()]);
});

test('of two tabs one sounds, a refused microphone is explained, and a missed call is red', CHROMIUM_ONLY, async () => {
  const [cy, di] = await Promise.all([Person.login('Cy'), Person.login('Di')]);
  await cy.begin('di');
  await button(cy.page, 'Voice call').click();
  await until(() => isSounding(di.page), 'the first tab sounds');

  // This tab is loaded while it rings.
  const second = Object.assign(new Person(), { name: 'Di', page: await di.context.newPage() });
  await second.page.goto(Person.server.origin);
  await second.enter();
  await inState(second.page, 'ringing');
  const waitsForTone = async () => (await navigator.locks.query()).pending.some(({ name }) => name.includes('tone'));
  await until(() => second.page.evaluate(waitsForTone), 'the second tab waits for the tone');
  assert.equal(await isSounding(second.page), false);
  await di.page.close();
  await until(() => isSounding(second.page), 'the second tab takes over');

  await second.page.evaluate(() => (window.refusal = 'NotAllowedError'));
  const toast = await watchToasts(second.page);
  await button(second.page, 'Accept').click();
  await toast('may not use the microphone');
  await inState(second.page, 'ringing');

  await button(cy.page, 'Hang up').click();
  await second.item('Cy').getByText('[Voice call] Missed call').waitFor();
  await until(async () => !(await isSounding(second.page)), 'the tone ends');

  await second.page.evaluate(() => (window.refusal = ''));
  await second.open('Cy');
  await second.page.locator('button.call-record[data-outcome="missed"]').click();
  await button(cy.page, 'Decline').click();
  await second.message('Declined').waitFor();
  await released(second.page);
  await cy.leave();
});

test('a ban during a call leads to its notice, however long the reload takes', CHROMIUM_ONLY, async () => {
  const device = { ...DESK, serviceWorkers: 'block' };
  const [eve, flo] = await Promise.all([Person.login('Eve', DESK), Person.arrive('Flo', device)]);
  const login = { token: jwt(Person.server, 'flo', { name: 'Flo' }), dev: false };
  await flo.page.evaluate((saved) => localStorage.setItem('hongyan.login', JSON.stringify(saved)), login);
  await flo.page.reload();
  await flo.begin('eve');
  await button(flo.page, 'Video call').click();
  await inState(eve.page, 'ringing');
  await flo.page.waitForFunction('history.state?.layers === 1');

  // The next page arrives only when the old one has closed the call, and has had its turn to go back for that.
  const closed = Promise.withResolvers();
  flo.page.on('console', (line) => line.text() === 'closed' && closed.resolve());
  await flo.page.evaluate(() => {
    const report = () => document.querySelector('.call') || setTimeout(() => setTimeout(console.log, 0, 'closed'));
    new MutationObserver(report).observe(document.body, { childList: true, subtree: true });
  });
  await flo.page.route(flo.page.url(), (route) => closed.promise.then(() => route.continue()));

  await Person.server.api('user/block', { userId: 'flo', minute: '5' });
  await flo.page.getByText('This account is banned.').waitFor();
});
