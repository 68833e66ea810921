/**
 * Short ways to reply to a message: a double click beside it, and a swipe against the direction of writing.
 */

import { forward } from '../direction.js';

/** The row follows the finger from `START_DISTANCE` on. Releasing it at `REPLY_DISTANCE` replies. Both are px. */
const START_DISTANCE = 12;
const REPLY_DISTANCE = 56;
/** The parts of a row that have their own use for a double click. */
const CONTENT = '.bubble, .addition, button';

/** The element around the target of an event. @param {Event} e @param {string} selector */
const closest = (e, selector) =>
  /** @type {HTMLElement | null} */ (/** @type {Element} */ (e.target).closest(selector));

/** @param {HTMLElement} rows the list of messages @param {(row: HTMLElement) => void} reply */
export function replyGestures(rows, reply) {
  /**
   * The current touch. `distance` is 0 until it counts as a swipe, and at least 1 from then on.
   * @type {{row: HTMLElement, x: number, y: number, distance: number} | null}
   */
  let swipe = null;
  const end = () => {
    swipe?.row.style.removeProperty('translate');
    swipe = null;
  };

  // The first click can remove its button, or move the rows.
  let hasBegunOnContent = false;
  rows.addEventListener('mousedown', (e) => {
    if (e.detail === 1) hasBegunOnContent = closest(e, CONTENT) !== null;
  });
  rows.addEventListener('dblclick', (e) => {
    const row = closest(e, '.message');
    if (row && !hasBegunOnContent && !closest(e, CONTENT)) reply(row);
  });

  rows.addEventListener('pointerdown', (e) => {
    end();
    const row = closest(e, '.message');
    if (row && e.pointerType === 'touch' && e.isPrimary && !closest(e, 'pre, .table, form'))
      swipe = { row, x: e.clientX, y: e.clientY, distance: 0 };
  });
  rows.addEventListener('pointermove', (e) => {
    if (!swipe) return;
    const distance = (swipe.x - e.clientX) * forward(rows);
    // A swipe has to be at least twice as wide as it is high, which tells it from scrolling.
    if (!swipe.distance && distance < Math.max(START_DISTANCE, 2 * Math.abs(swipe.y - e.clientY))) return;
    swipe.distance = Math.max(1, Math.min(distance, REPLY_DISTANCE));
    swipe.row.style.translate = `${-swipe.distance * forward(rows)}px`;
  });
  rows.addEventListener('pointerup', () => {
    if (swipe?.distance === REPLY_DISTANCE) reply(swipe.row);
    end();
  });
  rows.addEventListener('pointercancel', end);
}

/**
 * Ignores the second click of a double click. It would undo the first, or hit another button after the messages move.
 * @param {() => void} run
 * @returns {(e: MouseEvent) => void}
 */
export const onFirstClick = (run) => (e) => {
  if (e.detail <= 1) run();
};
