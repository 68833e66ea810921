/** Where a call is shown: which element rings, beside the chat, and above other pages. Also the choice of its devices. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { callPlain } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { assertAccessible } from '../support/accessibility.js';
import { button, CHROMIUM_ONLY, CORNER, inState, isSounding, plays, released, useCalls } from '../support/calls.js';
import { inspect } from '../support/chat-page.js';
import { DESK, Person } from '../support/person.js';
import { token } from '../support/public.js';
import { Visitor } from '../support/site.js';

useCalls();

/** Opens a site with one element for each string of attributes. */
async function visit(t, user, ...elements) {
  const html = elements.map((attributes) => `<hongyan-chat token="${token(user)}" ${attributes}></hongyan-chat>`);
  const visitor = await Visitor.of(t, html.join(''));
  await until(async () => (await visitor.events('ready')).length === elements.length, 'the elements are ready');
  return visitor;
}

async function connect(caller, callee, kind = 'Video call') {
  await button(caller.page, kind).click();
  await button(callee.page, 'Accept').click();
  await Promise.all([inState(caller.page, 'connected'), inState(callee.page, 'connected')]);
}

/** Waits until the call and the text field are both in the window, and beside each other. */
function sideBySide({ page }) {
  return until(async () => {
    const [call, field] = await Promise.all(['.call', '.compose-row'].map((name) => page.locator(name).boundingBox()));
    return call && field && call.x >= 0 && call.width > 350 && call.x + call.width <= field.x;
  }, 'picture and chat stand side by side');
}

test('the element that suits a call best rings, and the others stay out of it', CHROMIUM_ONLY, async (t) => {
  const ann = await visit(t, 'ann', 'with="bo"');
  const bo = await visit(
    t,
    'bo',
    'hidden disable="sound"',
    'id="counter" hidden',
    'id="other" with="cy"',
    'id="own" with="ann"',
  );
  const ringsIn = (place) => bo.page.locator(place).locator('.call[data-state="ringing"]').waitFor();
  await bo.page.locator('#counter').evaluate((chat) => {
    chat.addEventListener('call', ({ detail }) => (chat.isRinging = detail.state === 'ringing'));
  });
  await bo.page.addStyleTag({ content: 'hongyan-chat { height: 300px }' });

  await button(ann.page, 'Voice call').click();
  await ringsIn('#own');
  assert.equal(await bo.page.locator('.call').count(), 1);
  await bo.page.locator('#own').evaluate((chat) => chat.remove());
  await ringsIn('#other');
  await bo.page.locator('#other').evaluate((chat) => chat.remove());
  await until(() => bo.page.locator('#counter').evaluate((chat) => chat.isRinging), 'the one with sound rings');
  await ringsIn(CORNER);
  await bo.page.locator('h1').click(); // the corner leaves the site its clicks
  await bo.shot('call-corner-ringing');
  await assertAccessible(bo.page, 'call-corner-ringing');

  await button(bo.page, 'Accept').click();
  await plays(bo.page, '.call-sound');
  await bo.shot('call-corner-bar');
  await Promise.all([ann.leave(), bo.leave()]);
});

test(
  'a hidden element is rung into a call, invites others, and a call that rings elsewhere is joined in sight',
  CHROMIUM_ONLY,
  async (t) => {
    const { origin, key, secret } = Person.server;
    const members = { kay: 'write', lu: 'write', mo: 'write' };
    await callPlain(
      { url: origin },
      'conversations/put',
      { id: 'team', title: 'Team', members },
      { app: { key, secret } },
    );
    const kay = await visit(t, 'kay', 'group="team"');
    const lu = await visit(t, 'lu', 'hidden');
    const mo = await visit(t, 'mo', 'id="first" group="team"', 'id="second" group="team"');
    const invite = async ({ page }, name) => {
      await button(page, 'Invite to the call').click();
      await page.getByRole('checkbox', { name }).click();
      await page.locator('.call-start').click();
    };
    await button(kay.page, 'Voice call').click();
    await button(kay.page, 'Start call').click();

    await invite(kay, 'lu');
    await button(lu.page, 'Accept').click();
    await inState(lu.page, 'connected');
    await invite(lu, 'mo');

    await inState(mo.page, 'ringing');
    const silent = mo.page.locator('hongyan-chat', { hasNot: mo.page.locator('.call') });
    const id = await silent.getAttribute('id');
    await silent.locator('.call-join').click();
    await mo.page.locator(`#${id} .call[data-state="connected"], ${CORNER} .call[data-state="connected"]`).waitFor();
    await Promise.all([kay.leave(), lu.leave(), mo.leave()]);
  },
);

test('an element with another conversation keeps a muted chat silent', CHROMIUM_ONLY, async (t) => {
  const [cy, di] = await Promise.all([visit(t, 'cy', 'with="di"'), visit(t, 'di', 'with="eve"')]);
  await cy.run((chat) => chat.send('Hello'));
  await di.run(async (chat) => (await chat.getClient()).setConversation(1, 'cy', { dnd: true }));
  await di.page.reload();
  await di.event('ready');
  await di.page.locator('h1').click();

  await button(cy.page, 'Voice call').click();
  await inState(di.page, 'ringing');
  assert.equal(await isSounding(di.page), false);
  assert.equal(await di.page.evaluate(() => window.tones.length), 0);
});

