/**
 * Previews in messages, and who may ask for one. No node fetches anything here: extended/link-previews.test.js does that
 * in a network of its own.
 */

import assert from 'node:assert/strict';
import { callPlain } from '../support/server-api.js';
import { Site, group, room, vendorText } from './support/apps.js';
import { say, to } from './support/wire.js';

const ON = { link_previews: true };
const LINK = 'https://birds.invalid/geese';
const PREVIEW = { url: LINK, title: 'Wild geese', text: 'Their routes' };
const [ANN, BO] = [to('ann'), to('bo')];

/** The header of a JPEG of 16,000 by 16,000 pixels. */
const HUGE = Buffer.from('ffd8ffc00011083e803e80', 'hex').toString('base64');

const site = new Site();

const withPreview = (text, changes) => ({ content: text, 'hy:preview': { ...PREVIEW, ...changes } });
const sending = (content, more) => say(BO, '', { content, ...more });
const newest = async (bo) => (await bo.messages(ANN)).toSorted((a, b) => a.at - b.at).at(-1).content;

site.test('an app without previews fetches none, and its messages have none', {}, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  assert.equal(ann.welcome.link_previews, undefined);
  assert.equal(await ann.outcome({ t: 'link_preview', ...BO, url: 'no link' }), 'not_supported');

  await ann.ok(sending(withPreview(LINK)));
  assert.deepEqual(await newest(bo), { content: LINK });
});

site.test('a preview stays only while its link is in the text', ON, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  assert.equal(ann.welcome.link_previews, true);

  const { id } = await ann.ok(sending(withPreview(`See ${LINK}`)));
  assert.deepEqual(await newest(bo), withPreview(`See ${LINK}`));
  await ann.ok({ t: 'edit', ...BO, id, content: withPreview(`${LINK}!`) });
  assert.deepEqual(await newest(bo), withPreview(`${LINK}!`));
  await ann.ok({ t: 'edit', ...BO, id, content: withPreview('Never mind') });
  assert.deepEqual(await newest(bo), { content: 'Never mind' });

  const answer = await ann.ok(sending(withPreview('No link')));
  assert.deepEqual(answer.content, { content: 'No link' });
  const longer = `https://evil.invalid/?${LINK}`;
  assert.deepEqual((await ann.ok(sending(withPreview(longer)))).content, { content: longer });
  await ann.ok(sending(withPreview(LINK), { type: 'app:Note' }));
  assert.deepEqual(await newest(bo), { content: LINK });

  const vendor = await app.vendor('ann');
  await vendor.publish('ppMsgP', 'bo', vendorText('', { 3: JSON.stringify(withPreview('From a phone')) }));
  assert.deepEqual(await newest(bo), { content: 'From a phone' });
});

site.test('an edit of the back end keeps a preview only with its link', ON, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  const { id } = await ann.ok(sending(withPreview(LINK)));
  const edit = (text) => callPlain(app.node, 'messages/edit', { from: 'ann', to: 'bo', id, text }, { app });

  await edit(`See ${LINK}`);
  assert.deepEqual(await newest(bo), withPreview(`See ${LINK}`));
  await edit('Removed');
  assert.deepEqual(await newest(bo), { content: 'Removed' });
});

site.test('a malformed preview is refused with its reason', ON, async (app) => {
  const [ann] = await app.users('ann', 'bo');
  const cases = [
    [{ picture: 'https://birds.invalid/eye.png' }, /JPEG/],
    [{ picture: HUGE }, /512 pixels/],
    [{ title: 'a'.repeat(201) }, /title of 1 to 200/],
    [{ url: 'javascript:1' }, /https/],
    [{ host: 'bank.invalid' }, /must be an object/],
  ];
  for (const [changes, reason] of cases) {
    const { code, msg } = await ann.ask(sending(withPreview(LINK, changes)));
    assert.equal(code, 'bad_frame');
    assert.match(msg, reason);
  }
});

site.test(
  'words and masks cover the title and the text, and a masked link loses its preview',
  [
    { ...ON, masks: 'phone:refuse' },
    { ...ON, masks: 'link' },
  ],
  async (app, withoutLinks) => {
    await app.call('sensitiveword/add', { word: 'darn', replaceWord: '***' });
    await app.call('sensitiveword/add', { word: 'casino' });
    const [ann, bo] = await app.users('ann', 'bo');

    const { id } = await ann.ok(sending(withPreview(LINK, { title: 'darn geese', text: 'Call 0171 3920012' })));
    assert.deepEqual(await newest(bo), withPreview(LINK, { title: '*** geese', text: 'Call •••' }));
    await ann.ok({ t: 'edit', ...BO, id, content: withPreview(LINK, { text: 'darn' }) });
    assert.deepEqual(await newest(bo), withPreview(LINK, { text: '***' }));
    assert.equal(await ann.outcome(sending(withPreview(LINK, { title: 'casino' }))), 'sensitive_word');

    const [cy] = await withoutLinks.users('ann', 'bo');
    const { content, masked } = await cy.ok(sending(withPreview(LINK)));
    assert.deepEqual([content, masked], [{ content: '•••' }, ['link']]);
  },
);

site.test('a link that before_send removes loses its preview', { ...ON, hooks: ['before_send'] }, async (app) => {
  const [ann, bo] = await app.users('ann', 'bo');
  site.receiver.answer = () => ({ pass: 1, replaceContent: JSON.stringify(withPreview('Removed')) });

  const { id } = await ann.ok(sending(withPreview(LINK)));
  assert.deepEqual(await newest(bo), { content: 'Removed' });
  await ann.ok({ t: 'edit', ...BO, id, content: withPreview(`${LINK}!`) });
  assert.deepEqual(await newest(bo), { content: 'Removed' });
});

site.test('only a user who may write in the conversation can ask for a preview', ON, async (app) => {
  const [ann, bo, cy] = await app.users('ann', 'bo', 'cy');
  await app.createGroup('club', ['ann', 'bo']);
  await app.call('group/user/gag/add', { groupId: 'club', userId: 'bo', minute: 0 });
  const viewer = await app.scoped('di', { rooms: { show: 'read' } });
  const ask = (user, where) => user.outcome({ t: 'link_preview', ...where, url: 'no link' });

  assert.equal(await ask(ann, group('club')), 'not_found');
  assert.equal(await ask(bo, group('club')), 'not_allowed');
  assert.equal(await ask(cy, group('club')), 'not_allowed');
  assert.equal(await ask(viewer, room('show')), 'out_of_scope');
});
