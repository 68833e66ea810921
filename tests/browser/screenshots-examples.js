/**
 * Takes the screenshots of the guides to the example sites. It needs PHP, and a font for emoji.
 *
 *     node screenshots-examples.js              all
 *     node screenshots-examples.js help-desk    or: marketplace, live-room
 */

import { join } from 'node:path';
import { launch } from './support/browser.js';
import { ExampleSite } from './support/example-site.js';
import { END, mockModel } from './support/mock-model.js';
import { Person } from './support/person.js';

const inWindow = (height) => ({ viewport: { width: 1100, height } });

/** Sends a text, and waits until the node has stored it. */
async function write(person, text) {
  await person.say(text);
  await person.message(text).waitFor();
  await person.message(text).getByRole('img', { name: 'Sending' }).waitFor({ state: 'detached' });
}

/** Each scene returns the person whose page is the picture. */
const SCENES = {
  async 'marketplace'(site) {
    for (const [buyer, listing, question] of [
      ['cy', 1, 'What size is the frame?'],
      ['ann', 2, 'Does it come with a case?'],
      ['ann', 1, 'Is the bike still for sale?'],
    ]) {
      await write(await site.visit(`/listing?listing=${listing}`, buyer), question);
    }

    const bo = await site.visit('/inbox', 'bo', inWindow(680));
    await bo.page.locator('.chat-item', { hasText: 'still for sale' }).click();
    await write(bo, 'Yes. You can try it on Saturday.');
    await (await site.session('ann')).post('/chat/offer?listing=1', { amount: '220' });
    await bo.page.getByRole('button', { name: 'Accept' }).waitFor();
    return bo;
  },

  async 'help-desk'(site) {
    const visitor = await site.visit('/', undefined, inWindow(800));
    await visitor.page.locator('hongyan-chat [part=button]').click();
    await write(visitor, 'When will my order arrive?');
    await visitor.message('three working days').waitFor();
    await visitor.page.getByRole('button', { name: 'Talk to a person' }).click();

    const ann = await site.visit('/', 'ann');
    await ann.page.locator('.chat-item').click();
    await ann.page.locator('#options').click();
    await ann.page.getByRole('menuitem', { name: 'Take this ticket' }).click();
    await ann.message('has taken').waitFor();
    await write(ann, 'Hello! What is your order number?');
    await visitor.message('order number').waitFor();
    return visitor;
  },

  async 'live-room'(site) {
    const visitor = await site.visit('/', undefined, inWindow(680));
    const [ann, bo, cy] = await Promise.all(['ann', 'bo', 'cy'].map((account) => site.visit('/', account)));
    for (const [person, text] of [
      [ann, 'Welcome! Ask your questions here.'],
      [bo, 'Which flour do you use?'],
      [ann, 'Plain wheat flour, and cold water.'],
      [cy, 'Mine always open in the pot 😅'],
      [ann, 'We will get to the folding in a minute.'],
    ]) {
      await write(person, text);
      await visitor.message(text).waitFor();
    }

    // Updates the number of people in the header.
    await visitor.page.reload();
    await visitor.message('folding').waitFor();
    return visitor;
  },
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(SCENES);
const model = await mockModel(async function* () {
  yield 'Orders arrive within three working days.';
  yield END;
});
Person.browser = await launch();
try {
  for (const name of names) {
    const site = await ExampleSite.start(name, { MODEL_URL: model.url });
    try {
      const { page } = await SCENES[name](site);
      await page.mouse.move(0, 0);
      // Presence and receipts arrive after the messages.
      await page.waitForTimeout(2_000);
      await page.screenshot({ path: join(import.meta.dirname, `../../docs/${name}.png`) });
    } finally {
      await site.drain();
    }
  }
} finally {
  model.stop();
  await Person.browser.close();
}
