/** Replies whose root is not loaded, and their panel in the element. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe } from 'node:test';
import { until } from '../../support/wait.js';
import { act, connect, token, useChatPage } from '../support/chat-page.js';
import { shows } from '../support/contacts.js';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';
import { groupOf, panelOf } from '../support/replies.js';
import { Visitor } from '../support/site.js';

useChatPage(['bytes', 'sends', 'frames'].flatMap((name) => ['--set', `limits.${name}_per_second=0`]));

const PHOTO = {
  name: 'lake.png',
  mimeType: 'image/png',
  buffer: await readFile(new URL('../../../web/icon-192.png', import.meta.url)),
};

describe('replies', () => {
  it('are loaded in pages, counted by the node, and follow its events', async (t) => {
    const { other, say, reply, target } = await groupOf(t, 'una');
    const question = await say('Who comes along?');
    const answers = [];
    for (let n = 1; n <= 45; n++) answers.push(await reply(question, `Answer ${n}`));
    for (let n = 1; n <= 250; n++) await say(`Other ${n}`);
    await reply(question, 'The last answer');
    const me = await connect(t, 'una');
    await me.read(3, target);

    const una = await Person.login('Una');
    const { page } = una;
    await una.open('Hike');
    await act(una.message('The last answer'), 'View replies');
    const panel = panelOf(page);
    await panel.message('Answer 45').waitFor();
    await until(async () => {
      await page.locator('#replies-log').evaluate((log) => (log.scrollTop = 0));
      return (await panel.texts.count()) === 47;
    }, 'the panel has the root and all replies');

    await other.edit(answers[0], { ...answers[0].content, content: 'Changed' });
    await other.recall(answers[1]);
    await act(panel.message(/^Answer 3$/), 'Delete for me');
    await page.locator('.question .danger').click();
    const firstTexts = async () => (await panel.texts.allTextContents()).slice(0, 3).join();
    await until(async () => (await firstTexts()) === 'Who comes along?,Changed,Answer 4', 'the changes are shown');

    // The quote leads to an older part of the history.
    await page.locator('#rows .quote').last().click();
    await page.getByRole('button', { name: '44 replies' }).waitFor();
    await reply(question, 'One more');
    await page.getByRole('button', { name: '45 replies' }).waitFor();
    await panel.message('One more').waitFor();
    await una.leave();
  });

  it('work in the element, with files, edits and mentions', async (t) => {
    const { say, reply, target } = await groupOf(t, 'eva');
    const question = await say('Where shall we go?');
    await reply(question, 'To the lake');
    const body = `<hongyan-chat token="${await token('eva')}" group="${target}" theme="dark" style="height: 600px"></hongyan-chat>`;
    const eva = await Visitor.of(t, body);
    const { page } = eva;
    await page.getByRole('button', { name: '1 reply' }).click();

    const panel = panelOf(page);
    await panel.input.pressSequentially('@B');
    await page.locator('#replies-mentions li', { hasText: 'Bo' }).click();
    await panel.input.pressSequentially('good');
    await panel.input.press('Enter');
    await page.getByRole('button', { name: '2 replies' }).waitFor();
    await act(panel.message('good'), 'Edit');
    await panel.say('Very good');
    await shows(panel.texts, ['Where shall we go?', 'To the lake', 'Very good']);

    await eva.inspect('replies-element');

    await page.locator('#replies-file').setInputFiles([PHOTO, PHOTO]);
    await page.getByRole('dialog').getByRole('button', { name: 'Send' }).click();
    await page.getByRole('button', { name: '4 replies' }).waitFor();
    await panel.element.locator('.photo').first().click();
    await page.locator('.viewer').waitFor();
    await page.keyboard.press('Escape');

    await eva.run((chat) => Object.assign(chat, { lang: 'ar' }).style.setProperty('width', '320px'));
    await page.locator('#log').waitFor({ state: 'hidden' });
    await panel.element.getByRole('heading', { name: 'الردود' }).waitFor();
    await eva.inspect('replies-element-narrow');

    await eva.run((chat) => chat.setAttribute('disable', 'replies'));
    await page.locator('#log').waitFor();
    assert.equal(await page.locator('.replies, .reply-count').count(), 0);
    await eva.leave();
  });

  it('show a refusal in a chatroom, and wait for its slow mode', async (t) => {
    const bo = await connect(t, 'live-bo', 'Bo');
    await bo.joinRoom('live');
    const place = { kind: 4, target: 'live' };
    const question = await bo.send({ ...place, type: 'RC:TxtMsg', content: { content: 'Who will win?' } });
    const quote = { referMsg: question.content, referMsgUid: question.id, referMsgUserId: bo.user };
    await bo.send({ ...place, type: 'RC:ReferenceMsg', content: { content: 'Red', ...quote } });
    Person.server.command('app', 'set', Person.server.key, 'masks=link:refuse');

    const body = `<hongyan-chat token="${await token('ivo')}" room="live" layout="compact" style="height: 400px"></hongyan-chat>`;
    const ivo = await Visitor.of(t, body);
    const { page } = ivo;
    await page.getByRole('button', { name: '1 reply' }).click();
    const panel = panelOf(page);
    await panel.say('See example.com');
    await panel.message('See example.com').getByText('Links are not allowed here.').waitFor();

    await Person.server.api('chatroom/settings/set', { chatroomId: 'live', slowMode: '900' });
    await panel.element.getByText('Slow mode: one message every 15 min').waitFor();
    await panel.say('Blue');
    await panel.element.getByText(/you can write again in/).waitFor();
    await panel.say('Or green');
    assert.equal(await panel.input.inputValue(), 'Or green');
    await page.getByRole('button', { name: '2 replies' }).waitFor();
    await ivo.inspect('replies-room');
    await ivo.leave();
  });
});
