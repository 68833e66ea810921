/** The search in long chats, and its filters. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { client, text } from '../../support/sdk-client.js';
import { createGroup } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { holds, inspect, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { DESK, Person } from '../support/person.js';

useChatPage(['bytes', 'sends', 'frames'].flatMap((name) => ['--set', `limits.${name}_per_second=0`]));

const hits = (person, within = '#list') => person.page.locator(`${within} .hit-text`).allTextContents();
const shows = (person, within, expected) =>
  until(async () => (await hits(person, within)).join('|') === expected, `the results ${expected}`);

/** A user who sends with the SDK. */
async function sender(context, userId, name) {
  const one = client({ url: Person.server.origin }, { node: 'home' });
  context.after(() => one.disconnect());
  await one.connect((await Person.server.api('user/getToken', { userId, name })).token);
  return one;
}

describe('the search of the chat page', () => {
  it('opens a result in its place with the keyboard, and returns to the newest messages', async (context) => {
    const bo = await sender(context, 'bo', 'Bo');
    await bo.send({
      ...text('', 'ann'),
      type: 'RC:FileMsg',
      content: { name: 'Old plan.pdf', size: 1200, fileUrl: 'https://example.com/plan.pdf' },
    });
    const lines = Array.from({ length: 2400 }, (_, n) =>
      n === 50 ? 'After a long day of talking: the <b>Café</b> at the harbour?' : `line ${n}`,
    );
    const sent = await Promise.all(lines.map((line) => bo.send(text(line, 'ann'))));
    const ann = await Person.login('Ann');
    const loaded = () =>
      ann.page.evaluate("performance.getEntriesByType('resource').some(({ name }) => name.endsWith('/search.js'))");
    assert.equal(await loaded(), false);
    await ann.page.getByRole('searchbox').fill('cafe');
    await shows(ann, '#list', '…talking: the <b>Café</b> at the harbour?');
    assert.deepEqual([await ann.page.locator('.hit mark').textContent(), await loaded()], ['Café', true]);
    await inspect(ann, 'search-list-desk');
    await ann.page.keyboard.press('ArrowDown');
    await ann.page.keyboard.press('Enter');
    await ann.page.locator('.message:focus', { hasText: 'harbour' }).waitFor();
    await inspect(ann, 'search-place-desk');

    // A new message does not appear below the old ones, and scrolling leaves none out.
    await bo.send(text('just now', 'ann'));
    await ann.page.locator('#pill.counted').waitFor();
    await until(async () => {
      await ann.page.locator('#log').evaluate((log) => (log.scrollTop = log.scrollHeight));
      return (await ann.texts()).includes('line 300');
    }, 'newer messages');
    const shown = await ann.texts();
    const order = sent.toSorted((a, b) => (a.id < b.id ? -1 : 1)).map((m) => m.content.content);
    assert.deepEqual(shown, order.slice(order.indexOf(shown[0])).slice(0, shown.length));
    await ann.say('back again');
    await until(async () => (await ann.texts()).slice(-2).join() === 'just now,back again', 'the newest messages');

    await bo.recall(sent[50]);
    await shows(ann, '#list', '');
    await ann.page.locator('#options').click();
    await ann.page.getByRole('menuitem', { name: 'Photos and files' }).click();
    await ann.page.getByRole('button', { name: 'Files', exact: true }).click();
    await ann.page.getByRole('dialog').getByRole('link', { name: 'Old plan.pdf' }).waitFor();
    await ann.leave();
  });

  it('filters by chat, sender and date, and pages', async (context) => {
    const [di, ed] = [await sender(context, 'di', 'Di'), await sender(context, 'ed', 'Ed')];
    await createGroup(Person.server, 'club', 'Sailing club', ['cy', 'di', 'ed']);
    for (let n = 0; n < 33; n++) await di.send(text(`boat ${n}`, 'club', { kind: 3 }));
    await ed.send(text('my boat is red', 'club', { kind: 3 }));
    await ed.send(text('a private boat', 'cy'));
    const cy = await Person.login('Cy', { ...DESK, colorScheme: 'dark' });
    await cy.open('Sailing club');
    await cy.page.locator('#options').click();
    await cy.page.getByRole('menuitem', { name: 'Search messages' }).click();
    const dialog = cy.page.getByRole('dialog', { name: 'Search messages' });
    await dialog.getByText('Type a word').waitFor();
    await cy.page.keyboard.type('BOAT');
    await dialog.getByText('The newest 30 messages').waitFor();
    await inspect(cy, 'search-dialog-desk');
    await dialog.getByRole('button', { name: 'Show more' }).click();
    await dialog.getByText('34 messages').waitFor();
    await holds(cy.page, "document.activeElement.closest('.hit')");
    await dialog.getByLabel('Sender').selectOption({ label: 'Ed' });
    await shows(cy, 'dialog', 'Ed: my boat is red');
    await dialog.getByLabel('Chat', { exact: true }).selectOption('');
    await shows(cy, 'dialog', 'a private boat|Ed: my boat is red');
    await dialog.getByLabel('To date', { exact: true }).fill('2020-01-01');
    await dialog.getByText('No results').waitFor();
    const day = new Date((await ed.history(1, 'cy')).messages[0].time).toLocaleDateString('sv', {
      timeZone: 'Europe/Berlin',
    });
    for (const label of ['From date', 'To date']) await dialog.getByLabel(label, { exact: true }).fill(day);
    await dialog.getByRole('button', { name: 'a private boat' }).click();
    await cy.page.locator('.message:focus', { hasText: 'a private boat' }).waitFor();
    await cy.leave();
  });
});
