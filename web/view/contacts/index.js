/**
 * The address book, and the dialogs about friends and hosted groups. They are loaded together on first use, with their
 * style.
 */

import style from '../../styles/contacts.css';
import { adoptSheet } from '../sheets.js';

export { Book } from './book.js';
export { askFriend, showCard } from './card.js';
export { findPeople } from './find.js';
export { leaveGroup, showPanel } from './group-panel.js';
export { showAnnouncement } from './group-texts.js';
export { pasteLink, showPreview } from './join.js';
export { newGroup } from './members.js';
export { editCard } from './own-card.js';

/** Adds the style to a chat. @param {import('../ui.js').Ui} ui */
export const install = (ui) => adoptSheet(ui, style);
