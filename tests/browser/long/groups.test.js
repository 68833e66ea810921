/** Mentions, plain groups and chatrooms on the chat page, in an app without contacts. Each test has its own users. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { publishText } from '../../support/server-api.js';
import { createGroup, login, useDiscussions } from '../support/discussions.js';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';
import { until } from '../../support/wait.js';

useDiscussions();

describe('groups on the chat page', () => {
  it('complete mentions, and the list marks them', async () => {
    const [ann, bo, cy] = await login('Dora', 'Emil', 'Fay');
    await createGroup(ann, 'Choir', 'Emil', 'Fay');
    await ann.page.locator('#peer-status', { hasText: '3 members' }).waitFor();
    await ann.page.locator('#input').pressSequentially('Well sung, @em');
    await ann.page.getByRole('option', { name: 'Emil' }).waitFor();
    await ann.shot('mention-desk');
    await ann.page.keyboard.press('Enter');
    assert.equal(await ann.page.inputValue('#input'), 'Well sung, @Emil ');
    await ann.page.keyboard.press('Enter');
    await bo.item('Choir').getByText('You were mentioned').waitFor({ state: 'attached' });
    await until(async () => (await cy.item('Choir').locator('.badge').count()) === 1, 'one unread message');
    assert.equal(await cy.item('Choir').getByText('You were mentioned').count(), 0);
    await bo.shot('mentioned-phone');
    await bo.open('Choir');
    await bo.page.locator('.mention-me', { hasText: '@Emil' }).waitFor();
    await bo.page.locator('#back').tap();
    await until(async () => (await bo.item('Choir').locator('.badge').count()) === 0, 'the mark is gone');
    for (const one of [ann, bo, cy]) await one.leave();
  });

  it('of the application follow its changes without a notice', async () => {
    const [ann] = await login('Lotte');
    const group = { groupId: 'yoga', groupName: 'Yoga' };
    await Person.server.api('group/create', { ...group, userId: 'lotte' });
    await publishText(Person.server, 'group', 'coach', 'yoga', 'Welcome');
    await ann.open('Yoga');
    await ann.page.locator('#peer-name button').click();
    const info = ann.page.getByRole('dialog', { name: 'Group info' });
    await info.getByText('1 member', { exact: true }).waitFor();
    await Person.server.api('group/join', { ...group, userId: 'coach' });
    await Person.server.api('group/refresh', { ...group, groupName: 'Pilates' });
    await info.getByText('2 members').waitFor();
    await info.getByText('Pilates').waitFor();
    await Person.server.api('group/quit', { ...group, userId: 'lotte' });
    await ann.page.getByText('You are no longer a member of this group.').waitFor();
    await info.waitFor({ state: 'detached' });
    await Person.server.api('group/join', { ...group, userId: 'lotte' });
    await ann.say('Back again');
    await ann.marked('Back again', 'Sent');
    await Person.server.api('group/dismiss', { ...group, userId: 'coach' });
    await ann.page.locator('#input').waitFor({ state: 'hidden' });
    await ann.leave();
  });
});

describe('chatrooms on the chat page', () => {
  it('show messages while the user is in the room', async () => {
    const [ann, bo] = await login('Mona', 'Nils');
    for (const { page } of [ann, bo]) {
      await page.locator('#new').click();
      await page.getByRole('button', { name: 'Join a chatroom' }).click();
      await page.getByLabel('Name of the chatroom').fill('launch');
      await page.getByRole('button', { name: 'Join', exact: true }).click();
      await page.locator('#peer-name', { hasText: 'launch' }).waitFor();
    }
    await bo.page.locator('#peer-status', { hasText: '2 people' }).waitFor();
    await ann.say('Hello room');
    await bo.message('Hello room').waitFor();
    await bo.shot('room-phone');
    await bo.fits();
    await ann.page.reload();
    await ann.open('launch');
    await ann.message('Hello room').waitFor();
    await bo.page.locator('#options').tap();
    await bo.page.getByRole('menuitem', { name: 'Leave chatroom' }).tap();
    await bo.page.getByText('No chats yet').waitFor();
    await ann.say('Is anybody here?');
    await ann.marked('anybody', 'Sent');
    await bo.page.reload();
    await bo.page.getByText('No chats yet').waitFor();
    for (const one of [ann, bo]) await one.leave();
  });
});
