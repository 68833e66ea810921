/** Cards in groups, without a network, in the chat page, and beside a site's renderer. */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { cardOf } from '../../../sdk/js/hongyan.js';
import { until } from '../../support/wait.js';
import { backend, CARD } from '../support/cards.js';
import { act, connect, inspect, token, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';
import { Visitor } from '../support/site.js';

const PICTURE = await readFile(new URL('../../../docs/live-room.png', import.meta.url));
const FORM = {
  fields: [
    { id: 'phone', label: 'Phone', type: 'phone', required: true },
    { id: 'day', label: 'Day', type: 'date' },
    { id: 'seat', label: 'Seat', type: 'choice', options: ['Inside', 'Terrace'] },
    { id: 'wish', label: 'Wishes', type: 'multiline' },
  ],
  submit: 'Book',
};

useChatPage();

async function visit(t, user, attributes, device) {
  const body = `<hongyan-chat token="${await token(user)}" ${attributes} style="height: 700px"></hongyan-chat>`;
  return Visitor.of(t, body, { device });
}

it('in a group, a card says who answers it, and a reply to a form stays private', async (t) => {
  const { conversations, messages } = backend();
  const [host, other] = await Promise.all([connect(t, 'host'), connect(t, 'other')]);
  const members = { host: 'write', other: 'write', guest: 'write' };
  await conversations.put('dinner', { title: 'Dinner', members });
  const place = { conversation: 'dinner', from: 'host' };
  await messages.send({ ...place, text: 'Only for one', card: { ...CARD, for: ['other'] } });
  await messages.send({ ...place, text: 'Book a table', card: { form: FORM } });

  const guest = await visit(t, 'guest', 'group="dinner"');
  const foreign = guest.message('Only for one');
  await foreign.getByText('This is for someone else to answer.').waitFor();
  assert.equal(await foreign.locator('.addition :is(button:enabled, input)').count(), 0);

  const card = guest.message('Book a table');
  await card.getByText('Other members do not see your answer. It goes to Host.').waitFor();
  await card.getByRole('group', { name: 'Book a table', exact: true }).getByLabel('Phone').fill('none');
  await card.getByRole('button', { name: 'Book' }).click();
  await card.locator('input:user-invalid').waitFor();
  await card.getByLabel('Phone').fill('+49 (171) 3920012');
  await card.getByLabel('Seat').selectOption('Terrace');
  await guest.inspect('cards-group');
  await card.getByRole('button', { name: 'Book' }).click();

  const answer = guest.message('Seat: Terrace');
  await act(answer, 'Reply');
  await guest.say('By the window');
  const wordsOf = async (client) => JSON.stringify((await client.history(3, 'dinner')).messages);
  await until(async () => (await wordsOf(host)).includes('By the window'), 'the host has the reply');
  assert.doesNotMatch(await wordsOf(other), /3920012/);

  await card.getByRole('button', { name: 'Edit' }).click();
  assert.equal(await card.getByLabel('Phone').inputValue(), '+49 (171) 3920012');
  await conversations.update('dinner', { members: { guest: 'read' } });
  await card.getByRole('button', { name: 'Book', disabled: true }).waitFor();
  await guest.leave();
});

it('an answer waits for the network, and says why it is refused', async (t) => {
  const { messages, cards } = backend();
  await token('shop');
  const place = { from: 'shop', to: 'late' };
  const late = await visit(t, 'late', 'with="shop"');
  let isOnline = true;
  const sockets = [];
  await late.page.routeWebSocket(/./, (socket) =>
    isOnline ? sockets.push(socket) && socket.connectToServer() : socket.close(),
  );
  await late.page.route('**/v1/**', (route) => (isOnline ? route.continue() : route.abort()));
  const { id } = await messages.send({ ...place, text: 'Who comes along?', card: { buttons: CARD.buttons } });
  await late.page.reload();
  await late.event('state', { state: 'connected' });
  const card = late.message('Who comes along?');
  await card.getByRole('button', { name: 'Count me in' }).waitFor();

  isOnline = false;
  await Promise.all(sockets.map((socket) => socket.close()));
  await card.getByRole('button', { name: 'Count me in' }).click();
  await card.getByRole('button', { name: 'Not this time', disabled: true }).waitFor();
  await cards.close({ ...place, id });

  isOnline = true;
  await late.page.reload();
  await late.page.locator('.message.failed').getByText('This takes no more answers.').waitFor();
  await card.getByText('This takes no more answers.').waitFor();
});

it('a renderer of texts does not draw a card, and the SDK answers one', async (t) => {
  const { messages } = backend();
  const [seller, phone] = await Promise.all([connect(t, 'seller'), connect(t, 'buyer')]);
  await seller.send({ kind: 1, target: 'buyer', type: 'RC:TxtMsg', content: { content: 'Hello' } });
  await messages.send({ from: 'seller', to: 'buyer', text: 'Who comes along?', card: CARD });
  const buyer = await visit(t, 'buyer', 'with="seller"');
  await buyer.run((chat) => void (chat.renderers = { 'RC:TxtMsg': { render: () => 'By the site' } }));
  await buyer.page.getByText('By the site').waitFor();
  await buyer.page.getByRole('button', { name: 'Ask me later' }).waitFor();
  assert.deepEqual(await buyer.texts(), ['Who comes along?']);

  const message = (await phone.history(1, 'seller')).messages.find(cardOf);
  await assert.rejects(phone.answer(message, {}), /either \{button\} or \{values\}/);
  await assert.rejects(phone.answer(message, { button: 'other' }), { code: 'bad_frame' });
  assert.equal((await phone.answer(message, { button: 'later' })).content.content, 'Ask me later');
  await buyer.page.getByRole('button', { name: 'Ask me later' }).waitFor({ state: 'detached' });
  await buyer.leave();
});

for (const [name, device] of Object.entries({
  wide: { ...DESK, viewport: { width: 1280, height: 1250 } },
  narrow: { ...PHONE, viewport: { width: 320, height: 1300 }, deviceScaleFactor: 1, colorScheme: 'dark' },
})) {
  it(`the chat page draws cards, and lists only their text: ${name}`, async () => {
    const { messages, cards } = backend();
    await token('trattoria');
    const person = await Person.login(name, device);
    await person.page.route('https://pictures.example/*', (route) => route.fulfill({ body: PICTURE }));
    const place = { from: 'trattoria', to: name };
    const { buttons } = CARD;
    const { id } = await messages.send({ ...place, text: 'Lunch today?', card: { buttons } });
    await cards.close({ ...place, id, note: 'Booked for 12:30' });
    const picture = 'https://pictures.example/1.png';
    await messages.send({ ...place, text: 'We cook dumplings on Friday.', card: { picture, buttons } });
    await messages.send({ ...place, text: 'Book a table', card: { form: FORM } });
    const quickReplies = ['Opening hours', 'The menu', 'Talk to a person'].map((label) => ({ id: label, label }));
    await messages.send({ ...place, text: 'Anything else?', card: { quickReplies } });

    await person.item('Trattoria').getByText('Anything else?', { exact: true }).waitFor();
    await person.open('Trattoria');
    await person.page.getByRole('button', { name: 'The menu' }).waitFor();
    await person.page.locator('.answer-closed', { hasText: 'Booked for 12:30' }).waitFor();
    await inspect(person, `cards-${name}`);
    await person.leave();
  });
}
