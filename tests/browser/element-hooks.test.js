/** The site's own services in `<hongyan-chat>` and `/embed`: translations, transcripts, and entries beside the text field. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { text } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { act, connect, holds, publish, say, token, useChatPage } from './support/chat-page.js';
import { App } from './support/embed.js';
import { it } from './support/it.js';
import { Visitor } from './support/site.js';
import { WIDE } from './support/voice.js';

useChatPage();

/** Opens the chat of a user with Bo. */
async function visit(t, user) {
  const body = `<hongyan-chat token="${await token(user)}" with="bo" style="height: 600px"></hongyan-chat>`;
  const visitor = await Visitor.of(t, body);
  await visitor.page.locator('#input').waitFor();
  return visitor;
}

async function choose({ page }, name) {
  await page.getByRole('button', { name: 'More to send' }).click();
  await page.getByRole('menuitem', { name }).click();
}

describe("the site's services", () => {
  it('translate a message: it waits, fails, is shown as text, and ends with an edit or a recall', async (t) => {
    const [bo, ann] = [await connect(t, 'bo'), await visit(t, 'ann')];
    const { page } = ann;
    const sent = await bo.send(text('Guten Tag', 'ann'));
    await ann.run((chat) => {
      window.asked = [];
      chat.getTranslation = (request) => new Promise((resolve) => window.asked.push({ ...request, resolve }));
    });
    const translation = page.getByRole('group', { name: 'Translation' });

    await act(ann.message('Guten Tag'), 'Translate');
    await translation.getByText('One moment…').waitFor();
    assert.deepEqual(await page.evaluate('asked.map((one) => [one.text, one.language, one.message.id])'), [
      ['Guten Tag', 'en-GB', sent.id],
    ]);
    await page.evaluate('asked[0].resolve(new Response("", { status: 503 }))');
    await translation.getByRole('button', { name: 'Try again' }).click();
    await page.evaluate('asked[1].resolve(Response.json({ text: "Good <b>day</b>" }))');
    await translation.getByText('Good <b>day</b>').waitFor();
    await page.locator('#announce').getByText('Translation: Good <b>day</b>').waitFor();
    await ann.inspect('element-translation');

    await bo.edit(sent, { content: 'Gute Nacht' });
    await translation.waitFor({ state: 'detached' });
    await act(ann.message('Gute Nacht'), 'Translate');
    await translation.getByRole('button', { name: 'Close' }).press('Enter');
    await translation.waitFor({ state: 'detached' });
    await page.locator('.message:focus').waitFor();

    await act(ann.message('Gute Nacht'), 'Translate');
    await page.evaluate('asked[3].resolve("Good night")');
    await translation.getByText('Good night').waitFor();
    await bo.recall(sent);
    await translation.waitFor({ state: 'detached' });
    await ann.leave();
  });

  it('insert and send from beside the text field, and learn that a node is removed', async (t) => {
    const [bo, cy] = [await connect(t, 'bo'), await visit(t, 'cy')];
    const { page } = cy;
    assert.ok(await page.locator('#compose-more').isHidden());
    await cy.run((chat) => {
      const sticker = { type: 'app:Sticker', content: { name: 'goose' } };
      const render = ({ id, content }) => {
        window.drawn.push(id);
        return Object.assign(document.createElement('b'), { textContent: content.name });
      };
      Object.assign(window, { drawn: [], removed: [] });
      chat.renderers = {
        'app:Sticker': { render, removed: (node, { id }) => window.removed.push([node.isConnected, id]) },
      };
      chat.actions = {
        composer: [
          { label: 'Thanks', run: () => chat.insert('thank you') },
          { label: 'Sticker', run: async (conversation) => (window.sent = await chat.send(sticker, conversation)) },
        ],
      };
    });

    await page.locator('#input').fill('Well, ');
    await choose(cy, 'Thanks');
    await page.locator('#input:focus').press('Enter');
    await until(() => bo.texts().includes('Well, thank you'), 'the text arrives');

    await choose(cy, 'Sticker');
    await holds(page, 'window.sent && drawn.at(-1) === sent.id');
    await page.getByText('goose').waitFor();
    await cy.run(async (chat) => (await chat.getClient()).recall(window.sent));
    await holds(page, 'removed.length === drawn.length');
    assert.deepEqual(await page.evaluate('removed.at(-1)'), [false, await page.evaluate('sent.id')]);
    await cy.leave();
  });

  it('are those of the app in /embed', async () => {
    await say('bo', 'di', 'Guten Tag');
    await publish('bo', 'di', 'RC:VcMsg', { content: WIDE, duration: 3 });
    const app = await App.open();
    const { page } = app;
    app.functions.getTranslation = (request) => `${request.language}: ${request.text}`;
    app.functions.getTranscript = async ({ url }) => {
      const sound = await fetch(url);
      return {
        text: `${sound.headers.get('content-type')} ${Buffer.from(await sound.bytes()).equals(Buffer.from(WIDE, 'base64'))}`,
      };
    };
    const actions = { composer: [{ id: 'place', label: 'My location' }] };
    await app.set({ token: await token('di'), with: 'bo', functions: ['getTranslation', 'getTranscript'], actions });

    await act(app.message('Guten Tag'), 'Translate');
    await page.getByRole('group', { name: 'Translation' }).getByText('en-GB: Guten Tag').waitFor();
    await act(page.locator('.message:has(.voice)'), 'Convert to text');
    await page
      .getByRole('group', { name: 'Transcript' })
      .getByText(/^audio\/\S+ true$/)
      .waitFor();

    await choose(app, 'My location');
    assert.deepEqual(await app.event('action'), { id: 'place', conversation: { with: 'bo' } });
    await app.call('insert', 'At the station');
    assert.equal(await page.locator('#input').inputValue(), 'At the station');
    assert.deepEqual(app.events('error'), []);
    await app.leave();
  });
});
