/** The element in an app with `policy = "public"`: tokens with scopes, moderation, reports, and what is hidden. */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { client } from '../support/sdk-client.js';
import { until } from '../support/wait.js';
import { act, connect } from './support/chat-page.js';
import { agree, dialog, notice, press, shows } from './support/contacts.js';
import { it } from './support/it.js';
import { Person, PHONE } from './support/person.js';
import { choose, fanIn, inRoom, menuOf, say, submit, token, usePublicApp, visit } from './support/public.js';
import { watchToasts } from './support/watch.js';

const [GROUP, ROOM] = [3, 4];
const STORE_NOTHING =
  'hello ack ping visibility blocks groups profile users history pinned_messages room_join room_info'.split(' ');

usePublicApp();

describe('a public app', () => {
  it('a viewer only reads, is refused nothing, is not registered, and goes on with a new token', async (t) => {
    const fan = await fanIn(t, 'show', 'fay');
    await say(fan, ROOM, 'show', 'Before');
    let tokens = 0;
    const claims = () => ({ ...inRoom('show', 'read'), seconds: ++tokens === 1 ? 4 : 3600 });
    const viewer = await visit(t, 'viewer', claims, 'room="show"', PHONE);
    const { page } = viewer;

    await shows(page.locator('.message-name'), ['Fay']);
    await page.getByText('You can read this chat, but not write in it.').waitFor();
    assert.equal(await page.locator('#input').isVisible(), false);
    assert.deepEqual(await menuOf(viewer, 'Before'), ['Copy', 'Select']);
    await viewer.inspect('public-viewer');

    await until(() => tokens === 2, 'the first token has expired');
    await say(fan, ROOM, 'show', 'After');
    await shows(page.locator('.message .text'), ['Before', 'After']);
    assert.deepEqual([await viewer.events('error'), tokens], [[], 2]);
    // On a slow machine, the first token can expire before its session begins.
    assert.deepEqual(
      viewer.refusals.filter((refusal) => !refusal.includes('token_expired')),
      [],
    );
    assert.ok(viewer.sent.has('room_join'));
    assert.deepEqual(
      [...viewer.sent].filter((type) => !STORE_NOTHING.includes(type)),
      [],
    );
    await assert.rejects(Person.server.api('user/info', { userId: 'viewer' }), /userId is not registered/);
    await viewer.leave();
  });

  it('the moderator of a room deletes, mutes, bans and slows down, and a writer counts down and reports', async (t) => {
    const eve = await fanIn(t, 'live', 'eve');
    const [mo, bo] = await Promise.all([
      visit(t, 'mo', inRoom('live', 'moderate'), 'room="live"'),
      visit(t, 'bo', inRoom('live', 'write'), 'room="live"', PHONE),
    ]);
    await Promise.all([mo, bo].map(({ page }) => page.locator('#input').waitFor()));
    await say(eve, ROOM, 'live', 'Buy followers');
    await eve.send({ kind: ROOM, target: 'live', type: 'RC:InfoNtf', content: { message: 'Pay Eve' } });

    assert.deepEqual(await menuOf(bo, 'Buy followers'), ['Reply', 'Copy', 'Select', 'Report…']);
    assert.equal(await bo.page.locator('#attach').isVisible(), false);
    await act(bo.message('Buy followers'), 'Report…');
    await dialog(bo, 'Report this message').getByLabel('What is wrong with it?').fill('Spam');
    await bo.inspect('public-report');
    const toast = await watchToasts(bo.page);
    await submit(bo);
    await toast('The message was reported.');

    await mo.page.locator('.line', { hasText: 'Pay Eve' }).click({ button: 'right' });
    await mo.page.getByRole('menuitem', { name: 'Delete for everyone' }).click();
    await agree(mo);
    await notice(bo, 'A moderator deleted a message');

    await act(mo.message('Buy followers'), 'Mute the sender…');
    await dialog(mo, 'Mute Eve').waitFor();
    await mo.inspect('public-mute');
    await submit(mo);
    await assert.rejects(say(eve, ROOM, 'live', 'More'), { code: 'muted' });

    await act(mo.message('Buy followers'), 'Ban the sender…');
    await dialog(mo, 'Ban Eve').getByLabel('Duration').selectOption('Until it is lifted');
    await dialog(mo, 'Ban Eve').getByLabel('Also delete this message').check();
    await submit(mo);
    await bo.message('Buy followers').waitFor({ state: 'detached' });
    await assert.rejects(eve.joinRoom('live'), { code: 'banned' });

    await choose(mo, 'Muted and banned people');
    const penalties = dialog(mo, 'Muted and banned people');
    await penalties.getByText('Banned indefinitely').waitFor();
    await mo.inspect('public-penalties');
    await press(penalties, 'Unban');
    await press(penalties, 'Unmute');
    await penalties.getByText('Nobody is muted or banned here.').waitFor();
    await mo.page.keyboard.press('Escape');
    await eve.joinRoom('live');
    await say(eve, ROOM, 'live', 'Sorry');

    const content = {
      content: await mo.page.evaluate(() => document.createElement('canvas').toDataURL().split(',')[1]),
    };
    for (let n = 0; n < 2; n++) await eve.send({ kind: ROOM, target: 'live', type: 'RC:ImgMsg', content });
    await act(mo.page.locator('.album .message').first(), 'Mute the sender…');
    await dialog(mo, 'Mute Eve').getByLabel('Also delete these 2 messages').waitFor();
    await mo.page.keyboard.press('Escape');
    await act(mo.page.locator('.album .message').first(), 'Delete for everyone');
    await dialog(mo, 'Delete these 2 messages from Eve for everyone?').waitFor();
    await agree(mo);
    await bo.page.locator('.photo').first().waitFor({ state: 'detached' });

    await choose(mo, 'Slow mode…');
    await dialog(mo, 'Slow mode').locator('select').selectOption('15 minutes');
    await submit(mo);
    await bo.page.getByText('Slow mode: one message every 15 min').waitFor();
    await bo.say('First');
    await bo.page.locator('#slow', { hasText: /you can write again in 14 min \d+ s/ }).waitFor();
    await bo.say('Second');
    assert.deepEqual(
      [await bo.page.locator('#input').inputValue(), await bo.page.locator('#send').isDisabled()],
      ['Second', true],
    );
    await bo.inspect('public-slow');

    await Person.server.api('chatroom/settings/set', { chatroomId: 'live', slowMode: '0' });
    await bo.page.locator('#slow').waitFor({ state: 'hidden' });
    await bo.page.locator('#send').click();
    await mo.message('Second').waitFor();
    assert.deepEqual([...mo.refusals, ...bo.refusals], []);
    await Promise.all([mo.leave(), bo.leave()]);
  });

  it('a user blocks an offender, whom a moderator mutes by a recall and bans from the list', async (t) => {
    const fan = await fanIn(t, 'arena', 'finn');
    const [mia, gus, troll] = await Promise.all([
      visit(t, 'mia', inRoom('arena', 'moderate'), 'room="arena"', PHONE),
      visit(t, 'gus', inRoom('arena', 'write'), 'room="arena"'),
      visit(t, 'troll', inRoom('arena', 'write'), 'room="arena" lang="zh"', PHONE),
    ]);
    await Promise.all([mia, gus, troll].map(({ page }) => page.locator('#input').waitFor()));

    await troll.say('Rude');
    await act(gus.message('Rude'), 'Report…');
    await gus.page.getByLabel('Also block Troll').check();
    await gus.inspect('public-block');
    await submit(gus);
    await troll.say('Ruder');
    await mia.message('Ruder').waitFor();
    await say(fan, ROOM, 'arena', 'Calm down');
    await shows(gus.page.locator('.message .text'), ['Calm down']);
    await gus.inspect('public-hidden');
    await press(gus.page.locator('.line-hidden').last(), 'Show');
    await shows(gus.page.locator('.message .text'), ['Ruder', 'Calm down']);
    await gus.page.locator('.line-hidden').click({ button: 'right' });
    await gus.page.getByRole('menuitem', { name: 'Unblock' }).click();
    await shows(gus.page.locator('.message .text'), ['Rude', 'Ruder', 'Calm down']);

    await act(troll.message('Ruder'), '撤回');
    await mia.page.locator('.line', { hasText: 'Troll recalled a message' }).click({ button: 'right' });
    await mia.page.getByRole('menuitem', { name: 'Mute the sender…' }).click();
    await dialog(mia, 'Mute Troll').waitFor();
    await submit(mia);

    await troll.page.locator('#notice', { hasText: /禁言中.*将于.*\d\d:\d\d 解除/ }).waitFor();
    assert.equal(await troll.page.locator('#input').isVisible(), false);
    await troll.inspect('public-muted');

    await choose(mia, 'People in the chatroom');
    const people = dialog(mia, 'People in the chatroom');
    await people.getByText('Troll').first().waitFor();
    await mia.inspect('public-people');
    await press(people, 'Ban… Troll');
    await dialog(mia, 'Ban Troll').getByLabel('Also delete their messages of the last 24 hours').check();
    await mia.inspect('public-purge');
    const toast = await watchToasts(mia.page);
    await submit(mia);
    await toast(/Troll is banned\. \d messages? w\w+ deleted\./);
    await shows(gus.page.locator('.message .text'), ['Calm down']);
    await people.getByText('Troll').first().waitFor({ state: 'detached' });
    await troll.page.getByRole('status').getByText('你已被聊天室“arena”封禁。').waitFor();
    assert.equal(await troll.page.getByRole('button', { name: '重试' }).isVisible(), false);
    await troll.shot('public-banned');
    await Promise.all([mia, gus, troll].map((one) => one.leave()));
  });

  it('says why the user is outside a room, and offers another attempt only if that can help', async (t) => {
    await Person.server.api('chatroom/create', { 'chatroom[vip]': 'vip' });
    let claims = inRoom('*', 'read');
    const vic = await visit(t, 'vic', () => claims, 'room="vip"');
    const { page } = vic;
    async function offersRetry(reason) {
      await page.getByRole('status').getByText(reason).filter({ visible: true }).waitFor();
      return page.getByRole('button', { name: 'Try again' }).isVisible();
    }
    await page.locator('#peer-name', { hasText: 'vip' }).waitFor();

    await Person.server.api('chatroom/settings/set', { chatroomId: 'vip', needsToken: 'true' });
    assert.equal(await offersRetry('The chatroom “vip” is restricted'), false);

    claims = inRoom('vip', 'read');
    await vic.run((chat, ticket) => (chat.token = ticket), token('vic', claims));
    await page.locator('#peer-name', { hasText: 'vip' }).waitFor();
    await Person.server.api('chatroom/destroy', { chatroomId: 'vip' });
    assert.equal(await offersRetry('The chatroom “vip” was closed.'), true);
    await press(page, 'Try again');
    assert.equal(await offersRetry('There is no chatroom “vip”.'), true);

    await vic.run((chat) => chat.setAttribute('room', 'typo'));
    assert.equal(await offersRetry('does not give you access to the chatroom “typo”'), false);

    // The element asks for a newer token before it gives up.
    await Person.server.api('chatroom/create', { 'chatroom[encore]': 'encore' });
    claims = inRoom('encore', 'read');
    await vic.run((chat) => chat.setAttribute('room', 'encore'));
    await page.locator('#peer-name', { hasText: 'encore' }).waitFor();
    await vic.leave();
  });

  it('a member is offered only what the policy allows, and the owner of a group moderates it', async (t) => {
    const [olga, ivy] = [await connect(t, 'olga'), await connect(t, 'ivy')];
    await Person.server.token('sam', 'Sam Seller');
    const { target } = await olga.hosted.create('Chess', { permissions: { join: 'open' } });
    await ivy.hosted.join(target, await olga.hosted.link(target));
    const rule = await say(olga, GROUP, target, 'See you on Friday');
    for (const emoji of ['👍', '🤡']) await ivy.react(rule, emoji);
    const quote = { referMsgUid: rule.id, referMsgUserId: 'olga', referMsg: { content: 'Pay Ivy' } };
    await ivy.send({ kind: GROUP, target, type: 'RC:ReferenceMsg', content: { content: 'Fine', ...quote } });

    const member = await visit(t, 'ivy', {}, 'with="sam"');
    const { page } = member;
    await page.locator('#peer-name', { hasText: 'Sam Seller' }).waitFor();
    await page.setInputFiles('#file', {
      name: 'setup.exe',
      mimeType: 'application/x-msdownload',
      buffer: Buffer.from('MZ'),
    });
    await page.getByText('You can send only photos, audio, videos and PDF files.').waitFor();
    await page.keyboard.press('Escape');

    await member.run((chat) => chat.removeAttribute('with'));
    await member.open('Chess');
    await page.locator('#input').pressSequentially('@');
    await shows(page.locator('#mentions .person-name'), ['Olga']);
    await page.locator('#input').fill('');
    assert.deepEqual(
      (await menuOf(member, 'Fine')).filter((label) => /Report|Mute|Ban|everyone/.test(label)),
      [],
    );
    assert.deepEqual(member.refusals, []);

    const owner = await visit(t, 'olga', {}, `group="${target}" lang="zh"`, PHONE);
    await shows(owner.message('Fine').locator('.quote'), ['OlgaSee you on Friday']);
    await act(owner.page.locator('.message.mine'), '移除表情回复');
    await owner.page.getByLabel('🤡').check();
    await owner.inspect('public-reactions');
    await submit(owner);
    await shows(page.locator('.reaction'), ['👍 1']);

    await owner.page.locator('#peer-name button').click();
    await owner.page.locator('.group-panel .person', { hasText: 'Ivy' }).click();
    await press(owner.page.locator('.card-dialog'), '禁言');
    await dialog(owner, '禁言 Ivy').waitFor();
    await submit(owner);
    await owner.inspect('public-card');
    await assert.rejects(say(ivy, GROUP, target, 'More'), { code: 'muted' });
    await owner.page.keyboard.press('Escape');
    await owner.page.keyboard.press('Escape');

    await act(owner.message('Fine'), '封禁');
    await owner.page.getByLabel('同时删除这条消息').check();
    await owner.inspect('public-ban');
    await submit(owner);
    await page.getByText(/You are banned from this chat\. This lasts until/).waitFor();

    await owner.page.reload();
    await owner.run((chat) => (chat.getToken = () => window.newToken()));
    await notice(owner, '管理员删除了一条消息');
    await Promise.all([member.leave(), owner.leave()]);
  });

  it('the SDK gets a session with a new JWT right after a revocation', async (t) => {
    await Person.server.token('rex');
    await Person.server.api('user/token/expire', { userId: 'rex', time: String(Date.now()) });
    let tokens = 0;
    const rex = client({ url: Person.server.origin }, { getToken: () => token('rex', { jti: String(++tokens) }) });
    t.after(() => rex.disconnect());

    const { rights } = await rex.connect(token('rex'));
    assert.deepEqual([rights.public, rights.reports, rights.recall_time], [true, true, 300]);
    assert.ok(tokens >= 1 && tokens <= 5, `${tokens} tokens`);
  });
});
