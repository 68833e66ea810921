/** Photos, videos and files between two browsers. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { describe } from 'node:test';
import { exif, jpegSegment, PLACE } from '../../web/test/support/photos.js';
import { holds, inspect, saved, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person, PHONE } from './support/person.js';
import { callPlain } from '../support/server-api.js';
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

  it('a photo of the back end arrives upright, and its video with a first frame', async () => {
    const cleo = await Person.login('Cleo');
    const wide = await cleo.page.screenshot({ type: 'jpeg', clip: { x: 0, y: 0, width: 400, height: 340 } });
    const turn = jpegSegment(0xe1, Buffer.concat([Buffer.from('Exif\0\0'), exif(6)]));
    const files = {
      'photo.jpg': Buffer.concat([wide.subarray(0, 2), turn, wide.subarray(2)]),
      'film.webm': Buffer.from(await cleo.page.evaluate(film), 'base64'),
      'sheet.pdf': Buffer.from('%PDF-1.7'),
    };
    const { origin: url, key, secret } = Person.server;
    const plain = (name, fields, bytes) => callPlain({ url }, name, fields, { app: { key, secret }, bytes });
    await plain('users/put', { id: 'tutor', name: 'Tutor' });

    for (const [name, bytes] of Object.entries(files)) {
      const { id } = await plain('files/upload', { from: 'tutor', name }, bytes);
      await plain('messages/send', { from: 'tutor', to: 'cleo', file: id, text: `About ${name}` });
    }

    await cleo.open('Tutor');
    await holds(cleo.page, "document.querySelector('.photo video')?.videoWidth === 320");
    const isUpright = (img) => img.complete && img.naturalHeight > img.naturalWidth;
    await until(
      () => cleo.message('About photo.jpg').locator('.photo img').evaluate(isUpright),
      'the photo is upright',
    );
    await cleo.message('About sheet.pdf').getByRole('link').waitFor();
    await inspect(cleo, 'files-of-back-end');
  });
});
