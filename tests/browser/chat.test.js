/**
 * Tests of the chat page on a desktop and on a phone. All tests use one server, so each has its own users.
 * TEST_SHOTS=1 saves screenshots in `shots/`, for visual checks.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { cornerOpacity, drawn } from './support/picture.js';
import { watch } from './support/watch.js';
import { until } from '../support/wait.js';

useChatPage();

describe('the chat page', () => {
  it('shows messages, unread counts, read marks and typing', async () => {
    const ann = await Person.login('Cleo');
    const bo = await Person.login('Dan', PHONE);
    await ann.begin('dan');
    await ann.page.getByText('Say hello to Dan.').waitFor();
    await ann.shot('first-desk');
    await ann.say('Hello Dan, are you coming to the harbour tonight?');
    await ann.marked('harbour', 'Delivered');
    await ann.say('It starts at eight.');

    const badge = bo.item('Cleo').locator('.badge');
    await until(async () => (await badge.textContent())?.startsWith('2'), 'two unread messages');
    assert.equal(await bo.page.title(), '(2) Hongyan');
    await bo.shot('unread-phone');
    await bo.fits();
    await bo.open('Cleo');
    await ann.marked('harbour', 'Read');
    await ann.marked('at eight', 'Read');
    assert.deepEqual(await bo.texts(), ['Hello Dan, are you coming to the harbour tonight?', 'It starts at eight.']);
    await bo.shot('divider-phone');

    const status = await watch(ann.page.locator('#peer-status'));
    await bo.page.locator('#input').pressSequentially('Yes!');
    await status('typing');
    await ann.shot('typing-desk');
    await bo.page.locator('#send').tap();
    await ann.message('Yes!').waitFor();
    await until(async () => !(await ann.page.textContent('#peer-status'))?.includes('typing'), 'typing ends');
    assert.equal(await ann.page.textContent('#peer-status'), 'online');
    await bo.say(
      'I bring the boat 🚣 and 三明治, see https://example.com/harbour?tonight=1 for the way there.\n\nA second line, then.',
    );
    await ann.message('三明治').locator('a').waitFor();
    await ann.say('Good.');
    await bo.message('Good.').waitFor();
    await ann.shot('conversation-desk');
    await bo.shot('conversation-phone');
    await bo.fits();

    await bo.page.locator('#back').tap();
    await bo.item('Cleo').waitFor();
    await ann.say('One more thing');
    await until(async () => (await badge.textContent())?.startsWith('1'), 'one unread message');
    await bo.page.locator('#logout').tap();
    await bo.page.getByLabel('Your name').waitFor();
    await until(async () => (await ann.page.textContent('#peer-status')) === 'offline', 'offline');
    await ann.leave();
    await bo.leave();
  });

  it('supports emoji, photos and recalls', async () => {
    const ann = await Person.login('Eva');
    const bo = await Person.login('Finn', PHONE);
    await ann.begin('finn');
    await ann.say('look');
    await bo.open('Eva');

    await ann.page.locator('#emoji').click();
    await ann.page.getByRole('dialog', { name: 'Emoji' }).waitFor();
    await ann.shot('emoji-desk');
    await ann.page.locator('.emoji button', { hasText: '😎' }).click();
    await ann.page.keyboard.press('Escape');
    assert.equal(await ann.page.inputValue('#input'), '😎');
    await ann.page.locator('#send').click();
    await bo.message('😎').waitFor();
    await bo.page.locator('#emoji').tap();
    await bo.page.locator('.emoji').waitFor();
    await bo.shot('emoji-phone');
    await bo.fits();
    await bo.page.locator('#emoji').tap();

    const picture = await drawn(ann.page);
    await ann.page.setInputFiles('#file', { name: 'hill.png', mimeType: 'image/png', buffer: picture });
    const dialog = ann.page.getByRole('dialog', { name: 'Send this photo?' });
    await dialog.locator('img').waitFor();
    await ann.shot('photo-desk');
    await dialog.getByRole('button', { name: 'Send' }).click();
    const photo = bo.page.locator('.bubble-image img');
    await photo.waitFor();
    assert.equal(await cornerOpacity(photo), 255);
    await ann.shot('picture-desk');
    await bo.shot('picture-phone');
    await bo.page.locator('.photo').tap();
    await bo.page.locator('dialog.viewer img').waitFor();
    await bo.shot('viewer-phone');
    await bo.page.keyboard.press('Escape');

    await ann.say('this was a mistake');
    await bo.message('a mistake').waitFor();
    await ann.marked('a mistake', 'Read');
    await ann.message('a mistake').hover();
    await ann.shot('hover-desk');
    await ann.message('a mistake').getByRole('button', { name: 'Message actions' }).click();
    await ann.shot('menu-desk');
    await ann.page.getByRole('menuitem', { name: 'Recall' }).click();
    await ann.page.locator('.line', { hasText: 'You recalled a message' }).waitFor();
    await bo.page.locator('.line', { hasText: 'Eva recalled a message' }).waitFor();
    assert.equal(await bo.message('a mistake').count(), 0);
    await ann.page.getByRole('button', { name: 'Edit again' }).click();
    assert.equal(await ann.page.inputValue('#input'), 'this was a mistake');
    await ann.shot('recall-desk');
    await bo.fits();
    await ann.leave();
    await bo.leave();
  });

  it('marks refused messages and can send them again', async () => {
    const ann = await Person.login('Ida');
    const bo = await Person.login('Jon');
    await ann.begin('jon');
    await ann.say('hello');
    await bo.open('Ida');
    await bo.page.locator('#options').click();
    await bo.page.getByRole('menuitem', { name: 'Block Ida' }).click();
    await bo.page.getByRole('dialog').getByRole('button', { name: 'Block Ida' }).click();
    await bo.page.locator('#notice', { hasText: 'You have blocked Ida' }).waitFor();
    await ann.say('can you hear me?');
    await ann.marked('hear me', 'Not sent');
    await ann.shot('blocked-desk');
    await bo.page.locator('#notice').getByRole('button', { name: 'Unblock' }).click();
    await bo.page.locator('#notice').waitFor({ state: 'hidden' });
    await bo.say('I can');
    await ann.message('I can').waitFor();
    assert.deepEqual(await ann.texts(), ['hello', 'can you hear me?', 'I can'], 'the message stays where it was');
    await ann.message('hear me').getByRole('button', { name: 'Try again' }).click();
    await bo.message('hear me').waitFor();
    await ann.leave();
    await bo.leave();
  });

  it('loads older messages when the user scrolls up', async () => {
    const ann = await Person.login('Kai');
    const bo = await Person.login('Lea');
    for (let i = 1; i <= 90; i++) {
      await Person.server.api('message/private/publish', {
        fromUserId: 'lea',
        toUserId: 'kai',
        objectName: 'RC:TxtMsg',
        isIncludeSender: '1',
        content: JSON.stringify({ content: `line ${i}` }),
      });
    }
    const badge = ann.item('Lea').locator('.badge');
    await until(async () => (await badge.textContent())?.startsWith('90'), '90 unread messages');
    await ann.open('Lea');
    await ann.shot('long-desk');
    // The page shows the first unread message. The button scrolls to the newest one.
    await ann.page.locator('#pill').click();
    await ann.page.locator('.message').last().getByText('line 90', { exact: true }).waitFor();
    await bo.open('Kai');
    await bo.page.locator('.message').last().getByText('line 90', { exact: true }).waitFor();
    await until(async () => {
      await bo.page.locator('#log').evaluate((log) => log.scrollTo(0, 0));
      return (await bo.texts())[0] === 'line 1';
    }, 'the first line');
    assert.deepEqual(
      await bo.texts(),
      Array.from({ length: 90 }, (_, i) => `line ${i + 1}`),
    );
    await until(async () => (await badge.count()) === 0, 'read to the end');
    await ann.leave();
    await bo.leave();
  });
});
