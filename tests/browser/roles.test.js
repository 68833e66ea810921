/** Readers and moderators on the chat page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { callPlain } from '../support/server-api.js';
import { act, inspect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';

useChatPage();

function conversation(verb, fields) {
  const { origin, key, secret } = Person.server;
  return callPlain({ url: origin }, `conversations/${verb}`, { id: 'lesson', ...fields }, { app: { key, secret } });
}

describe('roles on the chat page', () => {
  it('show who reads along, keep a pair a pair, and let a moderator delete', async () => {
    const tutor = await Person.login('Tutor', DESK);
    const parent = await Person.login('Parent', { ...PHONE, colorScheme: 'dark' });
    await Person.server.token('pupil', 'Pupil');
    await conversation('put', { members: { pupil: 'write', tutor: 'moderate', parent: 'read' } });
    const message = {
      fromUserId: 'pupil',
      toGroupId: 'lesson',
      objectName: 'RC:TxtMsg',
      content: '{"content":"Boring"}',
    };
    await Person.server.api('message/group/publish', message);

    await tutor.open('Pupil');
    await tutor.page.getByText('Reading along: Parent').waitFor();
    await parent.open('Pupil, Tutor');
    await parent.page.getByText('You can read this chat, but not write in it.').waitFor();
    assert.equal(await parent.page.locator('#input').isVisible(), false);
    await tutor.say('Page 12, please');
    await parent.message('Page 12').waitFor();
    await inspect(tutor, 'roles-moderator');
    await inspect(parent, 'roles-reader');

    await parent.page.locator('#peer-name button').tap();
    await parent.page.locator('.member', { hasText: 'Parent' }).getByText('Reader').waitFor();
    await parent.page.locator('.member', { hasText: 'Tutor' }).getByText('Moderator').waitFor();
    await parent.shot('roles-members');
    await parent.page.keyboard.press('Escape');

    await conversation('update', { title: 'Fractions' });
    await parent.page.locator('#about').getByText('Fractions').waitFor();
    assert.equal(await parent.page.locator('#peer-name').innerText(), 'Pupil, Tutor');

    const showMembers = () => tutor.page.locator('#peer-name button').click();
    await showMembers();
    await tutor.page.getByRole('button', { name: 'Mute… Pupil' }).click();
    assert.equal(await tutor.page.getByRole('button', { name: 'Mute… Parent' }).count(), 0);
    await tutor.page.getByRole('button', { name: 'Mute', exact: true }).click();
    await tutor.page.locator('.member', { hasText: 'Pupil' }).getByText('Muted until').waitFor();
    await tutor.page.keyboard.press('Escape');
    await showMembers();
    await tutor.page.getByRole('button', { name: 'Unmute Pupil' }).waitFor();
    await tutor.shot('roles-muted');
    await tutor.page.getByRole('button', { name: 'Unmute Pupil' }).click();
    await tutor.page.getByRole('button', { name: 'Mute… Pupil' }).waitFor();
    await tutor.page.keyboard.press('Escape');

    await act(tutor.message('Boring'), 'Delete for everyone');
    await tutor.page.getByRole('dialog').getByRole('button', { name: 'Delete for everyone' }).click();
    await parent.message('Boring').waitFor({ state: 'detached' });

    await conversation('update', { readOnly: true });
    await tutor.page.getByText('This chat is read-only.').waitFor();
    await act(tutor.message('Page 12'), 'Recall');
    await tutor.page.locator('.line', { hasText: 'You recalled a message' }).waitFor();
    const again = tutor.page.getByRole('button', { name: 'Edit again' });
    assert.equal(await again.count(), 0);
    await parent.page.getByText('This chat is read-only.').waitFor();
    await conversation('update', { readOnly: false });
    await again.waitFor();
    await parent.page.getByText('You can read this chat, but not write in it.').waitFor();

    await conversation('update', { members: { parent: 'write' } });
    await tutor.page.locator('#reading').waitFor({ state: 'hidden' });
    await parent.say('Thank you');
    await tutor.message('Thank you').waitFor();
    await Promise.all([tutor.leave(), parent.leave()]);
  });
});
