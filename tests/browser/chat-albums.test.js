/** Photos that are sent together. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { act, connect, inspect, publish, say, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { drawn } from './support/picture.js';
import { until } from '../support/wait.js';

const UPLOADS = '**/v1/uploads';

useChatPage();

/** Waits until the page has one album, with these numbers of photos in its rows. */
function hasAlbum({ page }, expected) {
  const rows = () =>
    page.locator('.album .photo').evaluateAll((photos) => {
      const tops = photos.map((photo) => Math.round(photo.getBoundingClientRect().top));
      return [...new Set(tops)].map((top) => tops.filter((one) => one === top).length);
    });
  return until(async () => String(await rows()) === String(expected), `an album with rows of ${expected}`);
}

/** Runs in the page: no picture is prepared before `releasePictures()`. */
function holdPictures() {
  const { promise, resolve } = Promise.withResolvers();
  const decode = createImageBitmap;
  window.createImageBitmap = (...args) => promise.then(() => decode(...args));
  window.releasePictures = resolve;
}

/** The texts that describe an element to screen readers. */
const descriptionOf = (locator) =>
  locator.evaluate((el) => (el.ariaDescribedByElements ?? []).map((part) => part.textContent).filter(Boolean));

/** Runs an action on one photo of an album. */
async function actOnPhoto(photo, name) {
  await act(photo, 'Only this one…');
  await photo.page().getByRole('menuitem', { name, exact: true }).click();
}

/** Recalls the only album, which has `count` photos, and waits until one line is left of it. */
async function recallAlbum({ page }, count) {
  await act(page.locator('.album .message').first(), 'Recall');
  const question = page.getByRole('dialog', { name: `Recall these ${count} messages for everyone?` });
  await question.getByRole('button', { name: 'Recall' }).click();
  await page.locator('.photo').first().waitFor({ state: 'detached' });
  assert.equal(await page.locator('.line', { hasText: 'You recalled a message' }).count(), 1);
}

/** Chooses Cal in the dialog that forwards, and returns the next `count` messages that he gets. */
async function forwardToCal({ page }, cal, count) {
  const copies = () => cal.log.filter(([name, m]) => name === 'message' && !m.mine).map(([, m]) => m);
  const before = copies().length;
  await page.getByRole('dialog').getByText('Cal', { exact: true }).click();
  await page.getByRole('dialog').getByRole('button', { name: /^Send/ }).click();
  await until(() => copies().length === before + count, `${count} copies`);
  return copies().slice(before);
}

