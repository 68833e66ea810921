/**
 * What the drawing of a thread's rows shares.
 */

/**
 * @typedef {import('../ui.js').Ui} Ui
 * @typedef {import('../../model/types.js').Item} Item
 * @typedef {import('../../model/rows.js').Bubble} Bubble
 */

/**
 * @template {string} As
 * @typedef {Extract<import('../../model/content.js').Description, {as: As}>} Shown
 */

/**
 * @typedef {object} Scene the state from which values are computed
 * @property {Ui} ui
 * @property {import('../../model/people.js').People} people
 * @property {MessageActions} actions
 */

/**
 * What a drawing function gets beside its values.
 * @typedef {Pick<import('./row-list.js').DrawnRow,
 *   'ui' | 'actions' | 'key' | 'item' | 'openMenu' | 'openAlbumMenu' | 'reveal' | 'fold'>} RowContext
 */

/**
 * @typedef {object} Body draws what a class of messages shows in its bubble
 * @property {(row: Bubble, scene: Scene) => unknown} [values] default: `row.what`. Other values replace the row
 * @property {(row: Bubble, scene: Scene) => unknown} [live] the values that change in place
 * @property {(values: any, context: RowContext) => DrawnBody} draw
 *
 * @typedef {object} DrawnBody
 * @property {string} kind the bubble gets the CSS class `bubble-KIND`
 * @property {Element | null} body
 * @property {(live: any) => void} [update] gets the first `live` values, and each change of them
 */

/**
 * @typedef {object} Addition a region that a feature adds to messages. An album has those of its first photo
 * @property {string} name is unique among the additions
 * @property {'bubble' | 'below'} place after the body, or below the bubble and its reactions
 * @property {(row: Bubble, scene: Scene) => unknown} values null: the message has no such region
 * @property {(values: any, context: RowContext) => Element} draw other values replace only this element
 */

/** @typedef {{state: 'on' | 'off' | 'mixed', label: string}} Check `mixed`: only some photos of an album are selected */

/**
 * @typedef {object} MessageActions
 * @property {Record<string, Body>} [classes] the bodies that features add, by their `as`
 * @property {Addition[]} [additions]
 * @property {string} [root] only in the panel of replies: the id of the message that they answer
 * @property {(item: Item) => void} view opens a photo or a video in the viewer
 * @property {(id: string) => void} jump scrolls to a message
 * @property {() => boolean} canWrite whether the user can write in the open conversation
 * @property {() => import('../../model/rights.js').Rights} rights
 * @property {(item: Item) => boolean} canChange whether the user can still edit or recall an own message
 * @property {(items: Item[]) => import('../menu.js').Action[]} menuEntries what the features add to the menu
 * @property {(items: Item[]) => Check | undefined} check the check mark of a message or an album, if it has one
 * @property {(item: Item) => void} reply
 * @property {(items: Item[]) => void} forward
 * @property {(item: Item) => void} edit
 * @property {(item: Item, emoji: string) => void} react adds or removes a reaction
 * @property {(items: Item[]) => void} remove deletes messages for this user
 * @property {(items: Item[]) => void} recall
 * @property {(item: Item) => string | undefined} waiting the user's change that the node has not confirmed yet
 * @property {(item: Item) => void} retry
 * @property {(item: Item) => void} drop deletes a message that was not sent
 * @property {(text: string) => void} again edits the text of a recalled message
 * @property {(item: Item) => void} readers shows who has read a message
 * @property {(item: Item) => void} reactors shows who has reacted to a message
 * @property {(item: Item) => boolean} isInGroup whether its conversation is shown as a group
 * @property {() => boolean} canForward
 * @property {() => boolean} hasCards
 * @property {(item: Item) => void} card shows the card of the sender
 * @property {(item: Item) => void} befriend sends a friend request to the receiver
 */

export {};
