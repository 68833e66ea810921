/**
 * The chat fits the person and the site: directions of writing, forced colours, touch screens, refusals, subjects and
 * rooms.
 */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { jwt } from '../support/signing.js';
import { until } from '../support/wait.js';
import { act, connect, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { Visitor } from './support/site.js';
import { watch } from './support/watch.js';

useChatPage();

const [GROUP, ROOM] = [3, 4];
const [FIRST, LAST] = ['שלחתי', 'אתמול'];
const HEBREW = `${FIRST} PDF ${LAST}`;

/** Calls the server API for a group. */
const group = (path, fields, users) =>
  Person.server.api(`group/${path}`, [...Object.entries(fields), ...users.map((user) => ['userId', user])]);

/** Whether the first word of `HEBREW` stands to the right of its last one. */
const readsFromRight = (locator) =>
  locator.evaluate(
    (element, words) => {
      const [first, last] = words.map((word) => {
        const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
        while (walker.nextNode()) {
          const node = walker.currentNode;
          const at = node.parentElement.closest('.sr-only') ? -1 : node.data.indexOf(word);
          if (at < 0) continue;
          const range = new Range();
          range.setStart(node, at);
          range.setEnd(node, at + word.length);
          return range.getBoundingClientRect().left;
        }
        throw new Error(`no ${word} in ${element.textContent}`);
      });
      return first > last;
    },
    [FIRST, LAST],
  );

describe('the chat fits the person', () => {
  it('shows a Hebrew sentence with a Latin word in its order, wherever it appears', async (t) => {
    const bo = await connect(t, 'bo');
    const dana = await connect(t, 'dana', HEBREW);
    await group('create', { groupId: 'club', groupName: HEBREW }, ['ann', 'bo', 'dana']);
    const say = (one, type, content) => one.send({ kind: GROUP, target: 'club', type, content });
    await say(dana, 'RC:TxtMsg', { content: 'hello' });
    await say(bo, 'RC:TxtMsg', { content: `FYI\n${HEBREW}` });
    await say(bo, 'RC:TxtMsg', { content: `List\n\n- one\n- ${HEBREW}`, format: 'markdown' });
    await say(bo, 'RC:ReferenceMsg', { content: 'ok', referMsgUserId: 'bo', referMsg: { content: HEBREW } });
    await say(bo, 'RC:FileMsg', { name: HEBREW, size: 1, fileUrl: 'https://files.example/1' });
    await say(bo, 'RC:ImgTextMsg', { title: HEBREW, content: HEBREW, url: 'https://shop.example/' });
    await say(bo, 'RC:InfoNtf', { message: HEBREW });
    await say(bo, 'RC:TxtMsg', { content: HEBREW });
    const ann = await Person.login('Ann');
    await ann.open(HEBREW);
    await ann.page.locator('.message-name', { hasText: FIRST }).waitFor();
    await act(ann.page.locator('.message').last(), 'Reply');
    await ann.page.keyboard.type('@');
    await ann.page.locator('#mentions', { hasText: FIRST }).waitFor();
    await ann.shot('right-to-left-desk');

    const places = [
      '.chat-name',
      '.chat-line',
      '#peer-name',
      '.message-name',
      '.text',
      '#rows .quote',
      '.attachment-name',
    ];
    for (const place of [...places, '.card-title', '.card-text', '.line', '#subject-text', '#mentions .person-name']) {
      const all = await ann.page.locator(place, { hasText: FIRST }).all();
      assert.ok(all.length > 0, place);
      for (const one of all) assert.ok(await readsFromRight(one), `${place}: ${await one.textContent()}`);
    }
    await ann.leave();
  });

  it('lets most words decide the direction, and takes a name before a comma for a mention', async (t) => {
    const mo = await connect(t, 'mo', 'Mo');
    await group('create', { groupId: 'desk', groupName: 'Desk' }, ['lea', 'mo']);
    const say = (type, content) => mo.send({ kind: GROUP, target: 'desk', type, content });
    const sentence = `Zoom ${HEBREW} בערב`;
    await say('RC:TxtMsg', { content: `A list of things\n\n- ${sentence}`, format: 'markdown' });
    await say('RC:ReferenceMsg', { content: 'ok', referMsgUserId: 'mo', referMsg: { content: sentence } });
    await say('RC:TxtMsg', { content: sentence });
    const lea = await Person.login('Lea');
    const { page } = lea;
    await lea.open('Desk');
    await lea.message('A list of things').waitFor();

    for (const place of ['.chat-line', '.text', '#rows .quote']) {
      const all = await page.locator(place, { hasText: FIRST }).all();
      assert.ok(all.length > 0, place);
      for (const one of all) assert.ok(await readsFromRight(one), `${place}: ${await one.textContent()}`);
    }

    const field = page.locator('#input');
    await field.pressSequentially('@');
    await page.locator('#mentions', { hasText: 'Mo' }).waitFor();
    await field.pressSequentially(`mo, ${FIRST}`);
    assert.equal(await field.inputValue(), `@Mo, ${FIRST}`);
    const { direction, unicodeBidi } = await field.evaluate((el) => {
      const { direction, unicodeBidi } = getComputedStyle(el);
      return { direction, unicodeBidi };
    });
    assert.deepEqual([direction, unicodeBidi], ['rtl', 'isolate']);
    await field.press('Enter');
    await page.locator('.mine .mention', { hasText: '@Mo' }).waitFor();
    await lea.leave();
  });

  it('writes each number with the digits of the locale', async (t) => {
    const omar = await connect(t, 'omar');
    const { id } = await omar.send(text('Hi', 'nur'));
    await omar.react({ kind: 1, target: 'nur', id }, '👍', true);
    await publish('omar', 'nur', 'RC:HQVCMsg', { remoteUrl: 'https://files.example/a.aac', duration: 65 });
    const nur = await Person.arrive('Nur', { ...DESK, locale: 'ar-EG' });
    const { page } = nur;
    await page.locator('#login input').first().fill('Nur');
    await page.keyboard.press('Enter');

    await page.locator('#list .badge', { hasText: '٢' }).waitFor();
    await until(async () => (await page.title()).includes('٢'), 'the title has the count');
    assert.doesNotMatch(await page.locator('#list').innerText(), /\d/u);

    await page.locator('#list .chat-open').click();
    await page.locator('#rows', { hasText: '١:٠٥' }).waitFor();
    assert.doesNotMatch(await page.locator('#rows').innerText(), /\d/u);
    await nur.leave();
  });

  it('marks edges and selections with forced colours, and names who types in a small group', async (t) => {
    const di = await connect(t, 'di');
    await connect(t, 'eve');
    await group('create', { groupId: 'team', groupName: 'Team' }, ['cy', 'di', 'eve']);
    await di.send(text('hello', 'team', { kind: GROUP }));
    const cy = await Person.login('Cy', { ...DESK, forcedColors: 'active' });
    const { page } = cy;
    await cy.open('Team');
    await page.locator('#peer-status', { hasText: '3 members' }).waitFor();
    const [status, list] = [await watch(page.locator('#peer-status')), await watch(cy.item('Team').locator('..'))];
    await di.send({
      kind: GROUP,
      target: 'team',
      type: 'RC:TypSts',
      content: { typingContentType: 'RC:TxtMsg' },
      status: true,
    });
    await status('Di is typing…');
    await list(/Team.*Di is typing…/);
    await cy.item('Team').locator('.badge').waitFor({ state: 'detached' });

    await page.locator('#input').pressSequentially('@');
    await page.locator('#mentions', { hasText: 'Eve' }).waitFor();
    await page.keyboard.press('ArrowDown');
    await cy.shot('forced-colours-desk');
    const lines = (selector) =>
      page
        .locator(selector)
        .evaluateAll((all) =>
          all
            .map((el) => getComputedStyle(el))
            .map((style) => style.outlineStyle !== 'none' || style.borderTopStyle !== 'none'),
        );
    assert.deepEqual(await lines('#mentions li'), [false, true, false]);
    assert.deepEqual(await lines('.chat-open[aria-current], .bubble, #mentions'), [true, true, true]);

    await page.locator('#new').click();
    await page.getByRole('button', { name: 'New group' }).click();
    const tick = page.locator('[aria-checked="false"] .tick .icon').first();
    await tick.waitFor({ state: 'attached' });
    assert.equal(await tick.isVisible(), false, 'somebody who is not chosen has no tick');
    await cy.leave();
  });

  it('has a button for a new line on a touch screen, where Enter still sends', async (t) => {
    const gus = await connect(t, 'gus');
    await gus.send(text('Your address?', 'fay'));
    const fay = await Person.login('Fay', PHONE);
    await fay.open('Gus');
    await fay.page.locator('#input').fill('1 Long Road');
    await fay.page.getByRole('button', { name: 'New line' }).tap();
    await fay.page.keyboard.type('Leeds');
    await inspect(fay, 'new-line-phone');
    await fay.page.keyboard.press('Enter');
    await until(async () => (await gus.history(1, 'fay')).messages.at(-1).content.content === '1 Long Road\nLeeds');
    await fay.leave();
  });
});

describe('the chat fits the site', () => {
  it('shows the person and the thing in the list, the header and the card', async (t) => {
    const ida = await connect(t, 'ida');
    const things = { bike: 'Road <b>bike</b>', lamp: 'Lamp' };
    for (const [groupId, title] of Object.entries(things)) {
      await group('prepare', { groupId, title, text: '€120', link: `https://shop.example/${groupId}` }, ['hal', 'ida']);
      await ida.send(text('Is it sold?', groupId, { kind: GROUP }));
    }
    const hal = await Person.login('Hal');
    const { page } = hal;
    await until(async () => (await hal.item('Ida').count()) === 2, 'both rows name the person');
    assert.deepEqual(await page.locator('.chat-about').allTextContents(), [things.lamp, things.bike]);

    await hal.item('Ida').filter({ hasText: 'bike' }).locator('.chat-open').click();
    await page.locator('#peer-status', { hasText: 'online' }).waitFor();
    assert.equal(await page.locator('#peer-name').textContent(), 'Ida');
    const card = page.locator('#about a');
    assert.equal(await card.textContent(), `${things.bike}€120`);
    assert.equal(await card.getAttribute('href'), 'https://shop.example/bike');

    const content = JSON.stringify({ content: 'Pay only here' });
    await Person.server.token('bot', 'Bot');
    await Person.server.api('message/group/publish', {
      fromUserId: 'bot',
      toGroupId: 'bike',
      objectName: 'RC:TxtMsg',
      content,
    });
    await hal.message('Pay only here').locator('.message-name', { hasText: 'Bot' }).waitFor();
    assert.equal(await page.locator('.message-name').count(), 1, 'only a third person has a name');
    await hal.say('Not yet');
    await hal.marked('Not yet', 'Sent');
    await ida.read(GROUP, 'bike');
    await hal.marked('Not yet', 'Read');
    assert.equal(await page.locator('.readers').count(), 0);
    await inspect(hal, 'subject-desk');

    await page.locator('#options').click();
    await page.getByRole('menuitem', { name: 'Block Ida' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Block Ida' }).click();
    await page.locator('#notice', { hasText: 'You have blocked Ida.' }).waitFor();
    await hal.leave();
  });

  it('draws a compact room, with the slot of the site for somebody who may only read', async (t) => {
    const kim = await connect(t, 'kim');
    await kim.joinRoom('show');
    for (const words of ['Hello', 'Welcome']) await kim.send(text(words, 'show', { kind: ROOM }));
    const token = await jwt(Person.server, 'viewer', { scope: { rooms: { show: 'read' } } });
    const slot = '<a slot="read-only" href="/login">Log in to write</a>';
    const viewer = await Visitor.of(
      t,
      `<hongyan-chat token="${token}" room="show" layout="compact">${slot}</hongyan-chat>`,
    );
    await viewer.page.getByRole('link', { name: 'Log in to write' }).waitFor();
    const row = viewer.message('Welcome');
    await row.locator('.message-name', { hasText: 'Kim' }).waitFor();
    assert.ok((await row.boundingBox()).height < 32, 'name and text are in one line');
    assert.equal(await viewer.page.locator('#input').isVisible(), false);
    await viewer.leave();
  });

  it('shows the reason of a refusal as text', async (t) => {
    const reason = '<b>Slow mode:</b> wait 8 seconds';
    const hook = createServer((_, response) => response.end(JSON.stringify({ pass: 0, extra: reason })));
    await once(hook.listen(0, '127.0.0.1'), 'listening');
    const { server } = Person;
    t.after(() => hook.close().closeAllConnections());
    const address = `http://127.0.0.1:${hook.address().port}/`;
    server.command('app', 'set', server.key, `webhooks.before_send=${address}`, 'webhooks.before_send_timeout=10');
    await server.token('max');
    const lea = await Visitor.of(t, `<hongyan-chat token="${await server.token('lea')}" with="max"></hongyan-chat>`);
    await lea.say('Hello');
    assert.equal(await lea.page.locator('.failed [role="alert"]').textContent(), reason);
    await lea.leave();
  });
});
