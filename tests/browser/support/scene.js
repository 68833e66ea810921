/** A user with several chats and most kinds of messages, for tests of the look. */

import { readFile } from 'node:fs/promises';
import { text } from '../../support/sdk-client.js';
import { publishCard } from './cards.js';
import { connect } from './chat-page.js';
import { WIDE } from './voice.js';

const PRIVATE = 1;
const GROUP = 3;
const PICTURE = await readFile(new URL('../../../web/icon-192.png', import.meta.url), 'base64');

/** @typedef {Awaited<ReturnType<typeof connect>>} Client */

/** @param {Client} me @param {Client} other @param {string} target @param {{me: string, other: string}} ids */
async function talk(me, other, target, ids) {
  /** @param {Client} from @param {string} type @param {object} content */
  const send = (from, type, content) => from.send({ kind: GROUP, target, type, content });

  for (const [from, to] of [
    [other, ids.me],
    [me, ids.other],
  ]) {
    const mentionedInfo = { type: 2, userIdList: [to] };
    await send(from, 'RC:ImgMsg', { content: PICTURE });
    await send(from, 'RC:VcMsg', { content: WIDE, duration: 30 });
    await send(from, 'RC:FileMsg', { name: 'Route.pdf', size: 480_000, fileUrl: 'https://files.example/1' });
    await send(from, 'RC:ImgTextMsg', { title: 'The lake', content: 'Two hours', url: 'https://maps.example/' });
    await send(from, 'RC:TxtMsg', { content: '👍' });
    await send(from, 'RC:TxtMsg', { content: 'The code is [`4711`](https://door.example/)', format: 'markdown' });
    await send(from, 'RC:TxtMsg', { content: `@${to} see https://maps.example/lake/`, mentionedInfo });
  }

  const poll = await other.sendPoll({ kind: GROUP, target }, { question: 'Which day?', options: ['Friday', 'Sunday'] });
  await me.vote(poll, [1]);

  await publishCard(ids.other, { kind: GROUP, target });

  const content = { content: 'Shall we meet at the station at nine?' };
  const question = await send(other, 'RC:TxtMsg', content);
  const quote = { referMsg: content, referMsgUid: question.id, referMsgUserId: ids.other, objName: 'RC:TxtMsg' };
  await me.react(question, '👍');
  await me.hosted.pin(question);
  await send(other, 'RC:ReferenceMsg', { content: 'نلتقي عند المحطة.', ...quote });
  await send(me, 'RC:ReferenceMsg', { content: 'Yes, see you there!', ...quote });
}

/**
 * Gives a new user the group "Hike" with its ownership, a read message, an unread one, and a friend request.
 *
 * @param {import('node:test').TestContext} t
 * @param {string} user is both id and name
 */
export async function furnish(t, user) {
  const ids = { me: user, other: `${user}-bo` };
  const me = await connect(t, user, user);
  const other = await connect(t, ids.other, 'Bo');
  const stranger = await connect(t, `${user}-cy`, 'Cy');

  await stranger.contacts.add(user, { text: 'We met at the lake' });
  await stranger.send(text('Is the tent still for sale?', user));
  const { target } = await me.hosted.create('Hike', { users: [ids.other] });
  await talk(me, other, target, ids);
  const { id } = await me.send(text('I will bring a map', ids.other));
  await other.read(PRIVATE, user, id);
  await me.disconnect();
}
