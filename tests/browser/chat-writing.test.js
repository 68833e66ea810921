/** The text field: its focus, the emoji picker, and drafts in several tabs. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { act, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { Visitor } from './support/site.js';
import { until } from '../support/wait.js';

useChatPage();

const greet = (user) => publish('writing-bo', user, 'RC:TxtMsg', { content: 'Hello' });

async function visit(t, user, options) {
  const token = await Person.server.token(user);
  await greet(user);
  const visitor = await Visitor.of(t, `<hongyan-chat token="${token}" with="writing-bo"></hongyan-chat>`, options);
  await visitor.message('Hello').waitFor();
  return visitor;
}

describe('the text field', () => {
  it('gets what is typed after a click on any control around it', async (t) => {
    const ann = await visit(t, 'writing-ann');
    const { page } = ann;
    const { keyboard } = page;
    await page.evaluate(() => {
      window.shortcuts = [];
      addEventListener('keydown', (e) => window.shortcuts.push(e.key));
    });

    await page.locator('#input').pressSequentially('thanks ');
    await page.locator('#emoji').click();
    await page.getByTitle('grinning face', { exact: true }).click();
    await keyboard.type('bye');
    await keyboard.press('Enter');
    await ann.marked('thanks 😀bye', 'Sent');
    assert.equal(await page.locator('.emoji').count(), 0, 'sending closes the picker');

    page.on('filechooser', () => {});
    await act(ann.message('Hello'), 'Reply');
    for (const id of ['subject-close', 'photo', 'attach']) {
      await page.locator(`#${id}`).click();
      assert.equal(await page.locator('#input:focus').count(), 1, id);
    }
    for (const close of [() => page.locator('#emoji').click(), () => keyboard.press('Escape')]) {
      await page.locator('#emoji').click();
      await page.locator('.emoji input:focus').waitFor();
      await close();
      assert.equal(await page.locator('#input:focus').count(), 1, String(close));
    }

    await ann.message('Hello').locator('.bubble').click();
    await keyboard.type('again');
    await page.locator('#send').click();
    await keyboard.type(' more');
    await ann.marked('again', 'Sent');
    assert.equal(await page.inputValue('#input'), ' more');
    assert.deepEqual(await page.evaluate('shortcuts'), []);
    await ann.leave();
  });

  it('leaves a word to the emoji picker that the keyboard has opened', async (t) => {
    const di = await visit(t, 'writing-di');
    const { page } = di;
    await page.locator('#emoji').press('Enter');
    await page.locator('.emoji-grid button:focus').waitFor();
    await page.keyboard.type('pizza');
    await page.keyboard.press('Enter');
    assert.equal(await page.inputValue('#input'), '🍕');
    await di.leave();
  });

  it('has an emoji picker that loads its list when it opens, searches it, and works without it', async (t) => {
    const cy = await visit(t, 'writing-cy', { expected: [/emoji\.json/] });
    const { page } = cy;
    const search = page.getByRole('searchbox', { name: 'Search emoji' });
    const loaded = () => page.evaluate(() => performance.getEntries().filter(({ name }) => /emoji/.test(name)).length);
    assert.equal(await loaded(), 0);

    await page.route('**/sdk/emoji.json', (route) => route.abort(), { times: 1 });
    await page.locator('#emoji').click();
    await page.locator('.emoji button', { hasText: '😎' }).click();
    assert.equal(await search.isVisible(), false);
    assert.ok((await loaded()) > 0);
    await page.keyboard.press('Escape');

    await page.locator('#emoji').click();
    await search.fill('no such thing');
    await page.getByText('No emoji found').waitFor();
    await search.fill('laugh');
    await page.locator('.emoji button', { hasText: '😂' }).waitFor();
    await search.fill('heart');
    await cy.inspect('emoji-search');
    await search.fill('thumbs u');
    await page.keyboard.press('Enter');
    await page.keyboard.type('!');
    assert.equal(await page.inputValue('#input'), '😎👍!');
    await cy.leave();
  });

  it('has the focus after a reload of the page, except on a phone', async () => {
    for (const [name, device, focused] of [
      ['Writing-hal', DESK, 1],
      ['Writing-ida', { ...PHONE, viewport: DESK.viewport }, 0],
    ]) {
      const user = await Person.login(name, device);
      await user.begin('writing-bo');
      await user.page.fill('#input', 'draft ');
      await user.page.reload();
      await until(async () => (await user.page.inputValue('#input')) === 'draft ', 'the draft');
      assert.equal(await user.page.locator('#input:focus').count(), focused, name);
      await user.page.keyboard.type('abc');
      assert.equal(await user.page.inputValue('#input'), focused ? 'draft abc' : 'draft ');
      await user.leave();
    }
  });

  it('keeps a correction, and the draft under it, in another chat and through a reload', async () => {
    const eve = await Person.login('Writing-eve');
    const field = eve.page.locator('#input');
    const holds = (words) => until(async () => (await field.inputValue()) === words, `the field has "${words}"`);
    await eve.begin('writing-fay');
    await eve.say('at six');
    await eve.marked('at six', 'Sent');
    await field.fill('a draft');
    await act(eve.message('at six'), 'Edit');
    await field.fill('at seven');

    await eve.begin('writing-gus');
    await holds('');
    await eve.open('writing-fay');
    await holds('at seven');
    await eve.page.reload();
    await holds('at seven');
    await field.press('Enter');
    await eve.message('at seven').getByText('edited').waitFor();
    await holds('a draft');
    await eve.leave();
  });

  it('has the same draft in all tabs, and none after one of them has sent it', async () => {
    const di = await Person.arrive('writing-di', {});
    const login = JSON.stringify({ token: await Person.server.token('writing-di') });
    await di.page.evaluate((value) => localStorage.setItem('hongyan.login', value), login);
    await greet('writing-di');
    const tabs = [di.page, await di.context.newPage()];
    for (const tab of tabs) {
      await tab.goto(Person.server.origin);
      await tab.locator('.chat-open', { hasText: 'Hello' }).click();
    }
    const [first, second] = tabs.map((tab) => tab.locator('#input'));

    await first.pressSequentially('order 10');
    await until(async () => (await second.inputValue()) === 'order 10', 'the second tab has the draft');
    await second.press('Enter');
    await di.message('order 10').waitFor();
    await until(async () => (await first.inputValue()) === '', 'the first tab has no draft');
    await di.leave();
  });
});
