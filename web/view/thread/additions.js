/**
 * What features add to a message: regions after its body, or below its bubble.
 */

import { drawer } from '../draw.js';

/**
 * @typedef {import('./types.js').Addition} Addition
 * @typedef {import('./types.js').RowContext} RowContext
 * @typedef {Record<string, unknown> | null} Values by the names of the additions. null: the message has none
 */

/** Other users choose the content, so an error affects only this region. @type {<T>(step: () => T) => T | null} */
function guarded(step) {
  try {
    return step();
  } catch (error) {
    console.error(error);
    return null;
  }
}

/** @param {import('./types.js').Bubble} row @param {import('./types.js').Scene} scene @returns {Values} */
export function additionValues(row, scene) {
  /** @type {Values} */
  let all = null;
  for (const addition of scene.actions.additions ?? []) {
    const values = guarded(() => addition.values(row, scene)) ?? null;
    if (values !== null) (all ??= {})[addition.name] = values;
  }
  return all;
}

/**
 * @param {Addition} addition
 * @param {ChildNode} end the region precedes it
 * @param {RowContext} context
 */
function regionDrawer(addition, end, context) {
  const { ui } = context;
  // Keeps the place of the region while that is empty.
  const mark = new Text();
  end.before(mark);
  /** @type {Element | null} */
  let region = null;

  return drawer(ui, (/** @type {unknown} */ values) => {
    const focused = region?.contains(ui.focused) ? ui.focused : null;
    region?.remove();
    region = values === null ? null : guarded(() => addition.draw(values, context));
    if (region) {
      region.classList.add('addition');
      mark.before(region);
    }
    if (!focused) return;

    const name = CSS.escape(focused.getAttribute('data-focus') ?? '');
    const successor = region?.querySelector(`[data-focus="${name}"]`) ?? mark.parentElement?.closest('li');
    if (successor instanceof HTMLElement) successor.focus({ preventScroll: true });
  });
}

/**
 * @param {Record<Addition['place'], ChildNode>} ends the nodes that follow the regions of each place
 * @param {RowContext} context
 * @returns {(values: Values) => void}
 */
export function additionsDrawer(ends, context) {
  const { additions = [] } = context.actions;
  /** Most messages never need them. @type {((values: unknown) => void)[] | undefined} */
  let drawers;

  return (values) => {
    if (values) drawers ??= additions.map((addition) => regionDrawer(addition, ends[addition.place], context));
    drawers?.forEach((draw, i) => draw(values?.[additions[i].name] ?? null));
  };
}
