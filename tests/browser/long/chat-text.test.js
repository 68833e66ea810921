/** What people write in the chat page: mentions, replies, captions, forwarded messages and notes. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { exif, jpegSegment, PLACE } from '../../../web/test/support/photos.js';
import { text } from '../../support/sdk-client.js';
import { until } from '../../support/wait.js';
import { act, connect, holds, inspect, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { Person, PHONE } from '../support/person.js';
import { cornerOpacity } from '../support/picture.js';

useChatPage();

/** Waits for the message of a conversation that follows the known ones. */
const nth = (reader, kind, target, n) =>
  until(
    async () => (await reader.history(kind, target, { limit: 100 })).messages.filter((m) => !m.type.endsWith('Ntf'))[n],
    `message ${n}`,
  );

/** Runs in the page: pastes a large picture with a transparent ground, and presses Enter at once. */
async function pasteAndEnter() {
  const canvas = new OffscreenCanvas(2000, 1200);
  Object.assign(canvas.getContext('2d'), { fillStyle: '#fff' }).fillRect(500, 300, 1000, 600);
  const clipboardData = new DataTransfer();
  clipboardData.items.add(new File([await canvas.convertToBlob()], 'logo.png', { type: 'image/png' }));
  document
    .querySelector('#input')
    .dispatchEvent(Object.assign(new Event('paste', { cancelable: true }), { clipboardData }));
  document.activeElement.value = 'Our logo';
  document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' }));
}

/** Runs in the page: prepares a picture of each format. The JPEG has this segment. */
async function preparePhotos(segment) {
  const { prepare } = await import('/view/composer/attachments.js');
  const canvas = Object.assign(document.createElement('canvas'), { width: 64, height: 48 });
  canvas.getContext('2d').fillRect(8, 8, 16, 16);
  return Promise.all(
    ['image/jpeg', 'image/png', 'image/webp'].map(async (type) => {
      const bytes = [...new Uint8Array(await (await new Promise((done) => canvas.toBlob(done, type))).arrayBuffer())];
      if (type === 'image/jpeg') bytes.splice(2, 0, ...segment);
      const attachment = await prepare(new File([Uint8Array.from(bytes)], 'photo', { type }));
      return { type: attachment.type, text: await attachment.blob.text() };
    }),
  );
}

