/** Polls on the chat page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { callPlain } from '../support/server-api.js';
import { until } from '../support/wait.js';
import { connect, inspect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person } from './support/person.js';

useChatPage();

const TEAM = { kind: 3, target: 'team' };

function plain(name, fields) {
  const { origin, key, secret } = Person.server;
  return callPlain({ url: origin }, name, fields, { app: { key, secret } });
}

describe('polls on the chat page', () => {
  it('are started and answered with the keyboard, and show votes, voters and their end', async (t) => {
    const ann = await Person.login('Ann', DESK);
    const bo = await connect(t, 'bo');
    await plain('conversations/put', {
      id: 'team',
      title: 'Team',
      members: { ann: 'write', bo: 'write', cy: 'write' },
    });
    await bo.send({ ...TEAM, type: 'RC:TxtMsg', content: { content: 'Hungry!' } });
    await ann.open('Team');
    const { page } = ann;
    const option = (name, pressed) => page.getByRole('button', { name, pressed, exact: true });

    await page.locator('#compose-more').click();
    await page.getByRole('menuitem', { name: 'Poll' }).click();
    await page.getByLabel('Question').waitFor();
    assert.equal(await page.getByRole('dialog').getByRole('button', { name: 'Send' }).isDisabled(), true);
    for (const line of ['Lunch?', 'Pizza', '<b>Sushi</b>', 'Salad']) {
      await page.keyboard.insertText(line);
      await page.keyboard.press('Enter');
    }
    await page.getByRole('combobox', { name: 'End' }).selectOption({ label: 'in 1 hour' });
    await inspect(ann, 'polls-dialog');
    await page.getByRole('dialog').getByRole('button', { name: 'Send' }).press('Enter');
    await page.locator('#list').getByText('[Poll] Lunch?').waitFor();
    await page.getByText(/Poll · Ends: /).waitFor();

    const poll = await until(async () => (await bo.history(3, 'team')).messages.find(({ from }) => from === 'ann'));
    const voters = async () =>
      (await plain('polls/get', { conversation: 'team', id: poll.id })).options.map((one) => one.voters.join());
    await option('Pizza 0 votes').and(page.locator('[aria-disabled=false]')).press('Enter');
    await bo.vote(poll, [0]);
    await option('Pizza 2 votes', true).and(page.locator(':focus')).waitFor();

    // The second click comes before the node has confirmed the first.
    await page.locator('.poll-option').evaluateAll((options) => options.slice(1).forEach((one) => one.click()));
    await option('Salad 1 vote', true).waitFor();
    assert.deepEqual(await voters(), ['bo', '', 'ann']);

    await bo.react(poll, '👍');
    await page.locator('.reaction').first().waitFor();
    assert.deepEqual(await page.locator('.reaction').allTextContents(), ['👍 1']);
    await inspect(ann, 'polls-voted');
    // Enter on a selected poll opens its menu, and casts no vote.
    await page.locator('.message.mine').press('Enter');
    await page.getByRole('menuitem', { name: 'Copy' }).waitFor();
    assert.equal(await page.getByRole('menuitem', { name: 'Edit' }).count(), 0);
    await page.keyboard.press('Escape');

    await option('2 votes').click();
    await page.getByRole('dialog').waitFor();
    assert.deepEqual(await page.locator('dialog :is(h3, .person-name)').allTextContents(), [
      'Pizza · 1 vote',
      'Bo',
      'Salad · 1 vote',
      'Ann',
    ]);
    await inspect(ann, 'polls-voters');
    await page.keyboard.press('Escape');
    await option('Salad 1 vote').click();
    await option('Salad 0 votes', false).waitFor();
    await option('Salad 0 votes').dblclick();
    await ann.shot('polls-double-click');
    assert.equal(await option(/^Salad/).getAttribute('aria-pressed'), 'true');

    const content = { content: 'Drinks?\n1️⃣ Tea\n2️⃣ Water', 'hy:poll': { multiple: true, ends: 1 } };
    await bo.send({ ...TEAM, type: 'RC:TxtMsg', content });
    await page.getByText('Multiple answers · Ended').waitFor();
    assert.equal(await option('Tea 0 votes').isDisabled(), true);

    assert.equal(await option('Pizza 1 vote').isDisabled(), false);
    await plain('conversations/update', { id: 'team', members: { ann: 'read' } });
    await option('Pizza 1 vote').and(page.locator('[aria-disabled=true]')).waitFor();
  });
});
