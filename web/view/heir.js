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

/**
 * Remembers the focus, and returns a function that gives it back. If its control has gone meanwhile, the focus goes to
 * the one with the same `data-focus` in its place, otherwise to the nearest element around that place which takes it.
 *
 * @param {import('./ui.js').Ui} ui
 */
export function rememberFocus(ui) {
  const before = /** @type {HTMLElement | null} */ (ui.focused);
  const name = CSS.escape(before?.getAttribute('data-focus') ?? '');
  /** @type {HTMLElement[]} */
  const around = [];
  for (let el = before?.parentElement; el && el !== ui.frame; el = el.parentElement) around.push(el);

  return () => {
    if (before?.isConnected) return before.focus({ preventScroll: true });

    const remaining = around.filter((el) => el.isConnected);
    const twin = /** @type {HTMLElement | null} */ (remaining[0]?.querySelector(`[data-focus="${name}"]`));
    for (const heir of [twin, ...remaining, ui.dialogs.at(-1)?.element, ui.frame]) {
      heir?.focus({ preventScroll: true });
      if (heir && heir === ui.focused) return;
    }
  };
}
