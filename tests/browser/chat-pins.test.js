/** Pinned messages in the element. */

import assert from 'node:assert/strict';
import { act, connect, token, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Visitor } from './support/site.js';

useChatPage();

it('both users of a private chat pin; the bar and the list follow edits, recalls and unpins', async (t) => {
  const bo = await connect(t, 'bo');
  const say = (content) => bo.send({ kind: 1, target: 'ann', type: 'RC:TxtMsg', content: { content } });
  const address = await say('Meet at the north gate');
  const code = await say('The door code is 1234');
  await say('Bring a <b>coat</b>');
  await bo.pinMessage(address);

  const body = `<hongyan-chat token="${await token('ann')}" with="bo" style="height: 600px"></hongyan-chat>`;
  const ann = await Visitor.of(t, body);
  const bar = ann.page.locator('.bar-pin');
  await bar.getByText('north gate').waitFor();
  await bo.pinMessage(code);
  await bo.edit(code, { content: 'The door code is 4321' });
  await bar.getByText('4321').waitFor();
  await act(ann.message('Bring a'), 'Pin');
  await bar.getByText('Bring a <b>coat</b>').waitFor();
  await ann.inspect('pins-bar');

  await bar.getByRole('button', { name: 'All (3)' }).press('Enter');
  const list = ann.page.getByRole('dialog', { name: 'Pinned messages' });
  await list.getByText('4321').waitFor();
  await ann.inspect('pins-list');
  await bo.recall(code);
  await list.getByText('4321').waitFor({ state: 'detached' });
  await list.getByRole('button', { name: 'Unpin “Bring' }).press('Enter');
  await list.getByText('Bring a').waitFor({ state: 'detached' });
  const pinned = await bo.pinnedMessages({ kind: 1, target: 'ann' });
  assert.deepEqual(
    pinned.map(({ id }) => id),
    [address.id],
  );

  await ann.page.keyboard.press('Escape');
  await ann.run((chat) => chat.setAttribute('disable', 'pins'));
  await bar.waitFor({ state: 'detached' });
  await ann.run((chat) => chat.removeAttribute('disable'));
  await bar.getByText('north gate').waitFor();
  await act(ann.message('north gate'), 'Unpin');
  await bar.waitFor({ state: 'detached' });
  await ann.leave();
});
