/**
 * The table of what the well-meaning user does. Together, the habits use up the policy's burst, and stay within its
 * daily limits.
 */

import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../support/wait.js';
import { openTab } from './tab.js';

const PNG = Buffer.from('\x89PNG\r\n\x1a\n', 'latin1');
/** As large as that of the chat page. */
const THUMBNAIL = 'A'.repeat(7200);

const newPhoto = (random) => Buffer.concat([PNG, randomBytes(1000 + random.below(20_000))]);
const ids = (prefix, count) => Array.from({ length: count }, (_, i) => `${prefix}-${i}`);

/** The people to whom the user writes. At first, they are strangers. */
export const RECEIVERS = ids('receiver', 12);
/** More than `rules.new_chats` allows. The user only looks at them. */
export const SELLERS = ids('seller', 35);

/** @type {Record<string, (visit: import('./visit.js').Visit, random: import('../random.js').Random) => unknown>} */
export const HABITS = {
  async 'pastes an album'(visit, random) {
    const receiver = random.pick(RECEIVERS);
    for (let left = 14 + random.below(3); left > 0; left -= 1) {
      const url = await visit.upload(newPhoto(random), { name: 'photo.png' });
      visit.send(receiver, 'RC:ImgMsg', { content: THUMBNAIL, imageUri: url });
    }
  },

  'forwards to many'(visit) {
    for (const receiver of RECEIVERS) visit.send(receiver, 'RC:TxtMsg', { content: 'Look at this' });
  },

  async browses(visit) {
    for (const seller of SELLERS) {
      const users = await visit.client.users([seller], { newChat: true });
      if (users.get(seller)?.name !== seller) throw new Error(`the name of ${seller} is missing`);
    }
  },

  async types(visit, random) {
    const target = random.pick(RECEIVERS);
    for (let sentence = 0; sentence < 8; sentence += 1) {
      // One indicator for each key. They may fail, but the message must not.
      for (let key = 0; key < 8; key += 1) {
        visit.client.send({ kind: 1, target, type: 'RC:TypSts', content: {} }).catch(() => {});
        await sleep(random.below(5));
      }
      visit.send(target, 'RC:TxtMsg', { content: 'Is it still for sale?' });
    }
  },

  async 'closes the tab while offline'(visit, random) {
    const receiver = random.pick(RECEIVERS);
    const { store, sending, uploads, connection, close } = await openTab(visit);
    const { key } = store.conversation(1, receiver);
    const write = () => sending.send('RC:TxtMsg', { content: 'On the train', number: visit.number(receiver) }, key);
    visit.loseLine(0, random.below(300));
    connection.lost = true;

    write();
    const content = { content: THUMBNAIL, number: visit.number(receiver) };
    const blob = new Blob([newPhoto(random)]);
    uploads.send(key, { blob, name: 'photo.png', type: 'RC:ImgMsg', content, field: 'imageUri' });
    write();
    write();
    close();

    await visit.reload();
    const next = await openTab(visit);
    const isQueued = () => visit.browser.storage.keys().some((name) => name.includes('queue'));
    await until(() => visit.failures.length > 0 || !isQueued(), 'the SDK has all messages').finally(next.close);
  },

  reloads: (visit) => visit.reload(),

  'loses the line': (visit, random) => visit.loseLine(random.below(100), random.below(300)),
};