test('picture and chat stand side by side in a wide page, and in a floating element', CHROMIUM_ONLY, async (t) => {
  const [eve, fay] = await Promise.all([Person.login('Eve', DESK), visit(t, 'fay', 'floating')]);
  await eve.begin('fay');
  await connect(eve, fay);
  await Promise.all([sideBySide(eve), sideBySide(fay)]);
  await eve.say('Can you see me?');
  await fay.message('Can you see me?').waitFor();
  await fay.event('unread', { total: 0 });
  await plays(eve.page, '.call-remote');
  await inspect(eve, 'call-beside-page');
  await fay.inspect('call-beside-floating');

  await eve.page.setViewportSize({ width: 400, height: 700 });
  await eve.page.locator('.call-dialog .call').waitFor();
  await eve.page.setViewportSize(DESK.viewport);
  await sideBySide(eve);
  await button(eve.page, 'Mute').press('Escape');
  await eve.page.locator('.call[data-size="bar"]').waitFor();
  await eve.item('Fay').waitFor();

  await fay.run((chat) => chat.close());
  await button(fay.page.locator(CORNER), 'Back to the call').click();
  await plays(fay.page, '.call-remote');
  await fay.shot('call-corner-full');
  await fay.page.setViewportSize({ width: 320, height: 568 });
  await fay.shot('call-corner-phone');
  await Promise.all([eve.leave(), fay.leave()]);
});

test('a call floats in a window with its buttons, or else as a picture', CHROMIUM_ONLY, async (t) => {
  const [gus, hal] = await Promise.all([Person.login('Gus', DESK), visit(t, 'hal', 'with="gus"')]);
  await gus.begin('hal');
  await connect(gus, hal);

  for (const [person, name] of [
    [gus, 'page'],
    [hal, 'element'],
  ]) {
    const { page, context } = person;
    const [floating] = await Promise.all([context.waitForEvent('page'), button(page, 'Picture in picture').click()]);
    await floating.setViewportSize({ width: 420, height: 320 });
    await plays(floating, '.call-remote');
    await plays(floating, '.call-sound');
    assert.equal(await page.locator('.call').count(), 0);
    await button(floating, 'Devices').click();
    await Object.assign(new Person(), { page: floating }).shot(`call-window-${name}`);

    await floating.close();
    await plays(page, '.call-remote');
    await plays(page, '.call-sound');
  }

  await gus.page.evaluate(() => Object.defineProperty(window, 'documentPictureInPicture', { value: undefined }));
  await button(gus.page, 'Picture in picture').click();
  await gus.page.waitForFunction(() => document.pictureInPictureElement?.matches('.call-remote'));

  const [floating] = await Promise.all([
    hal.context.waitForEvent('page'),
    button(hal.page, 'Picture in picture').click(),
  ]);
  await Promise.all([floating.waitForEvent('close'), button(gus.page, 'Hang up').click()]);
  await gus.page.waitForFunction(() => !document.pictureInPictureElement);
  await Promise.all([released(gus.page), released(hal.page)]);
  await Promise.all([gus.leave(), hal.leave()]);
});

test('the user chooses devices for this call and the next, and learns of a lost one', CHROMIUM_ONLY, async (t) => {
  const [ida, jo] = await Promise.all([visit(t, 'ida', 'with="jo"'), visit(t, 'jo', 'with="ida"')]);
  const { page } = ida;
  const running = () => window.tracks.flatMap((track) => (track.readyState === 'live' ? track.label : [])).sort();
  const chosen = { Microphone: 'Fake Audio Input 2', Camera: 'fake_device_1', Speaker: 'Fake Audio Output 2' };
  const usesChosen = () =>
    until(async () => {
      const hasInputs = String(await page.evaluate(running)) === `${chosen.Microphone},${chosen.Camera}`;
      return hasInputs && (await page.locator('.call-sound').evaluate(({ sinkId }) => sinkId !== ''));
    }, 'the chosen devices are used');

  await connect(ida, jo);
  await button(page, 'Devices').click();
  for (const [name, label] of Object.entries(chosen))
    await page.getByRole('combobox', { name }).selectOption({ label });
  await usesChosen();
  await plays(jo.page, '.call-remote');
  await ida.inspect('call-devices');
  await page.keyboard.press('Escape');
  await page.locator('.call[data-size="full"] .call-devices[aria-pressed="false"]:focus').waitFor();

  await button(page, 'Hang up').click();
  await released(jo.page);
  await page.setViewportSize({ width: 320, height: 640 });
  await page.reload();
  await connect(ida, jo);
  await usesChosen();

  await page.evaluate(() => {
    window.refusal = 'NotFoundError';
    window.tracks.findLast(({ kind }) => kind === 'audio').dispatchEvent(new Event('ended'));
  });
  await page.getByText('No microphone found.').waitFor();
  await button(page, 'Devices').click();
  await ida.inspect('call-devices-phone');
  await page.evaluate(() => {
    window.refusal = '';
    navigator.mediaDevices.dispatchEvent(new Event('devicechange'));
  });
  await page.getByText('No microphone found.').waitFor({ state: 'hidden' });
  await usesChosen();
  await Promise.all([ida.leave(), jo.leave()]);
});
