/** The search for messages in the chat page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { until } from '../support/wait.js';
import { inspect, publish, useChatPage } from './support/chat-page.js';
import { shows } from './support/contacts.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';

useChatPage(['bytes', 'sends', 'frames'].flatMap((name) => ['--set', `limits.${name}_per_second=0`]));

describe('the search of the chat page', () => {
  it('finds one Chinese character on a phone', async () => {
    await Person.server.api('user/getToken', { userId: 'hong', name: '小红' });
    for (const content of ['明天去北京开会，记得带上季度报告和电脑', '南京的天气怎么样？', '好的'])
      await publish('hong', 'fay', 'RC:TxtMsg', { content });
    const fay = await Person.login('Fay', PHONE);
    await fay.page.locator('#chat [data-language]').selectOption('zh');
    await fay.page.getByRole('searchbox').fill('京');
    await shows(fay.page.locator('#list .hit-text'), ['南京的天气怎么样？', '明天去北京开会，记得带上季度报告和电脑']);
    await inspect(fay, 'search-list-phone');
    await fay.page.getByRole('button', { name: '更多聊天记录与筛选' }).tap();
    await fay.page.getByText('2 条相关聊天记录').waitFor();
    await inspect(fay, 'search-dialog-phone');
    await fay.page.getByRole('dialog').getByRole('button', { name: '北京' }).tap();
    await fay.page.locator('.message:focus', { hasText: '北京' }).waitFor();
    await fay.page.locator('#back').tap();
    assert.equal(await fay.page.getByRole('searchbox').inputValue(), '京');
    await fay.leave();
  });

  it('names a group that the user has left', async () => {
    const { server } = Person;
    await server.token('gil');
    await server.api('group/create', { userId: 'gil', groupId: 't7', groupName: 'Ticket 7' });
    const message = { objectName: 'RC:TxtMsg', content: '{"content":"Your refund"}' };
    await server.api('message/group/publish', { fromUserId: 'hong', toGroupId: 't7', ...message });
    await server.api('group/quit', { userId: 'gil', groupId: 't7' });
    const gil = await Person.login('Gil');
    await gil.page.getByRole('searchbox').fill('refund');
    await shows(gil.page.locator('#list .hit .chat-name'), ['Ticket 7']);
    await gil.leave();
  });

  it('claims no empty result without a network', async () => {
    for (const content of ['At the harbour', 'See you']) await publish('hong', 'hal', 'RC:TxtMsg', { content });
    const hal = await Person.login('Hal');
    const { page, context } = hal;
    await page.locator('#list', { hasText: 'See you' }).waitFor();
    await context.setOffline(true);
    await page.locator('#banner', { hasText: 'No connection' }).waitFor();
    await page.clock.install();

    await page.getByRole('searchbox').fill('harbour');
    assert.doesNotMatch(await page.locator('#list').innerText(), /No results/);
    await until(async () => {
      await page.clock.fastForward(10_000);
      return page.locator('#list').getByRole('alert').isVisible();
    }, 'the list reports the failure');

    await context.setOffline(false);
    await page.locator('#banner').waitFor({ state: 'hidden' });
    await page.locator('#list').getByRole('button', { name: 'Try again' }).click();
    await shows(page.locator('#list .hit-text'), ['At the harbour']);
    await hal.leave();
  });
});
