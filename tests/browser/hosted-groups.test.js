/** A group with an owner on the chat page. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe } from 'node:test';
import { act, connect, inspect, useChatPage } from './support/chat-page.js';
import { befriend, CHINESE, dialog, login, notice, openPanel, press, shows, write } from './support/contacts.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';

useChatPage(['--set', 'files.reserve=16']);

const PICTURE = join(import.meta.dirname, '../../web/icon-192.png');
const say = (client, target, content) => client.send({ kind: 3, target, type: 'RC:TxtMsg', content: { content } });

describe('hosted groups on the chat page', () => {
  it('are created from many contacts, and have a picture, an announcement, nicknames and pins', async (t) => {
    const [cy] = await Promise.all([connect(t, 'cyril'), Person.server.token('anna'), Person.server.token('boris')]);
    await befriend('anna', 'boris');
    await (await connect(t, 'anna')).contacts.setFriend('boris', { remark: 'Plumber' });
    const [ann, bo] = await Promise.all([login('Anna'), login('Boris', { ...PHONE, ...CHINESE })]);
    await ann.page.locator('#new').click();
    await press(dialog(ann, 'New chat'), 'New group');
    const picker = dialog(ann, 'New group');
    await picker.getByRole('checkbox', { name: 'Plumber' }).click();
    await press(picker, 'Everybody');
    await picker.getByRole('checkbox', { name: 'Cyril' }).press('Space');
    await inspect(ann, 'picker-desk');
    await press(picker, 'Create (2)');
    await shows(ann.page.locator('#peer-name'), ['Anna, Boris and Cyril']);
    const [{ kind, target }] = await cy.groups();
    const { owner, permissions } = await cy.hosted.get(target);
    assert.deepEqual(
      [kind, owner, permissions.join, permissions.invite, permissions.remove, permissions.edit],
      [3, 'anna', 'open', 'members', 'managers', 'managers'],
    );

    const panel = await openPanel(ann);
    await press(panel, 'Group name');
    await write(ann, 'Rome');
    await press(panel, 'Announcement');
    await write(ann, 'Meet at <b>nine</b>');
    await panel.locator('input[type=file]').setInputFiles(PICTURE);
    await panel.locator('.info-head img').waitFor();
    await inspect(ann, 'panel-desk');
    await panel.getByRole('button', { name: 'Dismiss the group' }).focus();
    await ann.shot('panel-scrolled-desk');
    await ann.page.keyboard.press('Escape');
    await bo.item('Rome').locator('img').waitFor();
    await bo.open('Rome');
    await bo.page.locator('.bar-announcement', { hasText: 'Meet at <b>nine</b>' }).waitFor();
    assert.equal(await ann.page.locator('.bar-announcement').count(), 0, 'the author knows it');

    const boPanel = await openPanel(bo);
    assert.equal(await boPanel.getByRole('button', { name: /^(群聊名称|群权限|解散)/u }).count(), 0);
    await press(boPanel, '我在本群的昵称');
    await write(bo, '队长');
    await press(boPanel, '备注');
    await write(bo, '罗马行');
    await inspect(bo, 'panel-zh-phone');
    await bo.page.keyboard.press('Escape');
    await shows(bo.page.locator('#peer-name'), ['罗马行']);
    await bo.say('Tickets are booked');
    await cy.hosted.setMember(target, { nickname: 'Driver' });
    await say(cy, target, 'I drive');
    await shows(ann.page.locator('.message-name'), ['Plumber', 'Driver']);
    await ann.page.locator('#input').pressSequentially('@plu');
    await ann.page.getByRole('option', { name: 'Plumber' }).click();
    assert.equal(await ann.page.inputValue('#input'), '@队长 ', 'a mention does not reveal the remark');
    await ann.page.keyboard.press('Enter');
    await bo.page.locator('.mention-me', { hasText: '@队长' }).waitFor();

    await act(ann.message('I drive'), 'Pin');
    await bo.page.locator('.bar-pin', { hasText: 'Driver：I drive' }).waitFor();
    await notice(bo, 'Anna 置顶了一条消息');
    await inspect(bo, 'bars-zh-phone');
    await press(bo.page.locator('#bars'), '群公告');
    await dialog(bo, '群公告').getByText('Meet at <b>nine</b>').waitFor();
    await bo.page.reload();
    await bo.page.locator('.bar-pin').waitFor();
    assert.equal(await bo.page.locator('.bar-announcement').count(), 0, 'it was read');
    await press(ann.page.locator('#pins'), 'All (1)');
    await ann.shot('pins-desk');
    await press(dialog(ann, 'Pinned messages'), 'Unpin');
    await bo.page.locator('.bar-pin').waitFor({ state: 'detached' });
    for (const one of [ann, bo]) await one.leave();
  });
});
