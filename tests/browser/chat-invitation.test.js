/** An invited person uses the chat page by keyboard alone. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { root } from '../services/support/machine.js';
import { holds, inspect } from './support/chat-page.js';
import { accept, start, useBrowser } from './support/invitations.js';
import { it } from './support/it.js';
import { PHONE } from './support/person.js';
import { watch } from './support/watch.js';
import { until } from '../support/wait.js';

useBrowser();

/** Key presses in one attempt of `until`, whose growing pauses would otherwise come between any two of them. */
const PRESSES_PER_ATTEMPT = 50;

/** Presses a key until the element has the focus. */
function reach(page, locator, key = 'Tab') {
  return until(async () => {
    for (let presses = 0; presses < PRESSES_PER_ATTEMPT; presses++) {
      if (await locator.evaluate((element) => element === document.activeElement)) return true;
      await page.keyboard.press(key);
    }
    return false;
  }, `the focus is on ${locator}`);
}

async function choose(page, name) {
  await reach(page, page.getByRole('menuitem', { name, exact: true }), 'ArrowDown');
  await page.keyboard.press('Enter');
}

it('with the keyboard alone: name and picture, reply, edit, react, forward, delete, log out', async (t) => {
  const machine = await start(t);
  const bo = await accept(await machine.succeeds('invite', '--user', 'bo', '--name', 'Bo'), PHONE);
  const ann = await accept(await machine.succeeds('invite', '--user', 'ann', '--name', 'Ann'));
  const { page } = ann;
  const { keyboard } = page;
  const press = async (locator) => {
    await reach(page, locator);
    await keyboard.press('Enter');
  };
  assert.equal(await page.locator('#side h1:focus').count(), 1, 'the login hands the focus on');
  await bo.begin('ann');
  await bo.say('When do we meet?');

  await press(page.locator('#settings'));
  await choose(page, 'Name and picture');
  await page.getByRole('dialog', { name: 'Name and picture' }).waitFor();
  await keyboard.insertText('雁'.repeat(43));
  await keyboard.press('Enter');
  await page.getByText('The name is too long.').waitFor();
  await keyboard.press('ControlOrMeta+A');
  await keyboard.type('Ann Lee');
  const [chooser] = await Promise.all([
    page.waitForEvent('filechooser'),
    press(page.getByRole('button', { name: 'Choose a picture' })),
  ]);
  await chooser.setFiles(join(root, 'docs/screenshot.png'));
  await page.locator('dialog img').waitFor();
  await inspect(ann, 'profile-desk');
  await press(page.getByRole('button', { name: 'Save' }));
  await page.locator('#me-name', { hasText: 'Ann Lee' }).waitFor();
  await holds(page, "document.querySelector('#me-avatar img')?.naturalHeight === 320");

  const menu = async (text, action) => {
    await reach(page, page.locator('#log'), 'Shift+Tab');
    await reach(page, ann.message(text).last(), 'ArrowUp');
    await keyboard.press('Enter');
    await choose(page, action);
  };
  await press(ann.item('Bo').locator('.chat-open'));
  await menu('When do', 'Reply');
  await keyboard.type('At seven');
  await page.reload();
  await page.locator('#subject', { hasText: 'When do we meet?' }).waitFor();
  await press(page.locator('#input'));
  await ann.marked('At seven', 'Read');
  const announced = await watch(page.locator('#announce'));
  await keyboard.press('ArrowUp');
  await announced('Edit the message');
  await keyboard.press('Escape');
  await announced('Message to Bo');
  await keyboard.press('ArrowUp');
  await page.getByRole('textbox', { description: /^Edit the message.*At seven/ }).waitFor();
  await keyboard.type(' thirty');
  await keyboard.press('Enter');
  await bo.message('At seven thirty').locator('.quote').waitFor();
  await menu('thirty', '👍');
  await bo.page.getByRole('button', { name: '👍 1' }).waitFor();
  await menu('thirty', 'Forward');
  await press(page.getByRole('checkbox', { name: 'Bo' }));
  await press(page.getByRole('button', { name: 'Send (1)' }));
  await until(async () => (await bo.texts()).length === 3, 'the copy');
  await menu('When do', 'Delete for me');
  await press(page.getByRole('dialog').getByRole('button', { name: 'Delete' }));
  await until(async () => (await ann.texts()).length === 2, 'it is deleted');

  // Others see the new name without a reload, and a swipe replies.
  await bo.page.evaluate('{ const now = Date.now; Date.now = () => now() + 31_000; }');
  await press(page.locator('#input'));
  await keyboard.type('See you');
  await keyboard.press('Enter');
  await bo.page.locator('#peer-name', { hasText: 'Ann Lee' }).waitFor();
  const { y } = await bo.message('See you').boundingBox();
  const devtools = await bo.context.newCDPSession(bo.page);
  for (const [type, x] of [['touchStart', 300], ['touchMove', 260], ['touchMove', 200], ['touchEnd']]) {
    await devtools.send('Input.dispatchTouchEvent', { type, touchPoints: x ? [{ x, y: y + 15 }] : [] });
  }
  await bo.page.locator('#subject', { hasText: 'See you' }).waitFor();
  await inspect(bo, 'swipe-phone');
  await ann.message('See you').dblclick({ position: { x: 20, y: 10 } });
  await page.locator('#subject', { hasText: 'See you' }).waitFor();

  await press(page.locator('#logout'));
  await press(page.getByRole('dialog').getByRole('button', { name: 'Log out' }));
  await page.getByLabel('Access token').waitFor();
  assert.doesNotMatch(await page.evaluate('JSON.stringify([{ ...localStorage }, { ...sessionStorage }])'), /See you/);
  for (const one of [ann, bo]) await one.leave();
});
