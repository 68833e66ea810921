/** The chat page with whatever other users send. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { anyJson, CLASSES } from '../../support/any-json.js';
import { seeded } from '../../support/random.js';
import { client, text } from '../../support/sdk-client.js';
import { inspect, publish, useChatPage } from '../support/chat-page.js';
import { it } from '../support/it.js';
import { DESK, Person, PHONE } from '../support/person.js';

useChatPage(['bytes', 'sends', 'frames'].flatMap((name) => ['--set', `limits.${name}_per_second=0`]));

/** Runs `act` with a client of this user. */
async function as(user, name, act) {
  const one = client({ url: Person.server.origin });
  try {
    await one.connect(await Person.server.token(user, name));
    return await act(one);
  } finally {
    await one.disconnect();
  }
}

const fits = (content) => Buffer.byteLength(JSON.stringify(content)) < 120_000;

describe('the chat page', () => {
  it('shows a malformed message as unsupported, and draws any JSON in its list, thread, search and gallery', async () => {
    const seed = Number(process.env.SEED ?? 1);
    const any = anyJson(seeded(seed));
    const generated = [...CLASSES, ...CLASSES, ...CLASSES].map((type) => ({
      kind: 1,
      target: 'bo',
      type,
      content: any.content(),
      stored: true,
    }));
    await as('cy', 'Cy Young', (cy) => cy.send(text('an ordinary message')));
    await as('eve', 'Eve', async (eve) => {
      await eve.send({ kind: 1, target: 'bo', type: 'RC:FileMsg', content: { name: 'first.txt' } });
      await eve.send({
        kind: 1,
        target: 'bo',
        type: 'RC:ImgMsg',
        content: { imageUri: 'http://127.0.0.1:1/first.png' },
      });
      await Promise.all(generated.filter(({ content }) => fits(content)).map((message) => eve.send(message)));
      await eve.send(
        text('', 'bo', { content: { content: 'hello', mentionedInfo: { type: 2, userIdList: ['x'.repeat(65)] } } }),
      );
      await eve.send(
        text('', 'bo', { content: { content: 'an ordinary word', mentionedInfo: { type: { toString: 0 } } } }),
      );
    });
    const bo = await Person.login('Bo');
    await bo.item('Eve').getByText('[Unsupported message]').waitFor();
    await bo.item('Cy Young').getByText('an ordinary message').waitFor();
    await bo.open('Eve');
    await bo.message('hello').waitFor();
    assert.equal((await bo.texts()).at(-1), '[Unsupported message]');

    await bo.page.locator('#options').click();
    await bo.page.getByRole('menuitem', { name: 'Photos and files' }).click();
    await bo.page.locator('.gallery li').first().waitFor();
    await bo.page.getByRole('button', { name: 'Files', exact: true }).click();
    await bo.page.getByRole('dialog').getByText('first.txt').waitFor();
    await bo.page.keyboard.press('Escape');
    await bo.page.getByRole('searchbox').fill('ordinary');
    await bo.page.locator('.hit', { hasText: 'an ordinary message' }).waitFor();

    await bo.page.reload(); // with the snapshot
    await publish('cy', 'bo', 'RC:TxtMsg', { content: 'a later message' });
    await bo.item('Cy Young').getByText('a later message').waitFor();
    await bo.shot('any-content-desk');
    await bo.leave();
  });

  it("names the member who has sent a notice in another user's name", async () => {
    await Person.server.token('boss', 'The Boss');
    for (const userId of ['mal', 'di'])
      await Person.server.api('group/join', { userId, groupId: 'team', groupName: 'Team' });
    const content = { operation: 'Bulletin', operatorUserId: 'boss', data: { bulletin: 'Pay today' } };
    await as('mal', 'Mal', (mal) => mal.send({ kind: 3, target: 'team', type: 'RC:GrpNtf', content }));
    const di = await Person.login('Di', PHONE);
    await di.open('Team');
    await di.page
      .locator('.line', { hasText: /^Mal sent a notice: .* changed the announcement: Pay today$/ })
      .waitFor();
    await inspect(di, 'notice-phone');
    await di.leave();
  });

  it('scrolls only the messages to the original of a quote, also with the keyboard', async () => {
    await as('fay', 'Fay', async (fay) => {
      const sent = await Promise.all(Array.from({ length: 28 }, (_, n) => fay.send(text(`number ${n}`, 'gus'))));
      const content = {
        content: 'answer',
        referMsgUid: sent.at(-1).id,
        referMsgUserId: 'fay',
        objName: 'RC:TxtMsg',
        referMsg: sent.at(-1).content,
      };
      await fay.send({ kind: 1, target: 'gus', type: 'RC:ReferenceMsg', content });
    });
    const gus = await Person.login('Gus');
    await gus.open('Fay');
    for (const { viewport } of [DESK, PHONE]) {
      await gus.page.setViewportSize(viewport);
      await gus.page.locator('button.quote').click();
      await gus.page.locator('.message:focus', { hasText: 'number 27' }).waitFor();
      assert.equal((await gus.page.locator('.thread-head').boundingBox()).y, 0);
      for (const key of ['ArrowUp', 'End']) await gus.page.keyboard.press(key);
      await gus.shot(`quote-${viewport.width}`);
      await gus.fits();
    }
    await gus.leave();
  });
});
