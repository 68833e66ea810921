/**
 * Types that several modules use.
 */

/**
 * A message of the SDK. `unfinished`: its text is still being streamed. `cached`: it comes from a snapshot, and may be outdated.
 *
 * @typedef {Omit<import('../../sdk/js/host/types.js').Message, 'at'> & {unfinished?: boolean, cached?: boolean}} Message
 */

/** @typedef {{users: string[], total: number}} Readers members who have read a message, and the number of members without the sender */

/**
 * A message of a thread: one of the server's, or one of the user's that the server has not stored yet.
 *
 * @typedef {object} Extra
 * @property {'sending' | 'sent' | 'failed'} state
 * @property {number} seq orders messages without an id
 * @property {string} [local] identifies a message that was sent from this page
 * @property {import('../../sdk/js/host/types.js').SendOptions} [options] of each attempt to send it
 * @property {boolean} [isQuoteGone] it is not sent yet, and the message that it has quoted was recalled or removed
 * @property {string} [error] error code
 * @property {string} [reason] the words with which the back end has refused it
 * @property {number} [retryAt] when the limit that has refused it ends, by the server's clock, ms
 * @property {boolean} [isDelayed] it waits for a limit, and is then sent
 * @property {string} [after] only for failed messages: id of the message below which it is shown
 * @property {any} [again] content of a recalled message of the user, who can edit it
 * @property {Readers} [readers]
 * @property {{loaded: number, total: number}} [upload] bytes of its file, until that is uploaded
 *
 * @typedef {Message & Extra} Item
 */

/**
 * @typedef {object} Conversation
 * @property {string} key `kind:target`
 * @property {number} kind
 * @property {string} target
 * @property {number} unread at most 1,000, which means 1,000 or more
 * @property {boolean} partial the server has stopped counting, so there can be more than `unread`
 * @property {string} firstUnread id of the oldest unread message; '': not known
 * @property {Message | null} last the newest message. Its content can be shortened
 * @property {string} mention id of the newest unread message that mentions the user, or ''
 * @property {boolean} dnd do not disturb
 * @property {boolean} pinned
 * @property {boolean} isMarkedUnread the user has marked it, to come back to it
 * @property {string} peerRead id of the newest message that the other user, or everybody in the group, has read
 * @property {string} peerDelivered id of the newest message that a device of the other user has received
 * @property {string} draft
 * @property {number} touched ms; orders conversations without messages
 * @property {boolean} [isUnlisted] the server's list does not have it, for example because the user has hidden it
 * @property {string} [hidden] id of its last message when another device removed it from the list
 * @property {number} [slowMode] seconds between two messages of a user; only chatrooms
 * @property {import('./permission.js').Restriction} [restriction] the last one that the node has told. Views use `restrictionOf`
 * @property {boolean} [mayPin] whether the user may pin messages, as the node has last told
 * @property {Message[]} [pins] its pinned messages, newest pin first
 */

/**
 * @typedef {object} Thread
 * @property {string} key
 * @property {Item[]} items oldest first
 * @property {boolean} loaded the newest page is loaded
 * @property {boolean} more the server has older messages
 * @property {string} [oldestHidden] id of a message that is not shown, with which a page of the history has begun
 * @property {string} [detached] if the thread shows an older part of the history: the id after which messages are not loaded
 * @property {'' | 'busy' | 'failed'} loading
 * @property {string} divider id of the first new message, or ''
 */

/** @typedef {import('../../sdk/js/host/types.js').MessageQuery} MessageQuery */

/** @typedef {{id: string, name: string, portrait: string}} Person */

/** @typedef {import('../../sdk/js/host/types.js').Subject} Subject what a group is about */

/**
 * What the site says about a group that may not exist yet.
 *
 * @typedef {object} Proposal
 * @property {string} key
 * @property {Subject | null} [subject] is shown until the node has one
 * @property {(() => unknown) | null} [prepare] creates the group, and makes the user a member
 * @property {(group: string) => void} [onNotAdmitted] `prepare` has returned, but has not done that
 */

/** @typedef {'read' | 'moderate'} Role of a member who does not simply write */
/** @typedef {{name?: string, subject?: Subject, peer?: string, remark?: string, role?: Role, writers?: string[]}} GroupLabels how the node describes a group to a member */

/**
 * A group, discussion or chatroom. `users` contains the members that are loaded.
 *
 * @typedef {object} Group
 * @property {string} name
 * @property {boolean} member whether the user is a member
 * @property {number} total number of members; 0: not known yet
 * @property {boolean} capped there are more members than `total`
 * @property {string[]} users
 * @property {boolean} more whether there are more members than `users`
 * @property {string} admin user id; only discussions
 * @property {boolean} open whether all members may add others; only discussions
 * @property {string} [lastName] only former groups without a `name`: the one from their notices, or ''
 * @property {boolean} [isHosted]
 * @property {import('../../sdk/js/host/types.js').HostedGroup | null} [hosted] the settings of a hosted group, as of when it was last open
 * @property {string} [portrait] only hosted groups
 * @property {string} [remark] the user's own name for the group
 * @property {Subject} [subject]
 * @property {string} [peer] the other member, if the back end has prepared the group for two
 * @property {Role} [role] the user's own
 * @property {Record<string, Role>} [roles] those of `users`
 * @property {number} [readerCount] number of members with the role `read`
 * @property {string[]} [writers] the one or two members who write, if the user only reads along
 * @property {string} [formerPeer] that member, after a group of two without a subject has ended
 */

/** @typedef {import('../../sdk/js/host/client.js').Client} Client */

export {};
