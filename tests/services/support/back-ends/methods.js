/** Each typed method of a package, with a real node. */

import assert from 'node:assert/strict';
import { until } from '../../../support/wait.js';
import { to } from '../wire.js';

/** The package as the back end of an app. */
function backendOf(app, driver) {
  const credentials = { url: app.node.url, key: app.key, secret: app.secret };
  const request = (method, input) => ({ job: 'method', app: credentials, method, ...input });

  return {
    run: (method, input) => driver.value(request(method, input)),

    /** Returns the `code` and the `kind` of the error. */
    async refusal(method, input) {
      const { code, kind } = await driver.ask(request(method, input));
      return [code, kind];
    },

    async event(hook) {
      const isWanted = (received) => received.hook === hook && received.headers['rc-app-key'] === app.key;
      const { body, headers } = await until(() => app.site.receiver.accepted.find(isWanted), `the webhook ${hook}`);
      return (await driver.value({ job: 'webhook', app: credentials, body, headers }))[0];
    },
  };
}

async function checkUsers({ run }) {
  const picture = 'https://example.com/a.png';
  await run('users.put', { id: 0, fields: { name: '安', picture } });
  const user = { id: '0', name: '安', picture: null, banned: false, bannedUntil: null };
  assert.deepEqual(await run('users.put', { id: 0, fields: { picture: null } }), user);

  const until = (Math.floor(Date.now() / 1000) + 3600) * 1000;
  assert.deepEqual(await run('users.ban', { id: 0, fields: { until } }), { ...user, banned: true, bannedUntil: until });
  assert.deepEqual(await run('users.unban', { id: 0 }), user);

  await run('users.put', { id: 'eve', fields: { name: 'Eve' } });
  await run('users.signOut', { id: 'eve' });
  await run('users.erase', { id: 'eve' });
  await run('users.put', { id: 1 });
  await run('users.put', { id: 'mum' });
}

async function checkConversations({ run, refusal }) {
  const members = { 0: 'write', 1: 'moderate' };
  const created = await run('conversations.put', { id: 7, fields: { title: '分数', text: 'Tuesdays', members } });
  assert.deepEqual([created.id, created.left], ['7', []]);

  await run('conversations.update', { id: 7, fields: { text: null, members: { mum: 'read' } } });
  const changed = await run('conversations.get', { id: 7, fields: { after: null } });
  assert.deepEqual([changed.title, changed.text, changed.members], ['分数', null, { ...members, mum: 'read' }]);

  const { conversations } = await run('conversations.list', { fields: { user: 'mum', after: null } });
  assert.deepEqual(
    conversations.map(({ id, role }) => [id, role]),
    [['7', 'read']],
  );

  const removal = { members: { mum: null }, unmute: [0, 'mum'] };
  assert.deepEqual((await run('conversations.update', { id: 7, fields: removal })).muted, []);
  const again = await run('conversations.put', { id: 7, fields: { members: { mum: 'read' } } });
  assert.deepEqual(again.left, ['mum']);

  assert.deepEqual(await refusal('conversations.update', { id: 8, fields: { members: {} } }), [404, 'not_found']);
  assert.deepEqual(await refusal('conversations.put', { id: 7, fields: { members: { 0: 'own' } } }), [400, 'invalid']);
}

async function checkMessages({ run, event }) {
  const place = { conversation: 7 };
  const offer = { fields: { ...place, from: 1, text: 'Four? 🙂', key: 'offer-7' } };
  const { id } = await run('messages.send', offer);
  assert.equal((await run('messages.send', offer)).id, id);
  assert.equal((await run('users.unread', { id: 0, fields: { after: null } })).total, 1);

  const { user, conversation, message } = await event('unread');
  assert.deepEqual([user, conversation, message.id, message.from, message.text], ['0', '7', id, '1', 'Four? 🙂']);

  await run('messages.edit', { fields: { ...place, id, text: 'Five?' } });
  const edit = await event('changes');
  assert.deepEqual([edit.event, edit.message.conversation, edit.message.text], ['message.edited', '7', 'Five?']);

  const name = "雁 a+b&c~'.bin";
  const file = await run('files.upload', { file: '00ff0d0a', fields: { from: 0, name } });
  const sheet = await run('messages.send', { fields: { ...place, from: 0, file: file.id, text: null, key: null } });
  assert.deepEqual([sheet.file.name, sheet.file.size], [name, 4]);

  await run('messages.delete', { fields: { ...place, id: sheet.id } });
  const { messages } = await run('messages.list', { fields: { ...place, after: null } });
  assert.deepEqual(
    messages.filter(({ deleted }) => !deleted).map(({ text }) => text),
    ['Five?'],
  );

  const poll = { question: 'When?', options: ['Four', 'Five'] };
  const started = await run('messages.send', { fields: { ...place, from: 0, poll } });
  const { options, ended } = await run('polls.get', { fields: { ...place, id: started.id } });
  assert.deepEqual([options[1], ended], [{ text: 'Five', count: 0, voters: [] }, false]);

  const own = await run('messages.send', { fields: { to: 0, from: 1, type: 'shop:ping', content: {} } });
  assert.deepEqual([own.to, own.type], ['0', 'shop:ping']);
}

async function checkCards(app, { run, event }) {
  const card = { buttons: [{ id: 'yes', label: '好' }], data: 7 };
  const { id } = await run('messages.send', { fields: { to: 'mum', from: 1, text: 'Six?', card } });
  const mum = await app.connect('mum');
  await mum.say(to('1'), '', { content: { 'hy:answer': { card: id, button: 'yes' } } });

  const answered = await event('cards');
  assert.deepEqual(
    [answered.event, answered.user, answered.button, answered.data],
    ['card.answered', 'mum', 'yes', '7'],
  );
  const closed = await run('cards.close', { fields: { ...answered.card, note: 'Booked' } });
  assert.deepEqual(closed.card, { ...card, data: '7', closed: true, note: 'Booked' });
}

async function checkPins({ run }) {
  const place = { to: 'mum', from: 1 };
  const message = await run('messages.send', { fields: { ...place, text: 'Room 4' } });
  await run('pins.add', { fields: { ...place, id: message.id } });
  assert.deepEqual(await run('pins.list', { fields: place }), { messages: [message] });
  await run('pins.remove', { fields: { ...place, id: message.id } });
  assert.deepEqual(await run('pins.list', { fields: place }), { messages: [] });
}

async function checkOthers({ run, refusal }) {
  const room = await run('rooms.put', { id: 5, fields: { slowMode: 10 } });
  assert.deepEqual(room, { id: '5', slowMode: 10, readOnly: false });
  await run('rooms.remove', { id: 5 });

  await run('conversations.remove', { id: 7 });
  assert.deepEqual(await refusal('conversations.get', { id: 7 }), [404, 'not_found']);

  const today = new Date().toISOString().slice(0, 10);
  const { days } = await run('usage', { fields: { from: today, to: today } });
  assert.deepEqual(
    days.map(({ day }) => day),
    [today],
  );
}

export function testMethods(name, driver, options, site) {
  const settings = { 'policy': 'public', 'hooks': ['unread', 'changes', 'cards'], 'webhooks.unread_delay': 0.1 };

  async function story(app) {
    const backend = backendOf(app, driver);
    await checkUsers(backend);
    await checkConversations(backend);
    await checkMessages(backend);
    await checkCards(app, backend);
    await checkPins(backend);
    await checkOthers(backend);
  }

  site.test(`${name}: a real node takes each of its methods`, settings, story, options);
}
