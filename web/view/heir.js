/**
 * Who gets the focus of a row that may have gone: the row itself, otherwise the next one that remains, otherwise the
 * previous one.
 *
 * @template T
 * @param {T[]} rows before the change
 * @param {T} focused
 * @param {(row: T) => boolean} remains
 */
export function heirOf(rows, focused, remains) {
  const at = Math.max(0, rows.indexOf(focused));
  return rows.slice(at).find(remains) ?? rows.slice(0, at).findLast(remains);
}
