/** Photos that are sent together. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { act, connect, inspect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { drawn } from './support/picture.js';
import { until } from '../support/wait.js';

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

describe('an album', () => {
  it('forms for both users, and each of its photos stays an ordinary message', async (t) => {
    const [ava, ben, cal] = [await Person.login('Ava'), await Person.login('Ben', PHONE), await connect(t, 'cal')];
    const photo = ({ page }, n) => page.locator('.album .message').nth(n);
    await ava.begin('ben');
    const file = { name: 'lake.png', mimeType: 'image/png', buffer: await drawn(ava.page) };
    await ava.page.setInputFiles('#file', Array(5).fill(file));
    await ava.page.getByLabel('Caption').fill('At the lake');
    await ava.page.keyboard.press('Enter');
    await ben.open('Ava');
    for (const one of [ava, ben]) await hasAlbum(one, [3, 2]);
    await ben.page.reload();
    await hasAlbum(ben, [3, 2]);
    assert.equal(await ben.page.locator('.album-caption').textContent(), 'At the lake');

    await act(photo(ben, 3), '👍');
    await photo(ava, 3).locator('.reaction').waitFor();
    assert.equal(await ava.page.locator('.reaction').count(), 1);
    await inspect(ava, 'five-photos-desk');
    await inspect(ben, 'five-photos-phone');

    await photo(ben, 0).locator('img[srcset*="/v1/files/"]').waitFor();
    const time = await photo(ava, 0).locator('.meta').boundingBox();
    await ava.page.mouse.click(time.x + time.width / 2, time.y + time.height / 2);
    await ava.page.locator('.viewer-stage').waitFor();
    await ava.page.keyboard.press('Escape');
    await photo(ava, 0).locator('img').click({ button: 'right' });
    await ava.page.getByRole('menuitem', { name: 'Reply' }).waitFor();
    await ava.page.keyboard.press('Escape');

    await act(photo(ben, 1), 'Reply');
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
    await ava.page.getByRole('dialog').getByText('Cal', { exact: true }).click();
    await ava.page
      .getByRole('dialog')
      .getByRole('button', { name: /^(Forward|Send)/ })
      .click();
    const [, copy] = await until(() => cal.log.find(([name, m]) => name === 'message' && m.from === 'ava'), 'the copy');
    assert.deepEqual([copy.type, Object.keys(copy.content).sort()], ['RC:ImgMsg', ['content', 'imageUri']]);

    await photo(ben, 4).locator('.photo').tap();
    await ben.page.locator('.viewer-stage img').waitFor();
    await act(photo(ava, 4), 'Recall');
    await ben.page.locator('.viewer-stage').getByText('This file is no longer available.').waitFor();
    await ben.page.keyboard.press('Escape');
    await hasAlbum(ben, [2, 2]);
    await ben.page.locator('.album-caption').dispatchEvent('contextmenu', { clientX: 150, clientY: 300 });
    await ben.page.getByRole('menuitem', { name: 'Delete for me' }).tap();
    await ben.page.getByRole('dialog').getByRole('button', { name: 'Delete' }).tap();
    await hasAlbum(ben, [1, 2]);
    assert.equal(await ben.page.locator('.album-caption').count(), 0, 'the caption belongs to the first photo');
    await hasAlbum(ava, [2, 2]);
    for (const one of [ava, ben]) await one.leave();
  });
});
