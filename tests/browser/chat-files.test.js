/** Photos, videos and files in the chat page. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { describe } from 'node:test';
import { exif, jpegSegment, PLACE } from '../../web/test/support/photos.js';
import { holds, inspect, publish, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { until } from '../support/wait.js';

useChatPage();

/** Runs in the page: a hash of the pixels of a picture, and its size. */
async function pixels(url) {
  const bitmap = await createImageBitmap(await (await fetch(url)).blob());
  const context = new OffscreenCanvas(bitmap.width, bitmap.height).getContext('2d');
  context.drawImage(bitmap, 0, 0);
  const hash = await crypto.subtle.digest('SHA-256', context.getImageData(0, 0, bitmap.width, bitmap.height).data);
  return `${bitmap.width}×${bitmap.height} ${new Uint8Array(hash)}`;
}

/** Runs in the page: a video of 1.5 s, as base64. */
async function film() {
  const canvas = Object.assign(document.createElement('canvas'), { width: 320, height: 180 });
  const context = canvas.getContext('2d');
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: 'video/webm;codecs=vp8' });
  const recorded = new Promise((done) => (recorder.ondataavailable = ({ data }) => done(data)));
  recorder.start();
  for (let frame = 0; frame < 15; frame++) {
    context.fillStyle = `hsl(${frame * 20} 50% 50%)`;
    context.fillRect(0, 0, 320, 180);
    await new Promise((done) => setTimeout(done, 100)); // the length of a frame
  }
  recorder.stop();
  return btoa(String.fromCharCode(...new Uint8Array(await (await recorded).arrayBuffer())));
}

async function saved(page, link) {
  const [download] = await Promise.all([page.waitForEvent('download'), link.click()]);
  return { name: download.suggestedFilename(), buffer: await readFile(await download.path()) };
}

/** Drops or pastes text files. */
function transfer(page, how, files) {
  return page.evaluate(
    ([name, list]) => {
      const data = new DataTransfer();
      for (const [file, content] of list) data.items.add(new File([content], file));
      const event =
        name === 'drop'
          ? new DragEvent(name, { dataTransfer: data, bubbles: true })
          : new ClipboardEvent(name, { clipboardData: data });
      document.querySelector('#input').dispatchEvent(event);
    },
    [how, Object.entries(files)],
  );
}

const confirm = (page) => page.getByRole('dialog').getByRole('button', { name: 'Send', exact: true }).click();

