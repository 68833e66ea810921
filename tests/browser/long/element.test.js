/** Further cases of `<hongyan-chat>`: own classes, several users, tokens and lost connections. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { PATIENCE } from '../../../web/service/connection.js';
import { text } from '../../support/sdk-client.js';
import { publishText } from '../../support/server-api.js';
import { until } from '../../support/wait.js';
import { act, connect, publish, token, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { Person } from '../support/person.js';
import { Server } from '../support/server.js';
import { Visitor } from '../support/site.js';

useChatPage();

const isOnline = async (userId) => (await Person.server.api('user/checkOnline', { userId })).status === '1';

describe('the element', () => {
  it("draws the application's classes and names, and survives its exceptions", async (t) => {
    const head = `<style>.order { color: rgb(0, 90, 0); }</style>`;
    const script = `<script>Object.assign(document.querySelector('hongyan-chat'), {
      getUsers: async (ids) => ids.filter((id) => id === 'shop').map((id) => ({ id, name: 'The Tea Shop' })),
      renderers: { 'app:Order': {
        render: ({ content }) => Object.assign(document.createElement('b'), { className: 'order', textContent: 'Order ' + content.order.id }),
        preview: ({ content }) => '[Order ' + content.order.id + ']',
      } },
    })</script>`;
    const gus = await Visitor.of(t, `<hongyan-chat token="${await token('gus')}"></hongyan-chat>${script}`, {
      head,
      expected: [/^(Type)?Error/],
    });
    await publish('shop', 'gus', 'app:Order', {});
    await publish('shop', 'gus', 'app:Order', { order: { id: 42 } });
    await gus.item('The Tea Shop').getByText('[Order 42]').waitFor();
    await gus.open('The Tea Shop');
    await gus.message('Unsupported').waitFor();
    assert.equal(await gus.page.locator('.order').evaluate((el) => getComputedStyle(el).color), 'rgb(0, 90, 0)');
    await act(gus.page.locator('.message').last(), 'Reply');
    await gus.say('Where is it?');
    await gus.message('Where is it?').locator('.quote', { hasText: '[Order 42]' }).waitFor();
    await gus.inspect('element-own-class');
    await gus.run((chat) => chat.replaceChildren());
    await gus.page.locator('.order').waitFor();
    await gus.run((chat) => chat.open({ with: 'nobody' }));
    await gus.page.locator('.order').waitFor({ state: 'detached' });
    await gus.leave();
  });

  it('keeps two users apart, starts anew for another one, and ends its session when it is removed', async (t) => {
    const [hal, ida, jo] = await Promise.all(['hal', 'ida', 'jo'].map(token));
    const visitor = await Visitor.of(
      t,
      `<hongyan-chat token="${hal}" with="ida" label="Hal"></hongyan-chat><hongyan-chat token="${ida}" with="hal" lang="zh" label="Ida"></hongyan-chat>`,
    );
    const { page } = visitor;
    const [first, second] = await page.locator('hongyan-chat').all();
    await first.getByPlaceholder('Write a message').fill('for Ida');
    await page.keyboard.press('Enter');
    await second.locator('.message.theirs', { hasText: 'for Ida' }).waitFor();
    await first.locator('#input').fill('a draft of Hal');
    await page.clock.install();
    await page.reload();
    await first.locator('.message.mine').waitFor();
    await second.locator('.message.theirs').waitFor();
    assert.deepEqual(
      [await first.locator('#input').inputValue(), await second.locator('#input').inputValue()],
      ['a draft of Hal', ''],
    );
    const lasting = await page.evaluate(() => JSON.stringify({ ...localStorage }));
    assert.deepEqual(
      [hal, ida, 'draft of', 'for Ida'].filter((secret) => lasting.includes(secret)),
      [],
    );

    await visitor.run((chat) => chat.parentElement.prepend(chat));
    const switched = await visitor.run(async (chat, other) => {
      const last = chat.send('last words of Hal').catch((e) => e.code);
      chat.token = other;
      return [chat.user, chat.shadowRoot.textContent.includes('for Ida'), await last, (await chat.getClient()).user];
    }, jo);
    assert.deepEqual(switched, [null, false, 'closed', 'jo']);
    await visitor.event('ready', { user: 'jo' });
    await first.getByText('Say hello to Ida.').waitFor();
    assert.deepEqual([await first.locator('#input').inputValue(), (await visitor.events('ready')).length], ['', 3]);
    await page.evaluate(() => {
      const start = setInterval;
      window.intervals = 0;
      window.setInterval = (...parameters) => ++window.intervals && start(...parameters);
    });
    await visitor.run((chat) => chat.remove());
    await until(
      async () => String(await Promise.all(['hal', 'ida', 'jo'].map(isOnline))) === 'false,true,false',
      'only Ida is online',
    );
    await page.clock.runFor(PATIENCE + 100);
    assert.equal(await page.evaluate('intervals'), 0, 'no timer keeps the element in memory');
    await visitor.leave();
  });

  it('shows and writes to the conversation that was chosen last, also if a chatroom takes longer', async (t) => {
    const rex = await Visitor.of(t, `<hongyan-chat token="${await token('rex')}"></hongyan-chat>`);
    const targets = await rex.run(async (chat) => {
      await customElements.whenDefined('hongyan-chat');
      await chat.open({ with: 'first' });
      const calls = [
        chat.open({ room: 'hall' }),
        chat.send('for the hall'),
        chat.open({ with: 'sam' }),
        chat.send('for Sam'),
      ];
      return (await Promise.all(calls)).filter(Boolean).map(({ target }) => target);
    });
    assert.deepEqual([targets, await rex.page.textContent('#peer-name')], [['hall', 'sam'], 'sam']);
    await rex.leave();
  });

  it('opens at the first unread message, and reads nothing while a style of the page hides it', async (t) => {
    const [pat, quinToken] = [await connect(t, 'pat'), await token('quin')];
    const write = (words) =>
      Promise.all(Array.from({ length: 40 }, (_, i) => pat.send(text(`${words} ${i}.`, 'quin'))));
    await write('early');
    const quin = await Visitor.of(
      t,
      `<div style="display: flex"><hongyan-chat token="${quinToken}" with="pat"></hongyan-chat></div>`,
    );
    const { page } = quin;
    const isInView = (words) =>
      page.locator('#log').evaluate((log, wanted) => {
        return (
          Math.abs(
            [...log.querySelectorAll('.message')].find((li) => li.textContent.includes(wanted)).offsetTop -
              log.scrollTop,
          ) < 100
        );
      }, words);
    await page.locator('.divider + .message', { hasText: 'early 0.' }).waitFor();
    await until(() => isInView('early 0.'), 'the first unread message is in view');
    assert.deepEqual(await quin.run((chat) => [chat.unread, chat.offsetWidth === chat.parentElement.offsetWidth]), [
      40,
      true,
    ]);
    await page.locator('#pill').click();
    await quin.event('unread', { total: 0 });

    await quin.run((chat) => (chat.parentElement.style.opacity = 0));
    await write('late');
    await quin.event('unread', { total: 40 });
    await quin.run((chat) => (chat.parentElement.style.opacity = 1));
    await until(() => isInView('late 0.'), 'the first new message is in view');
    assert.equal(await quin.run((chat) => chat.unread), 40);

    await page.locator('#pill').click();
    await quin.event('unread', { total: 0 });
    await quin.run((chat) => chat.toggleAttribute('floating'));
    await write('last');
    await quin.event('unread', { total: 40 });
    await quin.run((chat) => chat.open());
    await until(() => isInView('last 0.'), 'the floating chat opens there, too');

    await quin.run((chat) => chat.setAttribute('with', ''));
    await quin.event('error', { code: 'no_conversation' });
    assert.equal(await page.locator('.chat-item').count(), 0);
    await quin.leave();
  });

  it("never takes the login of the node's own page, even in its origin", async () => {
    const kim = await Person.login('Kim');
    await kim.page.evaluate(async () => {
      await import('/sdk/chat.js');
      document.body.replaceChildren(document.createElement('hongyan-chat'));
    });
    await kim.page.getByText('You are not logged in.').waitFor();
    await kim.leave();
  });

  it('explains a wrong token, and renews a revoked one with the callback', async (t) => {
    const lu = await Visitor.of(t, '<hongyan-chat token="wrong" with="max"></hongyan-chat>', { expected: [/40[13]/] });
    await lu.event('error', { code: 'bad_token' });
    await lu.page.getByText('The chat does not accept your login.').waitFor();
    await lu.inspect('element-bad-token');
    assert.equal(await lu.run((chat) => chat.send('hi').catch((e) => e.code)), 'bad_token');

    const issued = [];
    await lu.page.exposeFunction('newToken', async () => issued[issued.push(await token('lu')) - 1]);
    await lu.run((chat) => (chat.getToken = () => window.newToken()));
    await lu.event('ready', { user: 'lu' });
    await lu.page.locator('#input').fill('kept');
    await fetch(`${Person.server.origin}/v1/sign-out`, { method: 'POST', body: JSON.stringify({ token: issued[0] }) });
    await until(
      async () => issued.length === 2 && (await lu.run((chat) => chat.state)) === 'connected',
      'the token is renewed',
    );
    await lu.page.locator('#input').press('Enter');
    await lu.marked('kept', 'Sent');

    // The session continues, but an upload needs a new token.
    await Person.server.api('user/token/expire', { userId: 'lu', time: String(Date.now()) });
    await lu.page.setInputFiles('#file', { name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('abc') });
    await lu.page.getByRole('dialog').getByRole('button', { name: 'Send' }).click();
    await lu.marked('a.txt', 'Sent');
    assert.deepEqual([issued.length, (await lu.events('error')).length], [3, 1]);
    await lu.leave();
  });

  it('keeps a text that was written offline and is refused in the next session, also behind a closed button', async (t) => {
    const uma = await Visitor.of(t, `<hongyan-chat token="${await token('uma')}" with="vic" floating></hongyan-chat>`);
    await uma.event('ready');
    await uma.run((chat) => chat.open());
    await Person.server.api('user/blacklist/add', { userId: 'vic', blackUserId: 'uma' });
    await Person.server.kill();
    await uma.say('written offline');
    await uma.marked('written offline', 'Sending');
    await uma.run((chat) => chat.remove());
    await Person.server.up();
    await uma.page.reload();
    await uma.page.locator('.message.failed').waitFor({ state: 'attached' });
    await uma.page.reload();
    await uma.event('ready');
    await uma.run((chat) => chat.open());
    await uma.marked('written offline', 'Not sent');
  });

  it('lets a user write as soon as a message shows that the back end has added them to the group', async (t) => {
    const [guest] = await Promise.all([token('late'), token('early')]);
    await Person.server.api('group/create', { userId: 'early', groupId: 'club', groupName: 'Club' });
    const late = await Visitor.of(t, `<hongyan-chat token="${guest}" group="club"></hongyan-chat>`);
    await late.event('ready');
    await late.page.getByText('This chat is not available.').first().waitFor();
    await Person.server.api('group/join', { userId: 'late', groupId: 'club', groupName: 'Club' });
    await publishText(Person.server, 'group', 'early', 'club', 'welcome');
    await late.say('thanks');
    await late.marked('thanks', 'Sent');
  });

  it('tells a refused origin from an unreachable node, and connects when that is back', async (t) => {
    const node = await Server.start(['--set', 'origins=https://other.example']);
    t.after(() => node.remove());
    const body = `<hongyan-chat url="${node.origin}" token="${await node.token('ned')}"></hongyan-chat>`;
    const ned = await Visitor.of(t, body, { expected: [/./] });
    await ned.event('error', { code: 'origin_not_allowed' });
    await ned.page.getByText('This site is not allowed to use the chat.').waitFor();

    await node.kill();
    await ned.page.getByRole('button', { name: 'Try again' }).click();
    await ned.event('error', { code: 'network' });
    await ned.page.getByText('Cannot reach the chat.').waitFor();
    node.flags = [];
    await node.up();
    await ned.page.getByText('No chats yet').waitFor();
    await ned.leave();
  });
});
