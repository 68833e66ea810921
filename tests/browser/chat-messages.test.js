/** What users of the chat page do with messages, and how they find their way in many of them. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { client, text } from '../../sdk/js/test/support/clients.js';
import { act, holds, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { until } from '../support/wait.js';

useChatPage(['bytes', 'sends', 'frames'].flatMap((name) => ['--set', `limits.${name}_per_second=0`]));

const inView = (message) =>
  message.evaluate((li) => {
    const [row, log] = [li, li.closest('#log')].map((el) => el.getBoundingClientRect());
    return row.top >= log.top && row.bottom <= log.bottom;
  });

describe('the chat page', () => {
  it('replies with a quote, forwards, and finds groups without messages', async () => {
    const ann = await Person.login('Ann');
    const bo = await Person.login('Bo', PHONE);
    for (const [groupId, groupName] of [
      ['sail', 'Sailing club'],
      ['choir', 'Choir'],
    ])
      await Person.server.api('group/create', { userId: 'bo', groupId, groupName });
    await ann.begin('bo');
    await ann.say('Shall we meet at <b>eight</b>?');
    await bo.open('Ann');
    await act(bo.message('eight'), 'Reply');
    await bo.page.locator('#input').fill('Yes');
    await inspect(bo, 'reply-phone');
    await bo.page.locator('#send').tap();
    assert.equal(await ann.message('Yes').locator('.quote').textContent(), 'AnnShall we meet at <b>eight</b>?');
    assert.equal(await bo.page.locator('#subject').isVisible(), false);

    await bo.page.locator('#back').tap();
    await bo.page.locator('#new').tap();
    await bo.page.getByRole('button', { name: 'My groups' }).tap();
    await until(
      async () => (await bo.page.locator('dialog .person-name').allTextContents()).join() === 'Choir,Sailing club',
      'both groups',
    );
    await bo.page.keyboard.press('Escape');
    await bo.page.getByRole('searchbox').fill('cho');
    await inspect(bo, 'search-phone');
    await bo.open('Choir');
    await bo.page.locator('#back').tap();

    await bo.open('Ann');
    await act(bo.message('Yes'), 'Forward');
    for (const name of ['Sailing club', 'Ann']) await bo.page.getByRole('checkbox', { name }).tap();
    await inspect(bo, 'forward-phone');
    assert.equal(await bo.page.getByText('some members').count(), 0);
    await bo.page.getByRole('button', { name: 'Send (2)' }).tap();
    await until(async () => (await ann.texts()).join() === 'Shall we meet at <b>eight</b>?,Yes,Yes', 'the copy');
    await bo.page.locator('#back').tap();
    await bo
      .item('Sailing club')
      .getByRole('img', { name: /^(Sent|Read)$/ })
      .waitFor();
    for (const one of [ann, bo]) await one.leave();
  });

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
    await una.page.locator('#subject-title', { hasText: 'Only for some members' }).waitFor();
    assert.equal(await una.page.inputValue('#input'), 'Or a tandem');
    await una.say('Or a scooter');
    await una.say('Hello all');
    await until(() => [vic, wes].every((one) => one.texts().includes('Hello all')), 'both have the last message');
    assert.deepEqual(vic.texts(), ['Good idea', 'A red one', 'Or a scooter', 'Hello all']);
    assert.deepEqual(wes.texts(), ['Hello all']);
    await una.leave();
  });

  it('drops the quote of a draft when the original is recalled', async () => {
    const quinn = await Person.login('Quinn');
    const fields = { fromUserId: 'rex', toUserId: 'quinn', objectName: 'RC:TxtMsg', content: '{"content":"A secret"}' };
    const { messageUIDs } = await Person.server.api('message/private/publish', fields);
    await quinn.open('rex');
    await act(quinn.message('A secret'), 'Reply');
    await quinn.page.locator('#input').fill('Really?');
    assert.equal(await quinn.page.locator('#subject').isVisible(), true);
    const { messageUID, sentTime } = messageUIDs[0];
    await Person.server.api('message/recall', {
      fromUserId: 'rex',
      targetId: 'quinn',
      conversationType: 1,
      messageUID,
      sentTime,
    });
    await quinn.page.locator('#subject').waitFor({ state: 'hidden' });
    await quinn.page.locator('#send').click();
    await quinn.message('Really?').waitFor();
    assert.equal(await quinn.page.locator('#log').getByText('A secret').count(), 0);
  });

  it('edits, reacts, deletes for oneself, and shows an answer grow', async () => {
    const gus = await Person.login('Gus', { ...DESK, colorScheme: 'dark' });
    const hal = await Person.login('Hal', PHONE);
    await gus.begin('hal');
    await gus.say('at seven');
    await hal.open('Gus');
    await gus.marked('at seven', 'Read');
    await gus.page.locator('#input').fill('a draft');
    await act(gus.message('at seven'), 'Edit');
    await gus.say('at eight');
    await hal.message('at eight').getByText('edited').waitFor();
    assert.deepEqual([await hal.texts(), await gus.page.inputValue('#input')], [['at eight'], 'a draft']);

    await act(hal.message('at eight'), '👍');
    await gus.page.getByRole('button', { name: '👍 1', pressed: false }).click();
    await hal.page.getByRole('button', { name: '👍 2', pressed: true }).tap();
    await gus.page.getByRole('button', { name: '👍 1', pressed: true }).waitFor();
    await gus.page.reload();
    await gus.message('at eight').getByRole('button', { name: '👍 1' }).waitFor();
    await gus.message('at eight').locator('.bubble').click({ button: 'right' });
    await inspect(gus, 'reactions-dark-desk');
    await gus.page.keyboard.press('Escape');

    const bot = client({ url: Person.server.origin });
    try {
      await bot.connect(await Person.server.token('gus', 'Gus'));
      const answer = bot.stream({ kind: 1, target: 'hal' });
      for (const piece of ['The tide', ' turns']) {
        answer.append(piece);
        await hal.page.locator('.unfinished', { hasText: answer.text }).waitFor();
      }
      await inspect(hal, 'stream-phone');
      answer.append(' at nine.');
      await answer.finish();
    } finally {
      await bot.disconnect();
    }
    await hal.page.locator('.message:not(.unfinished)', { hasText: 'at nine' }).waitFor();
    await act(hal.message('at nine'), 'Delete for me');
    await hal.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).tap();
    await until(async () => (await hal.texts()).join() === 'at eight', 'the answer is deleted');
    await hal.page.locator('#back').tap();
    await hal.item('Gus').getByText('at eight').waitFor();
    await until(async () => (await gus.texts()).join() === 'at eight,The tide turns at nine.', 'the sender keeps it');
    for (const one of [gus, hal]) await one.leave();
  });

  it('keeps fewer than 5,000 elements for 10,000 messages, and a quote leads to its original', async (t) => {
    const sender = client({ url: Person.server.origin });
    await sender.connect(await Person.server.token('cy'));
    const sent = await Promise.all(Array.from({ length: 10_000 }, (_, n) => sender.send(text(`${n}`, 'di'))));
    const reference = {
      content: 'about this',
      referMsgUid: sent[5].id,
      referMsgUserId: 'cy',
      objName: 'RC:TxtMsg',
      referMsg: { content: '5' },
    };
    await sender.send({ kind: 1, target: 'di', type: 'RC:ReferenceMsg', content: reference });
    await sender.disconnect();
    const cy = await Person.login('Cy');
    const elements = () => cy.page.evaluate("document.querySelectorAll('*').length");
    await cy.open('di');
    await cy.page.locator('button.quote').click();
    const original = cy.page.locator('.message:focus');
    await original.waitFor();
    assert.deepEqual([await original.locator('.text').textContent(), await inView(original)], ['5', true]);

    // Each step scrolls to the last row in the page. That row has to stay where it is, and the next ones have to follow it.
    for (let last = 0, step = 0; step < 6; step++) {
      const { number, top } = await cy.page.locator('#log').evaluate((log) => {
        log.scrollTop = log.scrollHeight;
        const li = log.querySelector('.message:last-child');
        return { number: Number(li.querySelector('.text').textContent), top: li.getBoundingClientRect().top };
      });
      assert.ok(number > last);
      last = number;
      const numbers = await until(
        async () => cy.texts().then((all) => Number(all.at(-1)) > number && all.map(Number)),
        'further rows',
      );
      assert.deepEqual(
        numbers,
        numbers.map((_, i) => numbers[0] + i),
      );
      const box = await cy.page
        .locator('.message')
        .nth(number - numbers[0])
        .boundingBox();
      assert.ok(Math.abs(box.y - top) < 2, `the row has moved by ${box.y - top} px`);
      assert.ok((await elements()) < 5000);
    }
    t.diagnostic(`${await elements()} elements`);
    await cy.page.locator('#pill').click();
    await until(() => inView(cy.message('about this')), 'the newest message is in view');
    assert.ok((await elements()) < 5000);
    await cy.leave();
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
    await publish('fay', 'ed', 'RC:TxtMsg', { content: 'two' });
    await ed.page.locator('#announce', { hasText: 'two' }).waitFor({ state: 'attached' });
    assert.equal(await ed.page.evaluate('notes'), 0);

    const search = ed.page.getByRole('searchbox');
    await search.fill('fay');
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
