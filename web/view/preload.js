/**
 * Loads a part when the user is about to press its button, and would otherwise type before the dialog is there.
 * @param {HTMLElement} button
 * @param {() => Promise<unknown>} part
 */
export function preloadNear(button, part) {
  for (const name of ['pointerenter', 'focus']) button.addEventListener(name, () => part().catch(() => {}));
}
