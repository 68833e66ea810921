/** The durable queue of a chat, in a browser whose storage is in memory. */

import { SafeStorage } from '../../base/storage.js';
import { Queue } from '../../service/queue.js';
import { Unconfirmed } from '../../service/unconfirmed.js';
import { Uploads } from '../../service/uploads.js';

/** A blocked storage keeps its values in memory. */
export const newStorage = () => new SafeStorage(() => null);

/** What all tabs share. */
export function newBrowser({ hasDatabase = true } = {}) {
  const rows = new Map();
  const table = {
    put: (row) => hasDatabase && rows.set(row.key, row),
    get: (key) => rows.get(key),
    delete: (key) => rows.delete(key),
    getAllKeys: () => [...rows.keys()],
  };
  return { rows, storage: newStorage(), files: { transact: async (_, operation) => operation(table) } };
}

/** The services that work on the queue, connected as in chat/assembly.js. */
export function queueOf({ client, store, sending, connection, browser = newBrowser(), tab = newStorage(), helpers }) {
  const queue = new Queue({ tab, isValid: () => true }, store, browser);
  const unconfirmed = new Unconfirmed(client, sending, queue);
  const uploads = new Uploads(client, store, sending, connection, queue, { shows: () => true, ...helpers });
  return {
    unconfirmed,
    uploads,
    start: () => queue.start([unconfirmed, uploads]),
    stop: () => [uploads, queue].forEach((service) => service.stop()),
  };
}