describe('a caption', () => {
  it('joins the draft, unless it is sent', async () => {
    const di = await Person.login('Di');
    const { page } = di;
    await Person.server.token('ed');
    await di.begin('ed');
    async function typeCaption(caption) {
      await page.setInputFiles('#file', { name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') });
      await page.getByLabel('Caption').fill(caption);
    }
    const hasDraft = (draft) => until(async () => (await page.inputValue('#input')) === draft, draft);

    await typeCaption('One');
    await page.keyboard.press('Escape');
    await hasDraft('One');
    await typeCaption('Sent');
    await page.keyboard.press('Enter');
    await di.message('Sent').locator('a').waitFor();
    await typeCaption('Two');
    await page.reload();
    await hasDraft('One\nTwo');
    await di.leave();
  });
});

describe('an album', () => {
  it('forms for both users, acts as one message, and lets the user reach each of its photos', async (t) => {
    const [ava, ben, cal] = [await Person.login('Ava'), await Person.login('Ben', PHONE), await connect(t, 'cal')];
    const photo = ({ page }, n) => page.locator('.album .message').nth(n);
    await ava.begin('ben');
    const file = { name: 'lake.png', mimeType: 'image/png', buffer: await drawn(ava.page) };
    await ava.page.evaluate(holdPictures);
    await ava.page.setInputFiles('#file', Array(5).fill(file));
    await ava.page.getByLabel('Caption').fill('At the lake');
    await ava.page.keyboard.type('\nmore\nwords');
    await ava.page.evaluate('releasePictures()');
    await ben.open('Ava');
    for (const one of [ava, ben]) await hasAlbum(one, [3, 2]);
    assert.equal(await ava.page.inputValue('#input'), 'words', 'an early Enter ends the caption');
    await ben.page.locator('.album ~ .message', { hasText: 'more' }).waitFor();
    await ava.page.fill('#input', '');
    await ben.page.reload();
    await hasAlbum(ben, [3, 2]);
    assert.equal(await ben.page.locator('.album-caption').textContent(), 'At the lake');

    await act(photo(ben, 3), '👍');
    await ava.page.locator('.bubble-album > .reactions .reaction').waitFor();
    assert.equal(await ava.page.locator('.reaction').count(), 1);
    assert.deepEqual(await descriptionOf(photo(ava, 4)), ['At the lake', '👍 1']);
    await inspect(ava, 'five-photos-desk');
    await inspect(ben, 'five-photos-phone');

    await photo(ben, 0).locator('img[srcset*="/v1/files/"]').waitFor();
    const time = await photo(ava, 0).locator('.meta').boundingBox();
    await ava.page.mouse.click(time.x + time.width / 2, time.y + time.height / 2);
    await ava.page.locator('.viewer-stage').waitFor();
    await ava.page.keyboard.press('Tab');
    await ava.page.locator('.viewer-next:focus').press('Enter');
    await ava.page.locator('.viewer-previous').press('Enter');
    await ava.page.keyboard.press('Enter');
    assert.equal(await ava.page.locator('.viewer:focus').count(), 1, 'it stays open at the first photo');
    await ava.page.keyboard.press('Escape');
    await photo(ava, 0).locator('img').click({ button: 'right' });
    await ava.page.getByRole('menuitem', { name: 'Reply' }).waitFor();
    for (const entry of await ava.page.getByRole('menuitem').all()) {
      assert.ok(await entry.evaluate((el) => el.matches(':focus')), 'the arrows follow the order on the screen');
      await ava.page.keyboard.press('ArrowDown');
    }
    await ava.page.keyboard.press('Escape');

    await actOnPhoto(photo(ben, 1), 'Reply');
    await ben.page.locator('#subject img').waitFor();
    await inspect(ben, 'reply-to-photo');
    await ben.say('This one');
    await ava.message('This one').locator('.quote img').waitFor();
    await inspect(ava, 'quote-of-photo');
    await ava.message('This one').locator('.quote').click();
    assert.equal(
      await photo(ava, 1).evaluate((li) => li === document.activeElement),
      true,
      'the quote leads to its photo',
    );

    await cal.send({ kind: 1, target: 'ava', type: 'RC:TxtMsg', content: { content: 'Send me one' } });
    await ava.item('Cal').waitFor();
    await act(photo(ava, 2), 'Forward');
    const copies = await forwardToCal(ava, cal, 5);
    assert.deepEqual(
      copies.map(({ content }) => content.caption),
      ['At the lake', ...Array(4).fill(undefined)],
    );
    await actOnPhoto(photo(ava, 2), 'Forward');
    const [copy] = await forwardToCal(ava, cal, 1);
    assert.deepEqual([copy.type, Object.keys(copy.content).sort()], ['RC:ImgMsg', ['content', 'imageUri']]);

    await photo(ben, 4).locator('.photo').tap();
    await ben.page.locator('.viewer-stage img').waitFor();
    assert.equal(await ben.page.locator('.viewer-caption').textContent(), 'At the lake');
    await actOnPhoto(photo(ava, 4), 'Recall');
    await ben.page.locator('.viewer-stage').getByText('This file is no longer available.').waitFor();
    await ben.page.keyboard.press('Escape');
    await hasAlbum(ben, [2, 2]);
    await ben.page.locator('.album-caption').dispatchEvent('contextmenu', { clientX: 150, clientY: 300 });
    await ben.page.getByRole('menuitem', { name: 'Delete for me' }).tap();
    await ben.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).tap();
    await ben.page.locator('.photo').first().waitFor({ state: 'detached' });
    await hasAlbum(ava, [2, 2]);
    await recallAlbum(ava, 4);
    for (const one of [ava, ben]) await one.leave();
  });

  it('is recalled while it is being uploaded', async () => {
    const hal = await Person.login('Hal');
    await Person.server.token('ida', 'Ida');
    await hal.begin('ida');
    let begun = 0;
    await hal.page.route(UPLOADS, (route) => ++begun === 1 && route.continue()); // later ones are never answered
    const file = { name: 'lake.png', mimeType: 'image/png', buffer: await drawn(hal.page) };
    await hal.page.setInputFiles('#file', Array(3).fill(file));
    await hal.page.getByLabel('Caption').press('Enter');
    await hasAlbum(hal, [1, 2]);
    await recallAlbum(hal, 3);
  });

  it('is forwarded whole, although the loaded history ends within it', async (t) => {
    const [jo, cal] = [await Person.login('Jo'), await connect(t, 'cal')];
    const own = await connect(t, 'jo');
    const content = { content: await thumbnail(jo.page, 80, 80) };
    for (let n = 0; n < 4; n++) await own.send({ kind: 1, target: 'cal', type: 'RC:ImgMsg', content });
    for (let n = 0; n < 28; n++)
      await own.send({ kind: 1, target: 'cal', type: 'RC:TxtMsg', content: { content: `Line ${n}\n\nand more` } });
    await jo.page.reload();
    await jo.open('Cal');
    await hasAlbum(jo, [2]);
    await act(jo.page.locator('.album .message').first(), 'Forward');
    await jo.page.getByRole('dialog').getByText('4 photos').waitFor();
    await forwardToCal(jo, cal, 4);
  });
});

/** A JPEG in base64. */
const thumbnail = (page, width, height) =>
  page.evaluate((size) => Object.assign(document.createElement('canvas'), size).toDataURL('image/jpeg').split(',')[1], {
    width,
    height,
  });

describe('a thumbnail', () => {
  it('gives a photo or a video its shape, but not its size', async () => {
    const dee = await Person.login('Dee');
    await Person.server.token('eli', 'Eli');
    const link = `${Person.server.origin}/nothing`;
    for (const [type, width, height] of [
      ['RC:ImgMsg', 320, 240],
      ['RC:ImgMsg', 100, 75],
      ['RC:SightMsg', 64, 48],
      ['RC:ImgMsg', 50, 100],
    ]) {
      const content = await thumbnail(dee.page, width, height);
      await publish('eli', 'dee', type, { content, imageUri: link, sightUrl: link, duration: 1 });
      await say('eli', 'dee', 'No album');
    }
    await dee.open('Eli');
    const sizes = () =>
      dee.page.locator('.photo img').evaluateAll((all) => all.map((img) => `${img.width}x${img.height}`));
    await until(async () => String(await sizes()) === '320x240,320x240,320x240,170x340', 'the sizes');
  });
});

describe('a selection', () => {
  for (const [name, device] of [
    ['Fay', undefined],
    ['Gil', { ...PHONE, colorScheme: 'dark' }],
  ]) {
    it(`is made, forwarded and deleted ${device ? 'on a phone' : 'at a desk'}`, async (t) => {
      const [user, cal, id] = [await Person.login(name, device), await connect(t, 'cal'), name.toLowerCase()];
      const { page } = user;
      const bar = page.getByRole('group', { name: 'Message actions' });
      const hasCount = (n) => bar.getByText(`${n} selected`).waitFor();
      await say('cal', id, 'one');
      await say('cal', id, 'two');
      for (const size of [80, 90])
        await publish('cal', id, 'RC:ImgMsg', { content: await thumbnail(page, size, size) });
      await user.open('Cal');
      await user.say('three');

      await act(user.message('three'), 'Select');
      await hasCount(1);
      await page.keyboard.press('Shift+ArrowUp');
      await hasCount(3);
      await page.keyboard.press('Shift+ArrowDown');
      await hasCount(1);
      assert.equal(await page.locator('[role=checkbox][aria-checked=true]:focus').count(), 1);
      await page.getByRole('checkbox', { name: 'You: three', checked: true }).waitFor();
      await page.keyboard.press('Space');
      await hasCount(0);
      await page.keyboard.press('ArrowUp');
      assert.equal(await page.locator('.album > [role=checkbox][aria-checked=false]:focus').count(), 1);
      await page.keyboard.press('Escape');
      await page.locator('#input').waitFor();
      assert.equal(await page.locator('.album .message:focus').count(), 1);
      assert.equal(await page.locator('.selection-count').textContent(), '', 'the next count is a change');

      await act(user.message('one'), 'Select');
      await hasCount(1);
      await page.locator('.album')[device ? 'tap' : 'click']();
      await page.getByRole('checkbox', { name: 'Cal: 2 photos', checked: true }).waitFor();
      await inspect(user, `selection-${name}`);
      await bar.getByRole('button', { name: 'Forward' }).click();
      const copies = await forwardToCal(user, cal, 3);
      assert.deepEqual(
        copies.map(({ type }) => type),
        ['RC:TxtMsg', 'RC:ImgMsg', 'RC:ImgMsg'],
      );

      await act(user.message('two'), 'Select');
      await hasCount(1);
      await user.message('three').click({ modifiers: ['Shift'] });
      await hasCount(4);
      await bar.getByRole('button', { name: 'Delete for me' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
      for (const text of ['two', 'three']) await user.message(text).waitFor({ state: 'detached' });
      assert.equal(await page.getByRole('checkbox').count(), 0);
    });
  }
});
