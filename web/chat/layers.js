/**
 * The *layers* of a chat are what a back button closes: its dialogs, what features add, and in a narrow chat the conversation.
 */

/**
 * The open layers, the topmost last.
 * @param {import('../view/ui.js').Ui} ui
 * @param {import('./assembly.js').Needs<'store' | 'root' | 'navigation' | 'features'> | null} page null: there is no chat yet
 * @returns {{close(): unknown}[]}
 */
export function layersOf(ui, page) {
  const dialogs = ui.dialogs.filter((dialog) => !dialog.blocking);
  const coversList = page && !page.store.only && ui.narrow && page.root.dataset.screen === 'thread';
  const added = page?.features.all.flatMap((feature) => feature.layer?.() ?? []) ?? [];
  return [...(coversList ? [page.navigation] : []), ...added, ...dialogs];
}
