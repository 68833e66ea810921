/**
 * The address book, and the dialogs about friends and hosted groups. They are loaded together on first use, with their texts and style.
 */

import style from '../../contacts.css';
import { en } from '../../texts/contacts-en.js';
import { zh } from '../../texts/contacts-zh.js';

export { Book } from './book.js';
export { askFriend, showCard } from './card.js';
export { findPeople } from './find.js';
export { leaveGroup, showPanel } from './group-panel.js';
export { showAnnouncement, showPins } from './group-texts.js';
export { pasteLink, showPreview } from './join.js';
export { newGroup } from './members.js';
export { editCard } from './own-card.js';

/** Adds the texts and the style to a chat. @param {import('../ui.js').Ui} ui */
export function install(ui) {
  const { root, texts, signal } = ui;
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(style);
  texts.add({ en, zh });
  if (signal.aborted) return;
  root.adoptedStyleSheets = [...root.adoptedStyleSheets, sheet];
  signal.addEventListener(
    'abort',
    () => (root.adoptedStyleSheets = root.adoptedStyleSheets.filter((one) => one !== sheet)),
  );
}
