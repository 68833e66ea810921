/** The services with which the chat page sends, on the client of a visit. */

import { Store } from '../../../web/model/store.js';
import { Connection } from '../../../web/service/connection.js';
import { messaging } from '../../../web/service/messaging.js';
import { queueOf } from '../../../web/test/support/queue.js';

/** @param {import('./visit.js').Visit} visit */
export async function openTab(visit) {
  const { client, browser } = visit;
  const store = new Store();
  store.welcome({ user: visit.user });
  const chat = messaging(client, store, () => 'away');
  const { sending } = chat;
  sending.addEventListener('failed', ({ detail }) => visit.failures.push(new Error(detail.error)));

  const connection = new Connection(client, async () => {});
  const queue = queueOf({ client, store, sending, connection, browser });
  const { uploads } = queue;
  uploads.put = async (blob, options) => visit.upload(Buffer.from(await blob.arrayBuffer()), options);
  await queue.start();

  return { store, sending, uploads, connection, close: () => [queue, chat].forEach((service) => service.stop()) };
}
