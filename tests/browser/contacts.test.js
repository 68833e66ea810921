/** Friend requests, cards and remarks on the chat page. */

import { describe } from 'node:test';
import { inspect, useChatPage } from './support/chat-page.js';
import { agree, CHINESE, dialog, login, press, shows, write } from './support/contacts.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';

useChatPage();

const book = ({ page }) => page.locator('#book');

describe('contacts on the chat page', () => {
  it('are found by handle, asked, accepted, given a remark, and removed', async () => {
    const [ann, bo] = await Promise.all([login('Anna'), login('Boris', { ...PHONE, ...CHINESE })]);
    await Person.server.api('user/profile/set', {
      userId: 'boris',
      userProfile: JSON.stringify({ uniqueId: 'Bear7' }),
    });
    await ann.page.locator('#new').click();
    await dialog(ann, 'New chat').getByRole('searchbox').fill('bear7');
    await shows(dialog(ann, 'New chat').locator('.person-name, .people-status .link'), ['Boris']);
    await press(dialog(ann, 'New chat'), 'Close');
    await ann.page.locator('#new').click();
    await dialog(ann, 'New chat').getByRole('searchbox').fill('@bear7');
    await shows(dialog(ann, 'New chat').locator('.person-name, .people-status .link'), ['Boris']);
    await press(dialog(ann, 'New chat'), 'Close');
    await ann.page.locator('#tab-contacts').click();
    await press(book(ann), 'Add friends');
    await dialog(ann, 'Add friends').getByRole('searchbox').fill('bear7');
    await ann.page.keyboard.press('Enter');
    const card = dialog(ann, 'Contact info');
    await press(card, 'Add as friend');
    await write(ann, 'Hi <b>Boris</b>');
    await card.getByText('Your friend request awaits an answer.').waitFor();

    await bo.page.locator('#tab-contacts .badge', { hasText: '1' }).tap();
    await press(book(bo), '新的朋友');
    await shows(bo.page.locator('.request-text'), ['Hi <b>Boris</b>']);
    await inspect(bo, 'requests-zh-phone');
    await press(bo.page.locator('.request'), '接受');
    await shows(bo.page.locator('.request-state'), ['已通过']);
    await shows(bo.page.locator('#tab-contacts .badge'), []);
    await bo.page.goBack();
    await shows(book(bo).locator('.person-name'), ['Anna']);
    await shows(book(bo).locator('button:focus'), ['新的朋友与群通知']);

    await press(card, 'Remark');
    await write(ann, 'Plumber');
    await card.getByText('Name: Boris').waitFor();
    await inspect(ann, 'card-desk');
    await press(card, 'Message');
    await shows(ann.page.locator('#peer-name'), ['Plumber']);
    await ann.say('Hello');
    await ann.marked('Hello', 'Delivered');
    await bo.page.locator('#tab-chats .badge').waitFor();
    await ann.page.reload();
    await ann.item('Plumber').waitFor();

    await ann.page.locator('#peer-name button').click();
    await press(card, 'Remove friend');
    await agree(ann);
    await card.getByRole('button', { name: 'Add as friend' }).waitFor();
    await shows(ann.page.locator('#peer-name'), ['Boris']);
    await book(bo).getByText('还没有朋友。').waitFor();
    for (const one of [ann, bo]) await one.leave();
  });
});
