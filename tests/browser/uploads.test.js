/** Albums under the public policy: scaled photos, and uploads that outlast their element or their page. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { exif, jpegSegment } from '../../web/test/support/photos.js';
import { connect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { pastePhotos, takePhotos } from './support/photos.js';
import { Visitor } from './support/site.js';
import { until } from '../support/wait.js';

const UPLOADS = '**/v1/uploads';

useChatPage([], (server) => server.command('app', 'set', server.key, 'policy=public'));

/** Opens a chat of `id` with a new receiver, whose messages `received` collects. */
async function chatOf(t, id, device = DESK) {
  const receiver = await connect(t, `${id}-friend`);
  const received = [];
  receiver.addEventListener('message', ({ detail }) => detail.status || received.push(detail.content));
  const html = `<hongyan-chat token="${await Person.server.token(id)}" with="${id}-friend"></hongyan-chat>`;
  const visitor = await Visitor.of(t, html, { device });
  await visitor.page.locator('#input').waitFor();
  return { visitor, page: visitor.page, received, html };
}

const confirm = (page) => page.getByRole('dialog').getByRole('button', { name: 'Send', exact: true }).click();

/** Runs in the page: what a link leads to. */
async function describePicture(url) {
  const blob = await (await fetch(url)).blob();
  const { width, height } = await createImageBitmap(blob);
  return { type: blob.type, size: blob.size, width, height };
}

/** Runs in the page: turns the first photo by its Exif data, and adds a large PNG with a transparent part. */
async function addSpecialPictures(segment) {
  const [photo] = window.photos;
  window.photos[0] = new File([photo.slice(0, 2), new Uint8Array(segment), photo.slice(2)], photo.name);

  const pen = new OffscreenCanvas(900, 900).getContext('2d');
  pen.drawImage(await createImageBitmap(photo), 0, 0);
  pen.clearRect(0, 0, 100, 100);
  window.photos.push(new File([await pen.canvas.convertToBlob()], 'cutout.png'));
  return window.photos[1].size;
}

