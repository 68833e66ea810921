/** The chat page over tabs and restarts, and what a logout removes. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { inspect, publish, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { enter, logIn } from '../support/logins.js';
import { DESK, Person } from '../support/person.js';
import { watchToasts } from '../support/watch.js';

useChatPage(['--dev-login=false']);

async function newTab(context) {
  const page = await context.newPage();
  await page.goto(Person.server.origin);
  return page;
}

const stored = (page) => page.evaluate('JSON.stringify([{ ...localStorage }, { ...sessionStorage }])');

describe('the chat page with a token', () => {
  it('stays logged in over tabs and restarts, and a logout in one tab leaves nothing in any', async () => {
    const ann = await logIn('ann');
    const { token } = JSON.parse(await ann.page.evaluate("localStorage.getItem('hongyan.login')"));
    await publish('bo', 'ann', 'RC:TxtMsg', { content: 'a secret message' });
    await ann.open('bo');
    await ann.page.locator('#input').fill('a secret draft');
    await ann.page.reload();
    const second = await newTab(ann.context);
    await second.locator('.chat-line', { hasText: 'a secret draft' }).waitFor();
    assert.match(await stored(second), /a secret message/);

    const restarted = await Person.browser.newContext({ storageState: await ann.context.storageState() });
    await (await newTab(restarted)).locator('#me-name', { hasText: 'ann' }).waitFor();
    await restarted.close();

    await second.locator('#logout').click();
    for (const page of [second, ann.page]) await page.getByLabel('Access token').waitFor();
    for (const page of [second, ann.page])
      assert.ok(!/secret/.test(await stored(page)) && !(await stored(page)).includes(token));
    await ann.leave();
  });

  it('keeps the login of a tab of the previous release, and drops the last state of a banned user', async () => {
    const ed = await Person.arrive('ed', { ...DESK, serviceWorkers: 'allow' });
    await ed.page.evaluate(
      (token) => sessionStorage.setItem('hongyan.login', JSON.stringify({ token, dev: false })),
      await Person.server.token('ed'),
    );
    await ed.page.reload();
    await publish('bo', 'ed', 'RC:TxtMsg', { content: 'a secret message' });
    await ed.open('bo');
    await ed.page.goto('about:blank');
    await Person.server.api('user/block', { userId: 'ed', minute: '10' });
    await ed.page.goto(Person.server.origin);
    await ed.page.getByText('This account is banned.').waitFor();
    assert.doesNotMatch(await stored(ed.page), /secret/);
    await inspect(ed, 'banned-desk');
    await ed.leave();
  });

  it('works with blocked storage, and copies without the clipboard API', async () => {
    const fay = await Person.arrive('fay', { ...DESK, serviceWorkers: 'allow' });
    await fay.context.addInitScript(() => {
      const get = () => {
        throw new DOMException('Access is denied for this document.', 'SecurityError');
      };
      for (const name of ['localStorage', 'sessionStorage', 'indexedDB']) Object.defineProperty(window, name, { get });
      delete Navigator.prototype.clipboard;
    });
    await fay.page.reload();
    await enter(fay.page, await Person.server.token('fay'));
    await fay.begin('gus');
    await fay.say('copy\nme');
    await fay.marked('copy', 'Sent');
    await fay.message('copy').locator('.bubble').click({ button: 'right' });
    const toast = await watchToasts(fay.page);
    await fay.page.getByRole('menuitem', { name: 'Copy' }).click();
    await toast('Copied');
    await fay.page.locator('#input').press('ControlOrMeta+V');
    assert.equal(await fay.page.inputValue('#input'), 'copy\nme');
    await fay.page.locator('[data-language]:visible').selectOption('zh');
    await fay.page.getByPlaceholder('输入消息').waitFor();
    await fay.leave();
  });
});
