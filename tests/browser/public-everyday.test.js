/**
 * Users who mean well, in a public app: limits that delay, restrictions that end, and chats that the site opens and
 * removes.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { act, connect, publish } from './support/chat-page.js';
import { dialog, shows } from './support/contacts.js';
import { it } from './support/it.js';
import { Middlebox } from './support/middlebox.js';
import { Person, PHONE } from './support/person.js';
import { drawn } from './support/picture.js';
import { choose, entries, fanIn, inRoom, say, submit, supplyTokens, usePublicApp, visit } from './support/public.js';
import { watchToasts } from './support/watch.js';

const [PRIVATE, GROUP, ROOM] = [1, 3, 4];

usePublicApp();

const api = (action, fields) => Person.server.api(action, fields);
/** Whether the browser would ask before it leaves the page. */
const warns = ({ page }) => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
const optionsOf = (visitor) => entries(visitor, () => visitor.page.locator('#options').click());

describe('everyday use of a public app', () => {
  it("the user's messages wait for the rate limit, and those of a program only if it asks", async (t) => {
    const sue = await connect(t, 'sue');
    const ann = await visit(t, 'ann', {}, 'with="sue"', PHONE);
    await ann.page.locator('#input').waitFor();

    // All happens in one call, so that the limit has no time to recover.
    const outcome = await ann.run(async (chat) => {
      const client = await chat.getClient();
      const saying = (words) => ({ type: 'RC:TxtMsg', content: { content: words } });
      const filler = { ...saying('Filler'), waitOnLimits: false };
      const lastCode = async (n, send) =>
        (await Promise.allSettled(Array.from({ length: n }, send))).at(-1).reason?.code;
      const ofElement = await lastCode(40, () => chat.send(filler));
      const ofClient = await lastCode(5, () => client.send({ ...filler, kind: 1, target: 'sue' }));

      const input = chat.shadowRoot.querySelector('#input');
      for (const words of ['One', 'Two']) Object.assign(input, { value: words }).form.requestSubmit();
      const notes = new Set();
      const note = () => {
        chat.shadowRoot.querySelectorAll('.delayed').forEach((one) => notes.add(one.textContent));
        if (notes.size && !dispatchEvent(new Event('beforeunload', { cancelable: true }))) notes.add('warns');
      };
      new MutationObserver(note).observe(chat.shadowRoot, { childList: true, subtree: true });
      await chat.send(saying('Three'));
      return [ofElement, ofClient, ...notes];
    });
    assert.deepEqual(outcome, ['rate_limited', 'rate_limited', 'Waiting. It will be sent shortly.', 'warns']);

    const { messages } = await sue.history(PRIVATE, 'ann', { limit: 3 });
    assert.deepEqual(
      messages.map((m) => m.content.content),
      ['One', 'Two', 'Three'],
    );
    await ann.page.locator('.delayed').first().waitFor({ state: 'detached' });
    await ann.leave();
  });

  it('what waits for a connection says so and warns, and a recall survives a reload', async (t) => {
    const joe = await connect(t, 'joe');
    const line = await Middlebox.start(Number(new URL(Person.server.origin).port));
    t.after(() => line.stop());
    const gus = await visit(t, 'gus', {}, `with="joe" url="${line.origin}"`, PHONE);
    for (const words of ['Oops', 'Fine']) {
      await gus.say(words);
      await gus.message(words).locator('.progress:not(.progress-sending)').waitFor();
    }
    assert.equal(await warns(gus), false);

    line.isDown = true;
    line.cut();
    await act(gus.message('Oops'), 'Recall');
    await act(gus.message('Fine'), '👍');
    await shows(gus.page.locator('.delayed'), [
      'Waiting to be recalled. Others can still see it.',
      'Your reaction is waiting to be sent.',
    ]);
    assert.equal(await warns(gus), true);
    await gus.inspect('everyday-waiting');

    await gus.page.reload();
    line.isDown = false;
    await supplyTokens(gus);
    await gus.page.getByText('You recalled a message').waitFor();
    assert.equal((await joe.history(PRIVATE, 'gus')).messages[0].recalled, true);
    await gus.context.close();
  });

  it('a mute replaces the field until its end and keeps the draft, and tall messages are folded', async (t) => {
    const fan = await fanIn(t, 'stage', 'fred');
    const eve = await visit(t, 'eve', inRoom('stage', 'write'), 'room="stage" layout="compact"', PHONE);
    const mod = await visit(t, 'mod', inRoom('stage', 'moderate'), 'room="stage"');
    const { page } = eve;
    await page.locator('#input').fill('Draft');
    await mod.page.locator('#input').waitFor();
    const mute = (seconds) =>
      mod.run(
        async (chat, n) => (await chat.getClient()).moderation.mute({ kind: 4, target: 'stage' }, 'eve', n),
        seconds,
      );
    await mute(600);
    await page.getByText(/You are muted in this chat\. This lasts until .*\d\d:\d\d\./).waitFor();
    assert.equal(await page.locator('#input').isVisible(), false);

    const tall = [
      ['RC:TxtMsg', { content: 'buy now\n'.repeat(60) }],
      ['RC:TxtMsg', { content: '# buy\n'.repeat(20), format: 'markdown' }],
      ['RC:FileMsg', { name: 'offer.pdf', caption: 'buy\n'.repeat(60) }],
    ];
    for (const [type, content] of tall) await fan.send({ kind: ROOM, target: 'stage', type, content });
    await say(fan, ROOM, 'stage', `Short a${'\u0301'.repeat(200)}`);
    for (const one of [eve, mod]) {
      await shows(one.page.locator('.unfold'), Array(3).fill('Show more'));
      const heights = await one.page.locator('.message').evaluateAll((rows) => rows.map((li) => li.offsetHeight));
      assert.ok(Math.max(...heights) < 240, String(heights));
    }
    await eve.inspect('everyday-folded-compact');
    await mod.shot('everyday-folded');
    await page.locator('.unfold').first().click();
    assert.ok((await eve.message('buy now').boundingBox()).height > 1000);

    await mute(1);
    await page.locator('#input').waitFor();
    assert.equal(await page.locator('#input').inputValue(), 'Draft');
    await Promise.all([eve.leave(), mod.leave()]);
  });

  it('a ban from a chatroom names its end, and the element enters again when it is lifted', async (t) => {
    await api('chatroom/create', { 'chatroom[club]': 'club' });
    const ivy = await visit(t, 'ivy', {}, 'room="club"', PHONE);
    await ivy.page.locator('#input').fill('Draft');

    await api('chatroom/user/block/add', { userId: 'ivy', chatroomId: 'club', minute: '10' });
    await ivy.page.locator('#input').waitFor({ state: 'hidden' });
    await ivy.event('error', { code: 'room_failed' });
    const notice = ivy.page.getByText(/You are banned from .* This lasts until .*\d\d:\d\d/);
    await notice.and(ivy.page.locator(':not(.toast)')).waitFor();
    await ivy.shot('everyday-banned');

    await api('chatroom/user/block/rollback', { userId: 'ivy', chatroomId: 'club' });
    await ivy.page.locator('#input').waitFor();
    assert.equal(await ivy.page.locator('#input').inputValue(), 'Draft');
    await ivy.context.close();
  });

  it('a new match is answered with a newer token, and can be marked as unread and reported', async (t) => {
    const max = await connect(t, 'max');
    const matches = [];
    let tokens = 0;
    const claims = () => ({ scope: { private: ['cy', ...matches] }, jti: String(++tokens) });
    const liz = await visit(t, 'liz', claims, '');
    const { page } = liz;

    matches.push('max');
    await say(max, PRIVATE, 'liz', 'Hello');
    await liz.open('Max');
    await liz.say('Hi');
    await liz.message('Hi').locator('.progress:not(.progress-sending, .progress-failed)').waitFor();
    assert.equal(tokens, 2);

    await choose(liz, 'Mark as unread');
    await liz.item('Max').locator('.marked').waitFor();
    await page.locator('#nothing').waitFor();
    await liz.inspect('everyday-marked');
    await liz.open('Max');
    await liz.item('Max').locator('.marked').waitFor({ state: 'detached' });

    await choose(liz, 'Report…');
    await dialog(liz, 'Report Max').getByLabel('What is the problem?').fill('A fake profile');
    await liz.inspect('everyday-report');
    const toast = await watchToasts(page);
    await submit(liz);
    await toast('Max was reported.');

    await max.block('liz');
    await liz.say('Still there?');
    await page.getByText('Not delivered. This person cannot receive your message.').waitFor();
    await liz.leave();
  });

  it('a group of two looks like a private chat, and follows the back end until it is removed', async (t) => {
    const ben = await connect(t, 'ben');
    const amy = await visit(t, 'amy', { scope: { groups: true } }, '');
    const { page } = amy;
    await api('group/prepare', new URLSearchParams('groupId=match&userId=amy&userId=ben'));
    await say(ben, GROUP, 'match', 'Hello');
    await amy.open('Ben');
    await shows(page.locator('#peer-status'), ['online']);
    assert.equal(await page.locator('#about, .message-name').filter({ visible: true }).count(), 0);
    assert.ok(!(await optionsOf(amy)).includes('Group info'));
    await page.locator('#input').fill('Draft');
    await amy.inspect('everyday-pair');

    await api('group/ban/add', { groupId: 'match' });
    await page.getByText('This chat is read-only.').waitFor();
    await amy.run((chat) => chat.send('Too late').catch(() => {}));
    await amy.message('Too late').getByText('Not sent. Writing in this chat was not possible at the time.').waitFor();
    await act(amy.message('Too late'), 'Delete');

    await api('group/dismiss', { groupId: 'match', userId: 'ben', removeConversation: 'true' });
    await page.getByText('This chat has ended.').waitFor();
    await shows(page.locator('.chat-item, .message, .dot, #log-head p'), []);
    await shows(page.locator('#peer-name, #peer-status'), ['Ben', '']);
    await amy.inspect('everyday-ended');
    assert.ok((await optionsOf(amy)).includes('Report…'));

    await page.reload();
    await supplyTokens(amy);
    await amy.run((chat) => chat.open({ group: 'match' }));
    await page.getByText('This chat is not available.').waitFor();
    await shows(page.locator('.chat-item, #log-head p'), []);
    await shows(page.locator('#peer-name, #peer-status'), ['Chat', '']);
    await amy.inspect('everyday-unavailable');
    await amy.leave();
  });

  it('a forwarded photo and a quote say that the file is gone', async (t) => {
    const pat = await connect(t, 'pat');
    const kim = await visit(t, 'kim', {}, 'with="pat"');
    const picture = await drawn(kim.page);
    const file = await pat.upload(new Blob([picture], { type: 'image/png' }), { name: 'hills.png' });
    await pat.deleteFile(file.url);

    const thumbnail = await kim.page.evaluate(() => document.createElement('canvas').toDataURL().split(',')[1]);
    const photo = { content: thumbnail, imageUri: file.url };
    await publish('pat', 'kim', 'RC:ImgMsg', { ...photo, forwardedFrom: 'sue' });
    const quote = { referMsgUid: 'old', referMsgUserId: 'sue', objName: 'RC:ImgMsg', referMsg: photo };
    await publish('pat', 'kim', 'RC:ReferenceMsg', { content: 'Nice', ...quote });
    await shows(
      kim.page.locator('.broken, .message .quote > span'),
      Array(2).fill('This file is no longer available.'),
    );
    assert.equal(await kim.page.locator('.message img').count(), 0);
    await kim.inspect('everyday-gone');
    await kim.leave();
  });
});