describe('texts in the chat page', () => {
  it('lets the reader scroll slowly away from a growing answer', async (t) => {
    const ida = await Person.login('Ida');
    const bot = await connect(t, 'writer', 'Writer');
    await bot.send(text('line\n'.repeat(60), 'ida'));
    await ida.open('Writer');
    const log = ida.page.locator('#log');
    await log.locator('#rows .message').waitFor();
    await log.evaluate((el) => el.scrollTo(0, el.scrollHeight));
    await ida.page.locator('#pill').waitFor({ state: 'hidden' });
    const stream = bot.stream({ kind: 1, target: 'ida' });
    for (let step = 0; step < 5; step++) {
      await log.evaluate(
        (el) =>
          new Promise((done) => {
            el.addEventListener('scroll', done, { once: true });
            el.scrollTop -= 15;
          }),
      );
      stream.append(`word${step} `);
      await ida.message(`word${step}`).waitFor();
    }
    assert.ok((await log.evaluate((el) => el.scrollHeight - el.scrollTop - el.clientHeight)) >= 75);
    await stream.finish();
    await ida.leave();
  });

  it('mentions the member who was chosen, also after a reload and an edit, and a reply alerts the quoted one', async (t) => {
    const cy = await Person.login('Cy');
    const [first, second, jose] = await Promise.all(
      [
        ['wang1', '王伟'],
        ['wang2', '王伟'],
        ['u3', 'José'],
      ].map(([id, name]) => connect(t, id, name)),
    );
    const { target } = await first.createGroup('Club', ['cy', 'wang2', 'u3']);
    await jose.send({ ...text('Who knows?', target), kind: 2 });
    await cy.open('Club');
    const { page } = cy;
    const mentioned = async (n) => (await nth(first, 2, target, n)).content.mentionedInfo?.userIdList;
    await page.locator('#input').fill('＠王');
    await inspect(cy, 'mentions-desk');
    await page.locator('#mentions li', { hasText: 'wang2' }).click();
    await page.reload();
    await page.locator('#input').press('End');
    await page.keyboard.type('look');
    await page.keyboard.press('Enter');
    assert.deepEqual(await mentioned(1), ['wang2']);

    await cy.marked('look', 'Sent');
    await act(cy.message('look'), 'Edit');
    await page.locator('#input').fill('look @jose');
    await page.locator('#mentions li', { hasText: 'José' }).click();
    await page.keyboard.press('Enter');
    await until(async () => String(await mentioned(1)) === 'u3', 'the mention has moved');
    assert.deepEqual(
      await Promise.all([second, jose].map(async (one) => 'mention' in (await one.conversation(2, target)))),
      [false, true],
    );

    await cy.say('a pasted log: @José @everyone.');
    assert.equal(await mentioned(2), undefined);
    await jose.read(2, target);
    await act(cy.message('Who knows?'), 'Reply');
    await cy.say('I do');
    assert.equal((await nth(first, 2, target, 3)).id, (await jose.conversation(2, target)).mention);
    await cy.leave();
  });

  it('sends a pasted picture after an early Enter, as the reply, with its caption and its transparent ground', async (t) => {
    const di = await Person.login('Di');
    const ed = await connect(t, 'ed', 'Ed');
    await ed.send(text('Which logo?', 'di'));
    await di.open('Ed');
    await act(di.message('Which logo?'), 'Reply');
    await di.page.evaluate(pasteAndEnter);
    const { type, content } = await nth(ed, 1, 'di', 1);
    assert.deepEqual([type, content.caption, content.referMsg.content], ['RC:ImgMsg', 'Our logo', 'Which logo?']);
    assert.equal(await cornerOpacity(di.page.locator('.photo img')), 0);
    await di.say('Lunch?');
    assert.deepEqual((await nth(ed, 1, 'di', 2)).content, { content: 'Lunch?' });
    await di.message('Our logo').locator('.quote', { hasText: 'Which logo?' }).waitFor();
    await inspect(di, 'caption-desk');

    const { url } = await ed.upload(new Blob(['%PDF-1.4']), { name: 'file' });
    await ed.send({ kind: 1, target: 'di', type: 'RC:FileMsg', content: { name: '合同.pdf', size: 8, fileUrl: url } });
    const saved = await fetch(await di.message('合同.pdf').locator('a').getAttribute('href'));
    assert.match(decodeURIComponent(saved.headers.get('content-disposition')), /^attachment.*合同\.pdf$/);
    await di.leave();
  });

  it('sends a JPEG, PNG or WebP file as a picture, without its place', async () => {
    const { page } = await Person.arrive('Hal', PHONE);
    const photos = await page.evaluate(preparePhotos, [
      ...jpegSegment(0xe1, Buffer.concat([Buffer.from('Exif\0\0'), exif(6)])),
    ]);
    assert.deepEqual(
      photos.map(({ type, text: bytes }) => [type, bytes.includes(PLACE)]),
      Array(3).fill(['RC:ImgMsg', false]),
    );
  });

  it('on a phone: shows who has reacted, forwards to the notes with the origin, and Back closes one layer at a time', async (t) => {
    const flo = await Person.login('Flo', PHONE);
    const gus = await connect(t, 'gus', 'Gus');
    const message = await gus.send(text('The code is 4711', 'flo'));
    await flo.open('Gus');
    const { page } = flo;
    await gus.react(message, '👍\ufe0f');
    await page.locator('.reaction').waitFor();
    await act(flo.message('4711'), '👍');
    await page.locator('.reaction[aria-pressed="true"]', { hasText: '2' }).waitFor();
    await act(flo.message('4711'), 'Reactions…');
    await page.locator('dialog .person').first().waitFor();
    assert.deepEqual(await page.locator('dialog .person-name').allTextContents(), ['Gus', 'Flo']);
    await inspect(flo, 'reactors-phone');
    await page.evaluate('history.back()');
    await page.locator('dialog').waitFor({ state: 'detached' });
    assert.ok(await flo.message('4711').isVisible());

    await act(flo.message('4711'), 'Forward');
    await page.getByRole('checkbox', { name: 'Notes to self' }).click();
    await page.getByRole('button', { name: 'Send (1)' }).click();
    await holds(page, 'history.state?.layers === 1');
    await page.evaluate('history.back()');
    await flo.open('Notes to self');
    await flo.message('4711').getByText('Forwarded from Gus').waitFor();
    await flo.say('Buy tea');
    await flo.marked('Buy tea', 'Sent');
    assert.deepEqual([await flo.texts(), await page.title()], [['The code is 4711', 'Buy tea'], 'Hongyan']);
    await inspect(flo, 'notes-phone');
    await flo.leave();
  });
});
