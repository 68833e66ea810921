/** The numbers of replies, and their panel. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { until } from '../support/wait.js';
import { act, inspect, useChatPage } from './support/chat-page.js';
import { shows } from './support/contacts.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { groupOf, panelOf } from './support/replies.js';

useChatPage();

describe('replies in the chat page', () => {
  it('are counted, and read and written beside the conversation', async (t) => {
    const { other, say, reply } = await groupOf(t, 'ada');
    const question = await say('Shall we meet at the station at nine?');
    const first = await reply(question, 'Or at ten');
    await say('The weather looks fine');
    const ada = await Person.login('Ada');
    const { page } = ada;
    await ada.open('Hike');
    await page.getByRole('button', { name: '1 reply' }).press('Enter');

    const panel = panelOf(page);
    await shows(panel.texts, ['Shall we meet at the station at nine?', 'Or at ten']);
    await page.locator('#input').fill('Another matter');
    await panel.say('Nine is fine');
    await act(panel.message('Or at ten'), 'Reply');
    await panel.say('Ten is too late');
    await page.getByRole('button', { name: '3 replies' }).waitFor();
    const { messages } = await other.history(question.kind, question.target, { limit: 2 });
    const roots = messages.map(({ content }) => [content.referMsgUid, content['hy:root']]);
    assert.deepEqual(roots, [
      [question.id, undefined],
      [first.id, question.id],
    ]);
    await other.react(first, '👍');
    await panel.message('Or at ten').first().locator('.reaction').waitFor();
    await inspect(ada, 'replies-wide');

    await other.recall(first);
    await page.getByRole('button', { name: '2 replies' }).waitFor();
    await shows(panel.texts, ['Shall we meet at the station at nine?', 'Nine is fine', 'Ten is too late']);

    await panel.input.fill('Half a thought');
    await panel.input.press('Escape');
    await page.locator('.reply-count button:focus').waitFor();
    await page.reload();
    await page.getByRole('button', { name: '2 replies' }).click();
    assert.equal(await panel.input.inputValue(), 'Half a thought');
    assert.equal(await page.locator('#input').inputValue(), 'Another matter');
    await ada.leave();
  });

  it('cover the conversation on a phone, keep their audience, and obey a mute', async (t) => {
    const { other, say, reply, target } = await groupOf(t, 'ida');
    const secret = await say('A present for Cy?', { to: ['ida'] });
    await reply(secret, 'Perhaps a map', { to: ['ida'] });
    const ida = await Person.login('Ida', PHONE);
    const { page } = ida;
    await ida.open('Hike');
    await page.getByRole('button', { name: '1 reply' }).tap();

    const panel = panelOf(page);
    await panel.element.getByText('Reply to Bo (same audience)').waitFor();
    assert.equal(await page.locator('#log').isVisible(), false);
    await panel.say('A compass');
    await until(() => other.texts().includes('A compass'), 'the reply arrives');
    const { messages } = await other.history(secret.kind, target, { limit: 1 });
    assert.deepEqual(messages[0].to_users, [other.user]);
    await inspect(ida, 'replies-phone');

    await Person.server.api('group/user/gag/add', { groupId: target, userId: 'ida', minute: '0' });
    await panel.element.getByText('You are muted in this chat.').waitFor();
    assert.equal(await panel.input.isVisible(), false);

    await page.goBack();
    await page.getByRole('button', { name: '2 replies' }).waitFor();
    assert.equal(await panel.element.count(), 0);
    await ida.leave();
  });
});