describe('uploads', () => {
  it('a large photo is scaled down upright, unless it is transparent or the user wants the original', async (t) => {
    const { visitor, page, received } = await chatOf(t, 'ann', PHONE);
    await page.evaluate(takePhotos, { count: 1, width: 2400, height: 1800, quality: 0.95 });
    const turned = jpegSegment(0xe1, Buffer.concat([Buffer.from('Exif\0\0'), exif(6)]));
    const cutoutSize = await page.evaluate(addSpecialPictures, [...turned]);
    assert.ok(cutoutSize > 950_000);

    await pastePhotos(page);
    await confirm(page);
    await pastePhotos(page);
    await page.getByLabel('Send photos in their original size').check();
    await visitor.inspect('files-original-phone');
    await confirm(page);
    await until(() => received.length === 4, 'four pictures');

    const [scaled, cutout, original] = await Promise.all(
      received.map(({ imageUri }) => page.evaluate(describePicture, imageUri)),
    );
    assert.deepEqual([scaled.type, scaled.width, scaled.height], ['image/jpeg', 1536, 2048]);
    assert.ok(scaled.size <= 950_000);
    assert.deepEqual([cutout.type, cutout.width], ['image/png', 900]);
    assert.deepEqual([original.width, original.height], [1800, 2400]);
    assert.ok(JSON.stringify(received[0]).length < 7800, 'the policy counts the message as one');
    await visitor.shot('album-phone');
  });

  it('an album goes on in the next element and after a reload, once and in order', async (t) => {
    const { visitor, page, received, html } = await chatOf(t, 'cy');
    const begun = [];
    let allowed = 1;
    let held = 0;
    await page.route(UPLOADS, (route) => {
      if (begun.length >= allowed) return void (held += 1); // never answered
      begun.push(route.request().postDataJSON().name);
      return route.continue();
    });
    await page.evaluate(takePhotos, { count: 3, width: 400, height: 300, quality: 0.8 });
    await pastePhotos(page);
    await confirm(page);
    await until(() => received.length === 1 && held === 1, 'the second upload has begun');

    // A router can add the next element before it removes the last one.
    await visitor.run((chat, next) => chat.insertAdjacentHTML('afterend', next), html);
    await page.locator('#input').nth(1).waitFor();
    allowed = 2;
    await visitor.run((chat) => chat.remove());
    await until(() => received.length === 2, 'the second photo');

    await until(() => held === 2, 'the third upload has begun');
    allowed = 3;
    await page.reload();
    await until(() => received.length === 3, 'the third photo');
    assert.deepEqual(begun, ['IMG_0.jpg', 'IMG_1.jpg', 'IMG_2.jpg']);
  });

  it('a closed floating chat goes on with the photos and the text behind them', async (t) => {
    const { visitor, page, received, html } = await chatOf(t, 'eve');
    await page.route(UPLOADS, () => {}); // never answered
    await page.evaluate(takePhotos, { count: 2, width: 400, height: 300, quality: 0.8 });
    await pastePhotos(page);
    await confirm(page);
    await page.getByRole('progressbar').nth(1).waitFor();
    await page.locator('#input').fill('after');
    await page.locator('#input').press('Enter');
    await visitor.message('after').waitFor();

    await visitor.run((chat) => chat.replaceWith(document.createElement('hongyan-chat')));
    await page.unroute(UPLOADS);
    await visitor.run((chat, next) => (chat.outerHTML = next), html.replace(' with=', ' floating with='));
    await until(() => received.length === 3, 'the photos and the text');
    assert.equal(received[2].content, 'after');
  });

  it('an element that changes its conversation first sends what waits for the slow mode of its chatroom', async (t) => {
    const { visitor, page } = await chatOf(t, 'hal');
    await Person.server.api('chatroom/create_new', { chatroomId: 'slow' });
    await Person.server.api('chatroom/settings/set', { chatroomId: 'slow', slowMode: '1' });
    const listener = await connect(t, 'listener');
    const heard = [];
    listener.addEventListener('message', ({ detail }) => detail.status || heard.push(detail.type));
    await listener.joinRoom('slow');
    const members = async () => (await listener.roomInfo('slow')).total;

    await visitor.run((chat) => chat.open({ room: 'slow' }));
    await page.evaluate(takePhotos, { count: 2, width: 400, height: 300, quality: 0.8 });
    await pastePhotos(page);
    const held = [];
    await page.route(UPLOADS, (route) => held.push(route), { times: 1 });
    await confirm(page);
    await until(() => held.length === 1, 'the first upload has begun');
    await page.locator('#input').fill('after');
    await page.locator('#input').press('Enter');
    await visitor.message('after').waitFor();
    await held[0].continue();
    await until(() => heard.length === 1, 'the first photo');
    await visitor.run((chat) => chat.open({ with: 'hal-friend' }));
    await until(async () => (await members()) === 1, 'the element has left the chatroom');
    assert.deepEqual(heard, ['RC:ImgMsg', 'RC:ImgMsg', 'RC:TxtMsg']);

    await visitor.run((chat) => chat.open({ room: 'slow' }));
    await visitor.message('after').waitFor();
    assert.equal(await page.locator('#input').inputValue(), '');
  });

  it('a duplicated tab does not report what the first one has sent', async (t) => {
    const { page, received } = await chatOf(t, 'fay');
    const waiting = [];
    await page.route(UPLOADS, (route) => waiting.push(route));
    await page.evaluate(takePhotos, { count: 1, width: 400, height: 300, quality: 0.8 });
    await pastePhotos(page);
    await confirm(page);
    await until(() => waiting.length === 1, 'the upload has begun');

    const [copy] = await Promise.all([page.waitForEvent('popup'), page.evaluate(() => void open(location.href))]);
    await copy.locator('#input').waitFor();
    const hasList = () => copy.evaluate(() => Object.keys(localStorage).some((key) => key.includes('queue')));
    assert.ok(await hasList());
    await waiting[0].continue();
    await until(async () => received.length === 1 && !(await hasList()), 'the copy knows that the upload has ended');
    assert.equal(await copy.getByText('The upload was interrupted').count(), 0);
  });

  it('another tab sends the photo and the texts of a closed one', async (t) => {
    const { visitor, page, received } = await chatOf(t, 'ida');
    const [other] = await Promise.all([page.waitForEvent('popup'), page.evaluate(() => void open(location.href))]);
    await other.locator('#input').waitFor();
    await page.route(UPLOADS, () => {}); // never answered
    await page.evaluate(takePhotos, { count: 1, width: 400, height: 300, quality: 0.8 });
    await pastePhotos(page);
    const warns = () => !dispatchEvent(new Event('beforeunload', { cancelable: true }));
    assert.ok(await page.evaluate(warns), 'the chosen photo is not stored yet');
    await confirm(page);
    await page.getByRole('progressbar').waitFor();
    for (const words of ['one', 'two']) await visitor.say(words);
    await visitor.message('two').waitFor();

    await page.close();
    await until(() => received.length === 3, 'the photo and the texts');
    assert.deepEqual(
      received.map(({ imageUri, content }) => (imageUri ? 'photo' : content)),
      ['photo', 'one', 'two'],
    );
  });

  it('the first photo can be chosen without a connection', async (t) => {
    const { page, received } = await chatOf(t, 'gus');
    const part = /\/attachments\.js/u;
    await Promise.all([page.waitForResponse(part), page.reload()]); // before any file is chosen

    // The line can also fail before the part is there.
    await page.route(part, (route) => route.abort());
    await page.reload();
    await page.locator('#input').waitFor();
    await page.evaluate(takePhotos, { count: 1, width: 400, height: 300, quality: 0.8 });
    await pastePhotos(page);
    await page.getByRole('dialog').getByText('No connection to the server.').waitFor();
    await page.unroute(part);
    await confirm(page);
    await until(() => received.length === 1, 'the photo');
  });

  it('a file that is too large to keep is shown as not sent after a reload', async (t) => {
    const { visitor, page } = await chatOf(t, 'di');
    await page.route(UPLOADS, () => {}); // never answered
    // Only its content says that it is a PDF.
    await page.evaluate(() => (window.photos = [new File(['\n%PDF-1.4\n', new Uint8Array(21_000_000)], 'plans')]));
    await pastePhotos(page);
    await confirm(page);
    await visitor.message('plans').getByRole('progressbar').waitFor();

    await page.reload();
    await visitor.message('plans').getByText('The upload was interrupted').waitFor();
    await visitor.inspect('upload-interrupted-desk');
    const retry = visitor.message('plans').getByRole('button', { name: 'Try again' });
    await Promise.all([page.waitForEvent('filechooser'), retry.click()]);
    await visitor.message('plans').waitFor({ state: 'detached' });
  });
});
