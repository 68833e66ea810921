/**
 * Previews of links in the chat page. The test answers `link_preview` instead of the node. Its links have a port that
 * nodes refuse, so none is fetched even if a request gets through.
 */

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { describe } from 'node:test';
import { until } from '../support/wait.js';
import { act, connect, inspect, useChatPage } from './support/chat-page.js';
import { it } from './support/it.js';
import { DESK, Person } from './support/person.js';

const SITE = 'https://birds.test:8443';
const PAGE = {
  title: 'Wild geese and their <b>routes</b>',
  text: 'From Siberia to Poyang Lake in twenty days: where the flocks rest, and when you can watch them.',
  picture: await readFile(new URL('../../web/icon-192.png', import.meta.url), 'base64'),
};
const NARROW = { viewport: { width: 320, height: 640 }, colorScheme: 'dark', locale: 'ar' };

useChatPage([], (server) => server.command('app', 'set', server.key, 'link_previews=true'));

/** Logs in, and records the links that the page asks for, and its requests to other hosts. `/slow` gets no answer. */
async function login(name, device) {
  const person = await Person.arrive(name, device);
  const { page } = person;
  Object.assign(person, { asked: [], foreign: [] });

  await page.route(
    ({ origin }) => origin !== Person.server.origin,
    (route) => {
      person.foreign.push(route.request().url());
      return route.abort();
    },
  );
  await page.routeWebSocket(/./, (socket) => {
    const node = socket.connectToServer();
    socket.onMessage((message) => {
      for (const frame of [JSON.parse(message)].flat()) {
        if (frame.t !== 'link_preview') node.send(JSON.stringify(frame));
        else if (person.asked.push(frame.url) && !frame.url.endsWith('/slow'))
          socket.send(JSON.stringify({ t: 'ok', r: frame.r, ...PAGE }));
      }
    });
  });

  await page.reload();
  await page.locator('#login input').first().fill(name);
  await page.keyboard.press('Enter');
  await page.locator('#chat').waitFor();
  return person;
}

describe('previews of links in the chat page', () => {
  it('adds a preview that the sender can remove, also in an edit, and never waits for one', async (t) => {
    const bo = await connect(t, 'bo');
    const ann = await login('Ann', DESK);
    await ann.begin('bo');
    const input = ann.page.locator('#input');
    const bar = ann.page.getByRole('group', { name: 'Link preview' });
    const newest = async () => (await bo.history(1, 'ann')).messages.toSorted((a, b) => a.at - b.at).at(-1)?.content;
    const stored = (expected) => until(async () => assert.deepEqual(await newest(), expected) ?? true, 'the content');

    await input.fill(`Slow ${SITE}/slow`);
    await until(() => ann.asked.length === 1, 'the request');
    await input.press('Enter');
    await stored({ content: `Slow ${SITE}/slow` });

    const text = `Look: ${SITE}/geese.`;
    await input.fill(text);
    await bar.getByText(PAGE.title).waitFor();
    await input.press('Enter');
    await bar.waitFor({ state: 'detached' });
    const { picture, ...words } = await until(async () => (await newest())['hy:preview'], 'the preview');
    assert.deepEqual(words, { url: `${SITE}/geese`, title: PAGE.title, text: PAGE.text });
    assert.match(picture, /^\/9j\//);

    await input.fill(`Again ${SITE}/geese`);
    await bar.waitFor();
    await inspect(ann, 'previews-sender');
    await bar.getByRole('button', { name: 'Remove the preview' }).press('Enter');
    await ann.page.keyboard.type(' and');
    await ann.page.keyboard.press('Enter');
    await stored({ content: `Again ${SITE}/geese and` });

    const shown = ann.page.locator('.message .link-preview');
    await act(ann.message('Look'), 'Edit');
    await ann.say(`${text} Now!`);
    await ann.message('Now!').locator('.link-preview').waitFor();
    await act(ann.message('Look'), 'Edit');
    await bar.getByRole('button').click();
    await input.press('Enter');
    await shown.waitFor({ state: 'detached' });

    assert.deepEqual(ann.asked, [`${SITE}/slow`, `${SITE}/geese`]);
    assert.deepEqual(ann.foreign, []);
    await ann.leave();
  });

  it('shows a receiver the real host, no preview of another link, and contacts nobody', async (t) => {
    const cy = await connect(t, 'cy');
    const di = await login('Di', NARROW);
    const jpeg = await di.page.evaluate(() => {
      const canvas = Object.assign(document.createElement('canvas'), { width: 160, height: 160 });
      Object.assign(canvas.getContext('2d'), { fillStyle: 'teal' }).fillRect(0, 0, 160, 160);
      return canvas.toDataURL('image/jpeg').split(',')[1];
    });
    const send = (content, url) =>
      cy.send({
        kind: 1,
        target: 'di',
        type: 'RC:TxtMsg',
        content: { content, 'hy:preview': { ...PAGE, picture: jpeg, url } },
      });

    const disguised = 'https://bank.test@birds.test:8443/login';
    await send(`انظر ${disguised}`, disguised);
    await send(`Longer ${SITE}/geese/and/more`, `${SITE}/geese`);
    await send(`Code \`${SITE}/geese\``, `${SITE}/geese`);
    await di.open('Cy');
    await di.message('Code').waitFor();

    const shown = di.message('انظر').locator('.link-preview');
    assert.equal(await shown.locator('.link-preview-host').textContent(), 'birds.test:8443');
    assert.equal(await shown.locator('.link-preview-title').textContent(), PAGE.title);
    assert.equal(await shown.getAttribute('href'), disguised);
    assert.equal(await di.page.locator('.link-preview').count(), 1);
    assert.deepEqual(di.asked, []);

    await di.page.locator('#input').fill(`${SITE}/geese`);
    await di.page.locator('.subject .link-preview').waitFor();
    await inspect(di, 'previews-receiver');
    assert.deepEqual(di.foreign, []);
    await di.leave();
  });
});
