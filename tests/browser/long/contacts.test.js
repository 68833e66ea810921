/**
 * The address book, cards and friend requests on the chat page. All tests use one server, so each has its own users.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { connect, inspect, useChatPage } from '../support/chat-page.js';
import { agree, befriend, configure, dialog, login, press, shows, write } from '../support/contacts.js';
import { it } from '../support/it.js';
import { Person, PHONE } from '../support/person.js';

useChatPage();

const book = ({ page }) => page.locator('#book');

describe('contacts on the chat page', () => {
  it('are sorted and searched by pinyin, and loaded while the user scrolls', async () => {
    const names = ['张三', '李四', '阿宝', '42', ...Array.from({ length: 120 }, (_, i) => `Mia ${100 + i}`)];
    await Person.server.token('cora');
    await Promise.all(names.map((name, i) => Person.server.token(`f${i}`, name).then(() => befriend('cora', `f${i}`))));
    const cora = await login('Cora');
    const { page } = cora;
    const rows = book(cora).locator('.person-name');
    await page.locator('#tab-contacts').press('Enter');
    await shows(book(cora).locator('.letter'), ['A', 'L', 'M']);
    assert.equal(await rows.count(), 100);
    await inspect(cora, 'book-desk');
    await book(cora).getByRole('searchbox').press('ArrowDown');
    await page.keyboard.press('End');
    await shows(book(cora).locator('.letter'), ['A', 'L', 'M', 'Z', '#']);
    await book(cora).getByText('124 friends').waitFor();
    assert.equal(await book(cora).locator('.person:not([tabindex="-1"])').count(), 1, 'the Tab key stops at one row');

    await book(cora).getByRole('searchbox').fill('zs');
    await shows(rows, ['张三']);
    await page.keyboard.press('Escape');
    await press(book(cora), 'Everybody');
    await dialog(cora, 'Everybody').getByRole('searchbox').fill('lisi');
    await shows(dialog(cora, 'Everybody').locator('.person-name, .tag'), ['李四', 'Friend']);
    await dialog(cora, 'Everybody').getByRole('button', { name: 'Close' }).click();

    await page.locator('[data-language]:visible').selectOption('zh');
    await book(cora).getByRole('button', { name: '添加朋友' }).waitFor();
    await cora.shot('book-zh-desk');
    await page.locator('#tab-chats').click();
    await page.locator('#search').fill('zhangs');
    await page.getByRole('button', { name: '张三的详细资料' }).click();
    await dialog(cora, '详细资料').getByText('删除联系人').waitFor();
    await cora.leave();
  });

  it('show a profile to those whom its user has chosen', async (t) => {
    const [dora, emil] = await Promise.all([login('Dora', PHONE), connect(t, 'emil')]);
    await dora.page.locator('#settings').tap();
    await dora.page.getByRole('menuitem', { name: 'Profile and privacy' }).tap();
    const form = dialog(dora, 'Profile and privacy');
    await form.getByLabel('Region').fill('Hangzhou');
    await form.getByLabel('Birthday').fill('1990-05-17');
    await form.getByLabel('Gender').selectOption('Female');
    await form.getByLabel('Who sees these details').selectOption('Friends');
    await form.getByLabel('Who can add me').selectOption('Anybody, without asking');
    await inspect(dora, 'own-card-phone');
    await press(form, 'Save');
    await form.waitFor({ state: 'detached' });
    assert.equal((await emil.contacts.card('dora')).profile, null);
    assert.equal(await emil.contacts.add('dora'), 'accepted');
    const { location, birthday, gender } = (await emil.contacts.card('dora')).profile;
    assert.deepEqual([location, birthday, gender], ['Hangzhou', '1990-05-17', 2]);

    await emil.contacts.setCard({ email: '<i>e</i>@example.com', visibility: 'friends' });
    await dora.page.locator('#tab-contacts').tap();
    await dora.shot('book-phone');
    await press(book(dora), 'Emil');
    await dialog(dora, 'Contact info').getByText('<i>e</i>@example.com').waitFor();
    await dora.shot('card-phone');
    await press(dialog(dora, 'Contact info'), 'Block');
    await agree(dora);
    await dialog(dora, 'Contact info').getByRole('button', { name: 'Unblock' }).waitFor();
    await assert.rejects(emil.send(text('hi', 'dora')), { code: 'blocked' });
    await dora.leave();
  });

  it('are needed for a message if the app says so', async (t) => {
    configure(t, 'contacts.friends_only=true', 'contacts.directory=off');
    const [fay, gus] = await Promise.all([login('Fay'), connect(t, 'gus')]);
    await fay.page.locator('#new').click();
    await dialog(fay, 'New chat').getByRole('searchbox').fill('gus');
    await shows(dialog(fay, 'New chat').locator('.person-name, .tag'), ['Gus', 'Not a friend']);
    await fay.page.keyboard.press('Enter');
    await shows(fay.page.locator('#peer-name'), ['Gus']);
    const notice = fay.page.locator('#notice');
    await notice.getByText('You can write only to friends.').waitFor();
    assert.equal(await fay.page.locator('#input').isVisible(), false);
    await fay.shot('not-friends-desk');
    await press(notice, 'Send a friend request');
    await write(fay, 'Fay from the shop');
    const [request] = (await gus.contacts.requests()).requests;
    assert.equal(request.text, 'Fay from the shop');

    await fay.page.locator('#tab-contacts').click();
    await shows(book(fay).locator('.start'), ['Requests', 'Add friends', 'My groups']);
    await press(book(fay), 'Requests');
    await press(dialog(fay, 'Requests'), 'Sent');
    await shows(fay.page.locator('.request-state'), ['Awaiting an answer']);
    await inspect(fay, 'requests-sent-desk');
    await press(dialog(fay, 'Requests'), 'Withdraw');
    await shows(fay.page.locator('.request-state'), ['Expired']);
    await assert.rejects(gus.contacts.answer(request.id, true), { code: 'not_found' });
    await fay.page.keyboard.press('Escape');
    await befriend('fay', 'gus');
    await fay.say('Are you there?');
    await until(() => gus.texts().includes('Are you there?'), 'the message arrives');
    await fay.leave();
  });
});
