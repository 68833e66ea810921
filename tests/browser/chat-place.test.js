/** An open chat keeps its place, and only what was on the screen counts as read. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { connect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person } from './support/person.js';

useChatPage();

const UPRIGHT = { viewport: { width: 375, height: 667 } };
const range = (length) => Array.from({ length }, (_, i) => i + 1);
const unread = async (device, other) => (await device.conversation(1, other)).unread;

/** Runs in the page: waits until it has handled its scroll events and changes of size. */
const frames = () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));

/** The texts on the screen, and how far they are below the upper edge. */
async function screen({ page }) {
  await page.evaluate(frames);
  return page
    .locator('#log')
    .evaluate((log) =>
      [...log.querySelectorAll('.message:has(.text)')]
        .filter(
          (li) => li.offsetTop + li.offsetHeight > log.scrollTop && li.offsetTop < log.scrollTop + log.clientHeight,
        )
        .map((li) => ({ text: li.querySelector('.text').textContent, top: Math.round(li.offsetTop - log.scrollTop) })),
    );
}

/** A picture of 480 × 360 pixels, in Base64. */
const picture = ({ page }) =>
  page.evaluate(
    () => Object.assign(document.createElement('canvas'), { width: 480, height: 360 }).toDataURL().split(',')[1],
  );

