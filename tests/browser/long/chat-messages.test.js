/** What users of the chat page do with messages, and how they find their way in many of them. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { unlessLong } from '../../support/needs.js';
import { client, text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { act, inspect, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';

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

  it(
    'keeps fewer than 5,000 elements for 10,000 messages, and a quote leads to its original',
    { skip: unlessLong },
    async (t) => {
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

      // Each step scrolls to the last row in the page. That row has to stay where it is, and the next ones have to follow
      // it.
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
    },
  );
});
