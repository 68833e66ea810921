/** Cards of the back end in the element. long/chat-cards.test.js has further cases. */

import assert from 'node:assert/strict';
import { answerOf } from '../../sdk/js/hongyan.js';
import { backend, CARD } from './support/cards.js';
import { connect, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Visitor } from './support/site.js';

useChatPage();

it('a user answers a card once, fills in its form, and sees it closed. A copy of a user has no controls', async (t) => {
  const { messages, cards } = backend();
  const bo = await connect(t, 'bo');
  const body = `<hongyan-chat token="${await token('ann')}" with="bo" style="height: 700px"></hongyan-chat>`;
  const copy = { content: 'A copy', 'hy:card': { text: 'Forged', ...CARD } };
  await bo.send({ kind: 1, target: 'ann', type: 'RC:TxtMsg', content: copy });
  const place = { from: 'bo', to: 'ann' };
  const { id } = await messages.send({ ...place, text: 'Who comes **along**?', markdown: true, card: CARD });

  const ann = await Visitor.of(t, body);
  const card = ann.message('Who comes');
  const button = (name) => card.getByRole('button', { name, exact: true });
  await button('Ask me later').waitFor();
  assert.deepEqual(await ann.texts(), ['A copy', 'Who comes along?']);
  assert.equal(await ann.message('A copy').locator('.addition').count(), 0);
  assert.equal(await card.getByRole('link', { name: 'The route' }).getAttribute('href'), 'https://maps.example/route');
  await ann.inspect('card');

  // The card changes, and then its whole row is replaced, while the user types.
  await card.getByLabel('Name').pressSequentially('An Lee');
  for (const key of ['ArrowUp', 'End', ...Array(4).fill('ArrowLeft')]) await ann.page.keyboard.press(key);
  await messages.edit({ ...place, id, card: { ...CARD, form: { ...CARD.form, submit: 'Join' } } });
  await button('Join').waitFor();
  await ann.run((chat) => void (chat.texts = { 'message.edit': 'Change' }));
  await ann.shot('card-typing');
  await ann.page.keyboard.type('n');
  await ann.page.keyboard.press('Enter');
  await button('Change').waitFor();
  assert.equal(await button('Ask me later').count(), 0);

  await button('Count me in').dblclick();
  await card.locator('[aria-current]').press('Enter');
  await ann.say('That is all');
  await ann.marked('That is all', 'Delivered');
  const answers = (await bo.history(1, 'ann')).messages.map(answerOf).filter(Boolean);
  assert.deepEqual(answers, [
    { card: id, values: { name: 'Ann Lee' } },
    { card: id, button: 'yes' },
  ]);

  await cards.close({ ...place, id, note: 'The group is full' });
  await card.getByText('The group is full').waitFor();
  await ann.page.locator('#announce').getByText('The group is full').waitFor();
  assert.equal(await card.locator('.addition button').count(), 0);
  assert.doesNotMatch(await card.locator('.meta').textContent(), /edited/i);
  await ann.leave();
});

it('a form takes the digits of other scripts', async (t) => {
  const { messages } = backend();
  const bo = await connect(t, 'bo');
  const fields = [
    { id: 'phone', label: 'Phone', type: 'phone' },
    { id: 'guests', label: 'Guests', type: 'number' },
  ];
  const card = { form: { fields, submit: 'Book' }, data: 'table-7' };
  const { id } = await messages.send({ from: 'bo', to: 'cy', text: 'A table?', card });
  const cy = await Visitor.of(
    t,
    `<hongyan-chat token="${await token('cy')}" with="bo" style="height: 700px"></hongyan-chat>`,
  );
  const form = cy.message('A table?');

  await form.getByLabel('Phone').fill('\u202a＋８６\u2011١٣٨\u202c');
  await form.getByLabel('Guests').focus();
  await cy.page.keyboard.insertText('١٢');
  await cy.page.keyboard.press('Enter');
  await cy.marked('Phone: +86-138', 'Delivered');

  const { messages: history } = await bo.history(1, 'cy');
  assert.deepEqual(answerOf(history.at(-1)), { card: id, values: { phone: '+86-138', guests: '12' }, data: 'table-7' });
  await cy.leave();
});
