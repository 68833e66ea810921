/** Messages for some members of a group, and the sound of new messages. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { client, text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { act, holds, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { watch } from './support/watch.js';

useChatPage(['bytes', 'sends', 'frames'].flatMap((name) => ['--set', `limits.${name}_per_second=0`]));

describe('the chat page', () => {
  it('marks a message for some members, and replies only to them', async (t) => {
    const una = await Person.login('Una', PHONE);
    for (const userId of ['una', 'vic', 'wes'])
      await Person.server.api('group/join', { userId, groupId: 'party', groupName: 'Party' });
    const [vic, wes] = [client({ url: Person.server.origin }), client({ url: Person.server.origin })];
    t.after(() => Promise.all([vic.disconnect(), wes.disconnect()]));
    await vic.connect(await Person.server.token('vic'));
    await wes.connect(await Person.server.token('wes'));
    await vic.send(text('The gift is a bicycle', 'party', { kind: 3, to: ['una'] }));
    await una.item('Party').getByText('[Private] The gift').waitFor();
    await una.shot('directed-list-phone');
    await una.open('Party');
    assert.equal(await una.message('bicycle').locator('.directed').textContent(), 'Only for some members');
    await act(una.message('bicycle'), 'Forward');
    await una.page.getByRole('dialog').getByText('This message is only for some members').waitFor();
    await inspect(una, 'directed-forward-phone');
    await una.page.keyboard.press('Escape');
    await act(una.message('bicycle'), 'Reply');
    await una.shot('directed-phone');
    await una.say('Good idea');
    await act(una.message('Good idea'), 'Reply');
    await una.page.locator('#input').fill('A red one');
    await act(una.message('Good idea'), 'Edit');
    await Person.server.api('sensitiveword/add', { word: 'tandem' });
    await una.page.locator('#input').fill('A tandem');
    await una.page.locator('#send').tap();
    await until(async () => (await una.page.locator('#input').inputValue()) === 'A tandem', 'the refused edit');
    await una.page.locator('#input').press('Escape');
    await una.page.locator('#send').tap();
    await act(una.message('Good idea').first(), 'Edit');
    assert.equal(await una.page.inputValue('#input'), 'A tandem');
    await una.page.locator('#input').press('Escape');
    await act(una.message('A red one'), 'Reply');
    await una.say('Or a tandem');
    await una.marked('Or a tandem', 'Not sent');
    await una.page.reload();
    await una.marked('Or a tandem', 'Not sent');
    await Person.server.api('sensitiveword/delete', { word: 'tandem' });
    await una.message('Or a tandem').getByRole('button', { name: 'Try again' }).press('Enter');
    await una.page.locator('.message:focus', { hasText: 'Or a tandem' }).waitFor();
    await una.say('Hello all');
    await until(() => [vic, wes].every((one) => one.texts().includes('Hello all')), 'both have the last message');
    assert.deepEqual(vic.texts().filter(Boolean), ['Good idea', 'A red one', 'Or a tandem', 'Hello all']);
    assert.deepEqual(wes.texts().filter(Boolean), ['Hello all']);
    assert.ok(wes.texts().length <= 2, 'only the message to all has a typing indicator');
    await una.leave();
  });

  it('takes a recalled text out of the announcements for screen readers', async (t) => {
    const quin = await Person.login('Quin');
    const rolf = client({ url: Person.server.origin });
    t.after(() => rolf.disconnect());
    await rolf.connect(await Person.server.token('rolf'));
    const announced = await watch(quin.page.locator('#announce'));

    const sent = await rolf.send(text('The code is 4711', 'quin'));
    await announced('4711');
    await rolf.recall(sent);
    await rolf.send(text('Wrong chat', 'quin'));
    await announced('Wrong chat');
    assert.equal(await quin.page.locator('#announce p', { hasText: '4711' }).count(), 0);
    await quin.leave();
  });

  it('plays a sound for messages of other chats until it is muted, and leaves keys to the input method', async () => {
    const ed = await Person.login('Ed');
    await ed.page.evaluate(
      'window.notes = 0; OscillatorNode.prototype.start = () => notes++; OscillatorNode.prototype.stop = () => {}; undefined',
    );
    await publish('fay', 'ed', 'RC:TxtMsg', { content: 'one' });
    await holds(ed.page, 'notes > 0');
    await ed.page.getByRole('button', { name: 'Settings' }).click();
    await inspect(ed, 'settings-desk');
    await ed.page.getByRole('menuitem', { name: 'Turn the sound off' }).click();
    await ed.page.evaluate("notes = 0; localStorage.removeItem('hongyan.sounded')");
    const announced = await watch(ed.page.locator('#announce'));
    await publish('fay', 'ed', 'RC:TxtMsg', { content: 'two' });
    await announced('two');
    assert.equal(await ed.page.evaluate('notes'), 0);

    const search = ed.page.getByRole('searchbox');
    await search.fill('fay');
    await announced(/[1-9] results?/);
    for (const key of ['Enter', 'ArrowDown', 'Escape'])
      await search.dispatchEvent('keydown', { key, isComposing: true });
    assert.deepEqual(
      [await search.inputValue(), await ed.page.evaluate('document.activeElement.id')],
      ['fay', 'search'],
    );

    await ed.page.locator('#new').click();
    await ed.page.getByRole('button', { name: 'Join a chatroom' }).click();
    for (const [length, expected] of [
      [22, '#room-error:has-text("21 Chinese characters")'],
      [21, '#peer-name:has-text("雁")'],
    ]) {
      await ed.page.getByLabel('Name of the chatroom').fill('雁'.repeat(length));
      await ed.page.keyboard.press('Enter');
      await ed.page.locator(expected).waitFor();
    }
    await ed.leave();
  });
});
