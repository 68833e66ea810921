/** What the SDK stores in a browser, and the tools with which it does so. */

export { Store } from '../storage.js';
export { Locks, randomName, webLocks } from '../storage/locks.js';
export { Overflow } from '../storage/overflow.js';
export { Table } from '../storage/table.js';
