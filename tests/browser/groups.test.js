/**
 * Tests of discussions on the chat page, in an app without contacts. All tests use one server, so each has its own users.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { notice } from './support/contacts.js';
import { createGroup, login, useDiscussions } from './support/discussions.js';
import { it } from './support/it.js';
import { until } from '../support/wait.js';

useDiscussions();

describe('groups on the chat page', () => {
  it('can be created, renamed, extended and left', async () => {
    const [ann, bo, cy] = await login('Anna', 'Boris', 'Cyril');
    await createGroup(ann, 'Trip', 'Boris');
    await notice(ann, 'You added Boris');
    assert.equal(await ann.page.locator('#tab-contacts').count(), 0);
    await bo.open('Trip');
    await notice(bo, 'Anna added you');
    await ann.page.locator('#peer-status', { hasText: '2 members' }).waitFor();

    await ann.page.locator('#peer-name button').click();
    const info = ann.page.getByRole('dialog', { name: 'Group info' });
    await info.getByText('Admin').waitFor();
    await ann.shot('group-info-desk');
    await info.getByRole('button', { name: 'Add members' }).click();
    const add = ann.page.getByRole('dialog', { name: 'Add members' });
    await add.getByRole('checkbox', { name: 'Cyril' }).waitFor();
    assert.equal(await add.getByRole('checkbox', { name: 'Boris' }).count(), 0, 'members are not offered again');
    await add.getByRole('checkbox', { name: 'Cyril' }).click();
    await add.getByRole('button', { name: 'Add (1)' }).click();
    await info.getByText('3 members').waitFor();
    await info.getByRole('button', { name: 'Change the group name' }).click();
    await info.getByLabel('Group name').fill('Rome');
    await info.getByRole('button', { name: 'Save' }).click();
    await bo.page.locator('#peer-name', { hasText: 'Rome' }).waitFor();
    await notice(bo, 'Anna changed the group name to “Rome”');
    await cy.open('Rome');

    await info.getByRole('switch', { name: 'All members can add people' }).click();
    await notice(bo, 'Anna allowed only the admin to add people');
    await bo.page.locator('#peer-name button').tap();
    const boInfo = bo.page.getByRole('dialog', { name: 'Group info' });
    await boInfo.getByText('3 members').waitFor();
    assert.equal(await boInfo.getByRole('button', { name: 'Add members' }).count(), 0);
    await bo.shot('group-info-phone');
    await bo.fits();
    await bo.page.keyboard.press('Escape');

    await info.getByRole('button', { name: 'Remove Cyril from the group' }).click();
    await ann.page.getByRole('dialog').getByRole('button', { name: 'Remove', exact: true }).click();
    await info.getByText('2 members').waitFor();
    await cy.page.getByText('You are no longer a member of this group.').waitFor();
    assert.equal(await cy.page.locator('#input').isVisible(), false);

    await bo.page.locator('#options').tap();
    await bo.page.getByRole('menuitem', { name: 'Leave group' }).tap();
    await bo.page.getByRole('dialog').getByRole('button', { name: 'Leave group' }).tap();
    await bo.page.getByText('No chats yet').waitFor();
    await info.getByText('1 member', { exact: true }).waitFor();
    for (const one of [ann, bo, cy]) await one.leave();
  });

  it('show who has read a message', async () => {
    const [ann, bo, cy] = await login('Gail', 'Hank', 'Iris');
    await createGroup(ann, 'Chess', 'Hank', 'Iris');
    await ann.say('Who plays tonight?');
    await ann.page.getByText('Not read yet').waitFor();
    await bo.open('Chess');
    await bo.message('tonight').locator('.avatar').waitFor();
    assert.equal(await bo.message('tonight').locator('.message-name').textContent(), 'Gail');
    await bo.say('Me');
    await ann.page.getByText('Read by 1 of 2').click();
    const dialog = ann.page.getByRole('dialog', { name: 'Message info' });
    assert.deepEqual(await dialog.locator('h3, .person-name').allTextContents(), ['Read (1)', 'Hank', 'Not read (1)', 'Iris']);
    await ann.shot('readers-desk');
    await ann.page.keyboard.press('Escape');
    await cy.open('Chess');
    await cy.say('Me, too');
    await ann.page.getByText('Read by everyone').waitFor();
    await ann.marked('tonight', 'Read');
    await ann.shot('group-desk');
    await bo.shot('group-phone');
    await bo.fits();
    for (const one of [ann, bo, cy]) await one.leave();
  });

  it('can be muted and pinned', async () => {
    const [ann, bo] = await login('Jill', 'Karl');
    await createGroup(ann, 'News', 'Karl');
    await createGroup(ann, 'Later', 'Karl');
    await bo.item('Later').waitFor();
    await bo.open('News');
    for (const name of ['Pin chat', 'Mute notifications']) {
      await bo.page.locator('#options').tap();
      await bo.page.getByRole('menuitem', { name }).tap();
    }
    await bo.page.locator('#back').tap();
    await bo.item('News').getByText('notifications muted').waitFor({ state: 'attached' });
    await ann.say('Hello');
    await until(async () => (await bo.item('Later').locator('.badge').count()) === 1, 'an unread message in the other group');
    assert.deepEqual(await bo.page.locator('.chat-name').allTextContents(), ['News', 'Later']);
    await ann.open('News');
    await ann.say('Hello');
    await until(async () => (await bo.item('News').locator('.badge').count()) === 1, 'an unread message');
    assert.equal(await bo.page.title(), '(1) Hongyan', 'muted chats do not count');
    await bo.shot('muted-phone');
    await bo.page.reload();
    await bo.item('News').getByText('pinned').waitFor({ state: 'attached' });
    for (const one of [ann, bo]) await one.leave();
  });
});