describe('the place in a chat', () => {
  it('stops at the first of the messages that were missed, and leaves them unread', async (t) => {
    const [bo, phone] = [await connect(t, 'bo'), await connect(t, 'ann')];
    await bo.send(text('good night', 'ann'));
    const ann = await Person.login('Ann');
    await ann.open('Bo');
    await until(async () => (await unread(phone, 'bo')) === 0, 'the first message is read');

    await ann.context.setOffline(true);
    await ann.page.locator('#banner', { hasText: 'No connection' }).waitFor();
    await Promise.all(range(40).map((n) => bo.send(text(`missed ${n}.`, 'ann'))));
    await ann.context.setOffline(false);
    await ann.message('missed 40.').waitFor();
    await ann.page.locator('.divider + .message', { hasText: 'missed 1.' }).waitFor();
    assert.ok((await screen(ann)).some((one) => one.text === 'missed 1.'));
    await ann.page.locator('#log').press('ArrowDown');
    assert.deepEqual(await ann.page.locator('.message:focus .text').allTextContents(), ['missed 1.']);
    assert.equal(await unread(phone, 'bo'), 40);

    await ann.page.getByRole('button', { name: '40 new messages' }).click();
    await until(async () => (await unread(phone, 'bo')) === 0, 'the user has gone to the end');
    await ann.leave();
  });

  it('keeps the keyboard on the screen, and next to a deleted message', async (t) => {
    const [pia, phone] = [await connect(t, 'pia'), await connect(t, 'rex')];
    const sent = await Promise.all(range(40).map((n) => pia.send(text(`line ${n}.`, 'rex'))));
    await phone.read(1, 'pia', sent.at(-1).id);
    const rex = await Person.login('Rex');
    const selected = () => rex.page.locator('.message:focus .text').innerText();
    await rex.open('Pia');
    await rex.message('line 15.').evaluate((li) => (li.closest('#log').scrollTop = li.offsetTop));
    const lowest = (await screen(rex)).at(-1).text;

    await rex.page.locator('#log').press('ArrowUp');
    assert.equal(await selected(), lowest);

    await rex.message('line 17.').press('Enter');
    await rex.page.getByRole('menuitem', { name: 'Delete for me' }).press('Enter');
    await rex.page.getByRole('dialog').getByRole('button').last().press('Enter');
    await rex.message('line 17.').waitFor({ state: 'detached' });
    await rex.page.keyboard.press('ArrowUp');
    assert.equal(await selected(), 'line 16.');

    await rex.page.keyboard.press('PageDown');
    assert.equal(await selected(), (await screen(rex)).at(-1).text);
    await rex.page.keyboard.press('Home');
    assert.equal(await selected(), 'line 1.');
    await rex.page.locator('#input').press('PageUp');
    assert.equal(await rex.page.locator('#log:focus').count(), 1);
    await rex.leave();
  });

  it('keeps the message that the user reads when a group has got more than a device receives', async (t) => {
    const [kim, phone] = [await connect(t, 'kim'), await connect(t, 'jo')];
    const { kind, target } = await kim.createGroup('Trip', ['jo']);
    const write = (word, count) =>
      Promise.all(range(count).map((n) => kim.send(text(`${word} ${n}.`, target, { kind }))));
    await write('old', 30);
    await phone.read(kind, target, (await phone.conversation(kind, target)).last.id);
    const jo = await Person.login('Jo');
    await jo.open('Trip');
    await jo.message('old 5.').evaluate((li) => (li.closest('#log').scrollTop = li.offsetTop));
    const [before] = await screen(jo);

    await jo.context.setOffline(true);
    await jo.page.locator('#banner', { hasText: 'No connection' }).waitFor();
    await write('missed', 60);
    await jo.context.setOffline(false);
    await jo.page.getByRole('button', { name: '60 new messages' }).waitFor();
    await jo.page.locator('.divider + .message', { hasText: 'missed 1.' }).waitFor();
    assert.deepEqual((await screen(jo))[0], before);
    await jo.leave();
  });

  it('opens at the first of several pages of unread messages, without showing the last ones before', async (t) => {
    const max = await connect(t, 'max');
    await connect(t, 'lu');
    await Promise.all(range(120).map((n) => max.send(text(`unread ${n}.`, 'lu'))));
    const lu = await Person.login('Lu');
    await lu.item('Max').locator('.badge', { hasText: '120' }).waitFor();
    await lu.page.locator('#rows').evaluate((rows) => {
      new MutationObserver(() => (window.first ??= rows.querySelector('.text')?.textContent)).observe(rows, {
        childList: true,
      });
      const { send } = WebSocket.prototype;
      // The page draws between two pages of the history.
      WebSocket.prototype.send = function (data) {
        setTimeout(() => send.call(this, data), 100);
      };
    });
    await lu.open('Max');
    await lu.page.locator('.divider').waitFor();
    assert.equal(await lu.page.evaluate('window.first'), 'unread 1.');
    await lu.leave();
  });

  it('keeps the message and the unread count when a phone is turned', async (t) => {
    const [di, phone] = [await connect(t, 'di'), await connect(t, 'cy')];
    const words = 'This is a sentence of an ordinary length about our plans. '.repeat(3);
    await Promise.all(range(60).map((n) => di.send(text(`${n}: ${words}`, 'cy'))));
    const cy = await Person.login('Cy', UPRIGHT);
    await cy.open('Di');
    await cy.page.locator('.divider').waitFor();
    await cy.message('40: ').evaluate((li) => (li.closest('#log').scrollTop = li.offsetTop + 20));
    const before = await screen(cy);

    await cy.page.setViewportSize({ width: 667, height: 375 });
    assert.ok((await screen(cy)).some((one) => one.text.startsWith('41: ')));
    await cy.page.setViewportSize(UPRIGHT.viewport);
    assert.deepEqual(await screen(cy), before);
    assert.equal(await unread(phone, 'di'), 60);
    await cy.leave();
  });

  it("follows a streamed answer when a phone's keyboard opens", async (t) => {
    const [bot, phone] = [await connect(t, 'bot'), await connect(t, 'ned')];
    await bot.send(text('Ask me', 'ned'));
    const ned = await Person.login('Ned', UPRIGHT);
    await ned.open('Bot');
    const answer = bot.stream({ kind: 1, target: 'ned' });
    for (const n of range(4)) {
      answer.append(`part ${n}.${'\n\nA line.'.repeat(6)}\n\n`);
      await ned.message(`part ${n}.`).waitFor();
      await screen(ned);
    }

    await ned.page.setViewportSize({ width: 375, height: 300 });
    await screen(ned);
    assert.equal(await ned.page.locator('#pill').isVisible(), false);
    await answer.finish();
    await until(async () => (await unread(phone, 'bot')) === 0, 'the answer is read');
    await ned.leave();
  });

  it('leaves a streamed answer unread whose end was written while the connection was lost', async (t) => {
    const [bot, phone] = [await connect(t, 'tutor'), await connect(t, 'oz')];
    const { kind, target } = await bot.createGroup('Lesson', ['oz']);
    await bot.send(text('Ask me', target, { kind }));
    const oz = await Person.login('Oz', UPRIGHT);
    await oz.open('Lesson');
    const answer = bot.stream({ kind, target });
    answer.append('The beginning.');
    await oz.message('The beginning.').waitFor();
    await screen(oz);

    await oz.context.setOffline(true);
    await oz.page.locator('#banner', { hasText: 'No connection' }).waitFor();
    answer.append(`${'\n\nA line.'.repeat(60)}\n\nThe end.`);
    await answer.finish();
    await oz.context.setOffline(false);
    await oz.message('The end.').waitFor();

    await oz.page.getByRole('button', { name: '1 new message' }).waitFor();
    assert.equal((await phone.conversation(kind, target)).unread, 1);
    await oz.leave();
  });

  it('keeps the text in its place while photos above it load, and the end while the user types lines', async (t) => {
    const device = await connect(t, 'eve');
    const fay = await connect(t, 'fay');
    const eve = await Person.login('Eve');
    const { url } = await device.upload(new Blob([Buffer.from(await picture(eve), 'base64')]), { name: 'photo.png' });
    let release;
    const released = new Promise((resolve) => (release = resolve));
    await eve.context.route('**/v1/files/**', (route) => released.then(() => route.continue()));
    const photo = { kind: 1, target: 'fay', type: 'RC:GIFMsg', content: { remoteUrl: url } };
    await Promise.all(range(70).map((n) => device.send(n > 40 && n < 44 ? photo : text(`text ${n}.`, 'fay'))));
    await eve.open('Fay');
    await eve.message('text 70.').waitFor();

    await eve.page.locator('#input').fill('one\ntwo\nthree');
    await eve.page.keyboard.type('!');
    await fay.send(text('answer', 'eve'));
    await eve.message('answer').waitFor();
    assert.equal((await screen(eve)).at(-1).text, 'answer');
    assert.equal(await eve.page.locator('#pill').isVisible(), false);

    await eve.message('text 45.').evaluate((li) => (li.closest('#log').scrollTop = li.offsetTop));
    const before = { text: 'text 45.', top: 0 };
    await eve.message('text 30.').waitFor();
    assert.deepEqual((await screen(eve))[0], before, 'older messages have come');
    await eve.page.locator('#log').evaluate((log) => (log.scrollTop -= 300));
    const lower = await screen(eve);
    release();
    await until(
      () => eve.page.locator('.photo img').evaluateAll((all) => all.some((img) => img.naturalHeight)),
      'the photos are loaded',
    );
    const place = (texts) => texts.find((one) => one.text === before.text).top;
    assert.equal(place(await screen(eve)), place(lower));
    await eve.leave();
  });

  it('does not take unread photos for seen before they have their height', async (t) => {
    const [hal, phone] = [await connect(t, 'hal'), await connect(t, 'gus')];
    const gus = await Person.login('Gus');
    const content = { content: await picture(gus), caption: 'so it is in no album' };
    await Promise.all(range(6).map(() => hal.send({ kind: 1, target: 'gus', type: 'RC:ImgMsg', content })));
    await gus.item('Hal').locator('.badge', { hasText: '6' }).waitFor();
    await gus.open('Hal');
    await gus.page.getByRole('button', { name: '6 new messages' }).waitFor();
    assert.equal(await unread(phone, 'hal'), 6);
    await gus.leave();
  });
});
