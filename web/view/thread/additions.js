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
 * Gives the focus to the control that has replaced the one with this name, or else to the message.
 * @param {string} name its `data-focus`
 * @param {Element | null} region
 * @param {ChildNode} end a node of the message
 */
function handFocusOn(name, region, end) {
  const successor = region?.querySelector(`[data-focus="${CSS.escape(name)}"]`) ?? end.parentElement?.closest('li');
  if (successor instanceof HTMLElement) successor.focus({ preventScroll: true });
}

/**
 * @param {Record<Addition['place'], ChildNode>} ends the nodes that follow the regions of each place
 * @param {RowContext} context
 * @returns {(values: Values) => void}
 */
export function additionsDrawer(ends, context) {
  const { ui } = context;
  const { additions = [] } = context.actions;
  /** In the order of the additions. @type {(Element | null)[]} */
  const regions = [];
  /** Most messages never need them. @type {((values: unknown) => void)[] | undefined} */
  let drawers;

  /** @param {number} index @param {unknown} values */
  function drawRegion(index, values) {
    const addition = additions[index];
    const end = ends[addition.place];
    const focused = regions[index]?.contains(ui.focused) ? ui.focused : null;
    regions[index]?.remove();

    const region = values === null ? null : guarded(() => addition.draw(values, context));
    regions[index] = region;
    if (region) {
      const next = regions.find((other, i) => other && i > index && additions[i].place === addition.place);
      region.classList.add('addition');
      (next ?? end).before(region);
    }
    if (focused) handFocusOn(focused.getAttribute('data-focus') ?? '', region, end);
  }

  return (values) => {
    if (values) drawers ??= additions.map((_, i) => drawer(ui, (/** @type {unknown} */ own) => drawRegion(i, own)));
    drawers?.forEach((draw, i) => draw(values?.[additions[i].name] ?? null));
  };
}
