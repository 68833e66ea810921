/**
 * The players of voice messages that exist. Code that only stops one imports this, so that a list of conversations
 * needs neither player.js nor its codec.
 */

/** @typedef {{key: string, stop(): void}} Stoppable */

/** By the frame of their chat. @type {WeakMap<HTMLElement, Stoppable>} */
export const players = new WeakMap();

/** @param {import('../ui.js').Ui} ui @param {string} [key] stops only the clip with this key */
export function stopPlayer(ui, key) {
  const player = players.get(ui.frame);
  if (key === undefined || player?.key === key) player?.stop();
}
