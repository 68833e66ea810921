/**
 * Tests of discussions, plain groups and chatrooms on the chat page, in an app without contacts. All tests use one server, so each has its own users.
 */

import assert from 'node:assert/strict';
import { after, afterEach, before, describe } from 'node:test';
import { launch } from './support/browser.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { Server } from './support/server.js';
import { until } from '../support/wait.js';

/** @type {import('playwright-core').Browser} */
let browser;
/** @type {Server} */
let server;

before(async () => {
  server = await Server.start();
  // Otherwise, the page creates hosted groups, which hosted-groups.test.js tests.
  server.command('app', 'set', server.key, 'contacts.enabled=false');
  browser = await launch();
  Object.assign(Person, { browser, server });
});

after(async () => {
  await browser?.close();
  await server?.remove();
});

afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

/** Logs users in, the second one on a phone. @param {...string} names */
const login = (...names) => Promise.all(names.map((name, i) => Person.login(name, i === 1 ? PHONE : DESK)));

/** Creates a group. @param {Person} admin @param {string} name @param {...string} members */
async function createGroup({ page }, name, ...members) {
  await page.locator('#new').click();
  await page.getByRole('button', { name: 'New group' }).click();
  const dialog = page.getByRole('dialog', { name: 'New group' });
  if (name) await dialog.getByLabel('Group name').fill(name);
  for (const member of members) await dialog.getByRole('checkbox', { name: member }).click();
  await dialog.getByRole('button', { name: `Create (${members.length})` }).click();
  await page.locator('#conversation').waitFor();
}

/** A notice in the thread. @param {Person} person @param {string} text */
const notice = ({ page }, text) => page.locator('.line', { hasText: text }).waitFor();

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

  it('of the application follow its changes without a notice', async () => {
    const [ann] = await login('Lotte');
    const group = { groupId: 'yoga', groupName: 'Yoga' };
    await server.api('group/create', { ...group, userId: 'lotte' });
    await server.api('message/group/publish', { fromUserId: 'coach', toGroupId: 'yoga', objectName: 'RC:TxtMsg', content: '{"content":"Welcome"}' });
    await ann.open('Yoga');
    await ann.page.locator('#peer-name button').click();
    const info = ann.page.getByRole('dialog', { name: 'Group info' });
    await info.getByText('1 member', { exact: true }).waitFor();
    await server.api('group/join', { ...group, userId: 'coach' });
    await server.api('group/refresh', { ...group, groupName: 'Pilates' });
    await info.getByText('2 members').waitFor();
    await info.getByText('Pilates').waitFor();
    await server.api('group/quit', { ...group, userId: 'lotte' });
    await ann.page.getByText('You are no longer a member of this group.').waitFor();
    await info.waitFor({ state: 'detached' });
    await server.api('group/join', { ...group, userId: 'lotte' });
    await ann.say('Back again');
    await ann.marked('Back again', 'Sent');
    await server.api('group/dismiss', { ...group, userId: 'coach' });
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
