/**
 * The list of the chat's features. The assembly, the panes and the menus ask each entry, and know none by name.
 */

import { announceArrivals } from '../view/arrivals.js';
import { withdrawQuotes } from './quotes.js';
import { followRooms } from './rooms.js';
import { unsent } from './unsent.js';

/**
 * @typedef {object} Feature
 * @property {() => void} [connected] the first session has begun
 * @property {() => void} [start] the layout is in the document. With a snapshot, there is no session yet
 * @property {() => void} [ready] the chat shows the conversations of the node
 * @property {(changed: import('./drawing.js').Changed) => void} [draw] runs in each drawing, before the panes
 * @property {() => void} [stop]
 * @property {() => boolean} [isBusy] whether leaving the page would lose something, or delay it
 */

/** @type {((needs: import('./assembly.js').Page) => Feature)[]} */
export const FEATURES = [
  unsent,
  ({ contacts }) => contacts,
  ({ calling }) => calling,
  (needs) => ({ start: () => withdrawQuotes(needs) }),
  (needs) => ({ start: () => announceArrivals(needs) }),
  (needs) => ({ start: () => followRooms(needs) }),
];