describe('files in the chat page', () => {
  it('a screenshot arrives pixel for pixel, a photo upright and without its place, a video and a file unchanged', async () => {
    const ann = await Person.login('Ann', { viewport: { width: 1920, height: 1080 } });
    const bo = await Person.login('Bo', PHONE);
    await ann.begin('bo');
    const screenshot = await ann.page.screenshot();
    await ann.page.setViewportSize(DESK.viewport);
    const plain = await ann.page.screenshot({ type: 'jpeg' });
    const photo = Buffer.concat([
      plain.subarray(0, 2),
      jpegSegment(0xe1, Buffer.concat([Buffer.from('Exif\0\0'), exif(6)])),
      plain.subarray(2),
    ]);
    const report = { name: '年报 <b>"1".pdf', mimeType: 'application/pdf', buffer: randomBytes(300_000) };
    await ann.page.setInputFiles('#file', [
      { name: 'screen.png', mimeType: 'image/png', buffer: screenshot },
      { name: 'photo.jpg', mimeType: 'image/jpeg', buffer: photo },
      { name: 'film.webm', mimeType: 'video/webm', buffer: Buffer.from(await ann.page.evaluate(film), 'base64') },
      report,
    ]);
    await ann.page.locator('.chosen li').nth(3).waitFor();
    await inspect(ann, 'files-dialog-desk');
    await confirm(ann.page);
    await bo.open('Ann');
    const file = await saved(bo.page, bo.message(report.name).getByRole('link'));
    assert.match(file.name, /^年报.*\.pdf$/);
    assert.ok(file.buffer.equals(report.buffer));
    await inspect(bo, 'files-phone');

    await bo.page.locator('.photo').first().tap();
    const shown = bo.page.locator('.viewer img');
    await holds(bo.page, "document.querySelector('.viewer img')?.naturalWidth === 1920");
    await ann.context.route('**/original.png', (route) => route.fulfill({ body: screenshot }));
    assert.equal(
      await bo.page.evaluate(pixels, await shown.getAttribute('src')),
      await ann.page.evaluate(pixels, 'original.png'),
    );
    await inspect(bo, 'viewer-phone');
    const { width } = await shown.boundingBox();
    await bo.page.getByRole('button', { name: 'Zoom in' }).tap();
    assert.equal(Math.round((await shown.boundingBox()).width), Math.round(width * 1.5));

    await bo.page.getByRole('button', { name: 'Next' }).tap();
    await holds(bo.page, "document.querySelector('.viewer img').naturalHeight === 1280");
    const { name, buffer } = await saved(bo.page, bo.page.getByRole('link', { name: 'Save' }).last());
    assert.deepEqual([name, photo.includes(PLACE), buffer.includes(PLACE)], ['photo.jpg', true, false]);
    assert.ok(buffer.subarray(-5000).equals(plain.subarray(-5000)), 'the photo is not compressed again');
    assert.ok(
      await bo.page
        .locator('.photo img')
        .nth(1)
        .evaluate((img) => img.naturalHeight > img.naturalWidth),
      'the thumbnail is upright',
    );

    await bo.page.keyboard.press('ArrowRight');
    await holds(bo.page, "document.querySelector('.viewer video')?.readyState > 1");
    const reached = await bo.page.locator('.viewer video').evaluate(
      (video) =>
        new Promise((done) => {
          video.pause();
          Object.assign(video, { onseeked: () => done(video.currentTime), currentTime: 1 });
        }),
    );
    assert.equal(reached, 1);
    await bo.page.keyboard.press('Escape');

    await ann.page.locator('#options').click();
    await ann.page.getByRole('menuitem', { name: 'Photos and files' }).click();
    await until(async () => (await ann.page.locator('.gallery li').count()) === 3, 'three pictures');
    await inspect(ann, 'gallery-desk');
    await ann.page.getByRole('button', { name: 'Files', exact: true }).click();
    await ann.page.getByRole('dialog').getByRole('link', { name: report.name }).waitFor();
    for (const one of [ann, bo]) await one.leave();
  });

  it('a photo whose place cannot be removed is sent only if the user selects it', async () => {
    const ed = await Person.login('Ed', PHONE);
    await ed.begin('fay');
    const files = [
      { name: 'IMG_1.HEIC', mimeType: 'image/heic', buffer: exif(1) },
      { name: 'notes.txt', mimeType: 'text/plain', buffer: Buffer.from('notes') },
    ];
    await ed.page.setInputFiles('#file', files);
    await ed.page.locator('dialog .primary:enabled').waitFor();
    await inspect(ed, 'metadata-phone');
    await confirm(ed.page);
    await ed.marked('notes.txt', 'Sent');
    assert.equal(await ed.page.locator('.message').count(), 1);
    await ed.page.setInputFiles('#file', files[0]);
    await ed.page.getByRole('checkbox', { name: 'Send it with these details' }).check();
    await confirm(ed.page);
    await ed.marked('IMG_1.HEIC', 'Sent');
    await ed.leave();
  });

  it('dropped and pasted files show their progress, and can be cancelled and repeated', async () => {
    const cy = await Person.login('Cy', { ...DESK, colorScheme: 'dark' });
    await publish('di', 'cy', 'RC:LBSMsg', { latitude: 53.54, longitude: 9.98, poi: 'Harbour' });
    await publish('di', 'cy', 'RC:ImgTextMsg', {
      title: 'Tides',
      content: 'High water is at eight.',
      url: 'https://example.com/tides',
    });
    await cy.open('di');
    await cy.context.route('**/v1/uploads', () => {}); // never answered
    await transfer(cy.page, 'drop', { 'first.txt': 'one', 'empty.txt': '' });
    await cy.page.getByText('The file is empty.').waitFor();
    await confirm(cy.page);
    await cy.message('first.txt').getByRole('progressbar').waitFor();
    await inspect(cy, 'upload-dark-desk');
    await cy.message('first.txt').getByRole('button', { name: 'Cancel' }).click();
    await cy.message('first.txt').waitFor({ state: 'detached' });

    await cy.context.route('**/v1/uploads', (route) =>
      route.fulfill({ status: 403, json: { code: 'quota_exceeded', msg: 'no space' } }),
    );
    await transfer(cy.page, 'paste', { 'second.txt': 'two' });
    await confirm(cy.page);
    await cy.message('second.txt').getByText('Your space for files is used up.').waitFor();
    await cy.context.unrouteAll();
    await cy.message('second.txt').getByRole('button', { name: 'Try again' }).click();
    assert.equal(String((await saved(cy.page, cy.message('second.txt').getByRole('link'))).buffer), 'two');
    cy.faults = cy.faults.filter((fault) => !fault.includes('403'));
    await cy.leave();
  });
});
