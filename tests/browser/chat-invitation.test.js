/** The chat page for invited people: behind nginx with a sub-path, and by keyboard alone. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { callApi } from '../../sdk/js/test/support/real-node.js';
import { Machine, root } from '../services/support/machine.js';
import { needs } from '../support/needs.js';
import { launch } from './support/browser.js';
import { holds, inspect, storageAfterRestart } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { until } from '../support/wait.js';

const APP = '[[apps]]\nkey = "test"\nsecret = "not-a-secret-but-a-test"\nprofile = { name = true, portrait = true }';

before(async () => {
  Person.browser = await launch(['--ignore-certificate-errors']);
});
after(() => Person.browser.close());

async function start(t, lines = '') {
  const machine = await Machine.create(t);
  machine.configure(`files.reserve = 16\n${lines}`, APP);
  await machine.start();
  t.after(() => Promise.all(Person.browser.contexts().map((context) => context.close())));
  return machine;
}

function follow(link, device = DESK) {
  Person.server = { origin: link };
  return Person.arrive('invited', { serviceWorkers: 'allow', ...device });
}

async function accept(link, device) {
  const person = await follow(link, device);
  await person.page.locator('#login-accept:focus').waitFor();
  await person.page.keyboard.press('Enter');
  await person.page.locator('#chat').waitFor();
  return person;
}

/** Presses a key until the element has the focus. */
function reach(page, locator, key = 'Tab') {
  return until(
    async () =>
      (await locator.evaluate((el) => el === document.activeElement)) || void (await page.keyboard.press(key)),
    `the focus is on ${locator}`,
  );
}

async function choose(page, name) {
  await reach(page, page.getByRole('menuitem', { name, exact: true }), 'ArrowDown');
  await page.keyboard.press('Enter');
}

it(
  'an invitation survives a preview and a lost response, works once, and stays out of the access log',
  { skip: needs('nginx') },
  async (t) => {
    const machine = await start(t, 'proxy.trusted = ["127.0.0.1"]');
    const port = await machine.nginx((site) =>
      site.replace(/location \/ \{(\s+proxy_pass)/, 'location /im/ {$1').replace('Prefix ""', 'Prefix /im'),
    );
    const base = `https://127.0.0.1:${port}/im/`;
    const link = await machine.succeeds('invite', '--user', 'ann', '--name', 'Ann <b>', '--url', base);
    const preview = await follow(link, { ...PHONE, locale: 'zh-CN' });
    await preview.page.getByText('邀请你以“Ann <b>”的身份加入。').waitFor();
    await inspect(preview, 'invitation-zh-phone');

    const ann = await follow(link, { ...DESK, colorScheme: 'dark', serviceWorkers: 'block' });
    await ann.page.route(
      '**/accept',
      async (route) => {
        await fetch(`${machine.url}/v1/sign-in/accept`, { method: 'POST', body: route.request().postData() });
        await route.abort();
      },
      { times: 1 },
    );
    await ann.page.getByRole('button', { name: 'Accept the invitation' }).click();
    await ann.page.getByText('Cannot reach the server.').waitFor();
    await inspect(ann, 'invitation-dark-desk');
    await ann.page.getByRole('button', { name: 'Accept the invitation' }).click();
    await ann.page.locator('#me-name', { hasText: 'Ann <b>' }).waitFor();
    assert.equal(ann.page.url(), base);
    await preview.page.locator('#login-accept').tap();
    await preview.page.getByText('邀请链接已被使用').waitFor();

    // People keep the link as their way to the chat.
    const storageState = await storageAfterRestart(ann.context);
    const { token } = JSON.parse(storageState.origins[0].localStorage[0].value);
    const restarted = await follow(link, { ...DESK, storageState });
    await restarted.page.locator('#chat').waitFor();
    const second = await ann.context.newPage();
    await second.goto(await machine.succeeds('invite', '--user', 'bo', '--url', base));
    await second.getByText('This logs out ann in this browser.').waitFor();
    await second.getByRole('button', { name: 'Not now' }).click();
    await second.locator('#logout').click();
    await second
      .getByRole('dialog', { name: 'you will need a new invitation' })
      .getByRole('button', { name: 'Log out' })
      .click();
    await restarted.page.getByText('Your login has ended. Please ask for a new invitation.').waitFor();
    for (const page of [ann.page, second]) {
      await page.getByLabel('Access token').waitFor();
      assert.doesNotMatch(
        await page.evaluate('JSON.stringify([{ ...localStorage }, { ...sessionStorage }])'),
        new RegExp(`${token}|Ann <b>`),
      );
    }
    await second.getByLabel('Access token').fill(await machine.succeeds('invite', '--user', 'ann', '--url', base));
    await second.keyboard.press('Enter');
    await second.getByText('You are invited to chat as Ann <b>.').waitFor();
    assert.match(machine.read('access.log'), /sign-in\/accept/);
    assert.ok(!(machine.read('access.log') + machine.log).includes(link.split('=')[1]));
  },
);

it('a login outlasts a disabled app and a ban, and the user can end it meanwhile', async (t) => {
  const machine = await start(t);
  const api = (path, fields) => callApi(machine.url, path, fields);
  const ann = await accept(await machine.succeeds('invite', '--user', 'ann', '--name', 'Ann'), PHONE);
  const { page } = ann;
  const stored = () => page.evaluate('JSON.stringify({ ...localStorage })');
  await api('message/private/publish', {
    fromUserId: 'bo',
    toUserId: 'ann',
    objectName: 'RC:TxtMsg',
    content: '{"content":"a secret message"}',
  });
  await ann.open('bo');
  await page.locator('#input').fill('a draft');

  await machine.succeeds('app', 'disable', 'test');
  await page.getByText('The server does not accept your login at the moment.').waitFor();
  assert.doesNotMatch(await stored(), /secret/);
  await inspect(ann, 'refused-phone');
  await machine.succeeds('app', 'enable', 'test');
  await ann.message('a secret message').waitFor(); // without a click
  assert.equal(await page.inputValue('#input'), 'a draft');

  await page.goto('about:blank');
  await api('user/block', { userId: 'ann', minute: '10' });
  await page.goto(machine.url);
  await page.getByText('This account is banned.').waitFor();
  await api('user/unblock', { userId: 'ann' });
  await page.reload();
  await ann.message('a secret message').waitFor();

  await api('user/block', { userId: 'ann', minute: '10' });
  await page.locator('#login-leave').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Log out' }).click();
  await page.getByLabel('Access token').waitFor();
  assert.doesNotMatch(await stored(), /hongyan\.login|a draft/);
  await ann.leave();
});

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
  await bo.begin('ann');
  await bo.say('When do we meet?');

  await press(page.locator('#settings'));
  await choose(page, 'Name and picture');
  await page.getByRole('dialog', { name: 'Name and picture' }).waitFor();
  await keyboard.insertText('雁'.repeat(43));
  await keyboard.press('Enter');
  await page.getByText('The name is too long.').waitFor();
  await keyboard.press('Control+A');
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
  await keyboard.press('ArrowUp');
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
