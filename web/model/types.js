/**
 * Types that several modules use.
 */

/**
 * A message of the SDK (`docs/sdk.md`, and M in `docs/protocol.md`).
 *
 * @typedef {object} Message
 * @property {string} id conversations are sorted by it
 * @property {number} kind kind of the conversation: see `KIND` in conversation.js
 * @property {string} from
 * @property {string} to
 * @property {string} target the other user, or the group
 * @property {string} type message class, such as `RC:TxtMsg`
 * @property {number} time ms; when the server accepted it
 * @property {boolean} mine
 * @property {any} content
 * @property {string} [cid] the id that the sending client created; only in the user's own messages
 * @property {boolean} [counted]
 * @property {boolean} [stored]
 * @property {boolean} [status]
 * @property {boolean} [mentioned]
 * @property {string[]} [to_users] only these members receive it
 * @property {'client' | 'server'} [origin] who has made it; missing in messages of earlier versions
 * @property {boolean} [locked] the back end allows no edits
 * @property {boolean} [recalled]
 * @property {boolean} [admin] an administrator has recalled it
 * @property {boolean} [delete] it was recalled without a notice
 * @property {number} [edited] when the content was last edited, microseconds
 * @property {{emoji: string, users: string[]}[]} [reactions]
 * @property {{video: boolean, device: string}} [call] the node's mark on the record of a call
 * @property {Record<string, string>} [expansion] in the record of a call: its state
 * @property {boolean} [streamed] its text was streamed
 * @property {boolean} [unfinished] its text is still being streamed
 * @property {boolean} [cached] it comes from a snapshot, and may be outdated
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

/**
 * @typedef {{text?: string, from?: string, kind?: number, target?: string, since?: number, until?: number, types?: string[],
 *   before?: string, limit?: number}} MessageQuery
 */

/** @typedef {{id: string, name: string, portrait: string}} Person */

/** @typedef {{title: string, text?: string, picture?: string, link?: string}} Subject what a group is about */

/**
 * What the site says about a group that may not exist yet.
 *
 * @typedef {object} Proposal
 * @property {string} key
 * @property {Subject | null} [subject] is shown until the node has one
 * @property {(() => unknown) | null} [prepare] creates the group, and makes the user a member
 * @property {(group: string) => void} [onNotAdmitted] `prepare` has returned, but has not done that
 */

/** @typedef {{name?: string, subject?: Subject, peer?: string, remark?: string}} GroupLabels how the node describes a group to a member */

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
 * @property {string} [formerPeer] that member, after a group of two without a subject has ended
 * @property {Message[]} [pinned] the pinned messages of a hosted group, newest pin first
 * @property {string[]} [unseenPins] ids of the pinned messages that the user does not see
 */

/**
 * What the page uses of the SDK (`docs/sdk.md`).
 *
 * @typedef {EventTarget & {
 *   url: string,
 *   state: string,
 *   user: string | null,
 *   node: {url: string} | null,
 *   rights: import('../../sdk/js/host/types.js').Rights | null,
 *   clockOffset: number,
 *   pushEnabled: boolean,
 *   enablePush(options: import('../../sdk/js/host/types.js').PushOptions): Promise<boolean>,
 *   disablePush(): Promise<unknown>,
 *   upload(blob: Blob, options: {name: string, onProgress?(progress: {loaded: number, total: number}): void, signal?: AbortSignal}): Promise<{url: string}>,
 *   fileUrl(url: string): string,
 *   connect(token: string): Promise<{user: string, name: string, portrait: string}>,
 *   disconnect(): Promise<void> | void,
 *   send(m: {kind: number, target: string, type: string, content: any, status?: boolean, mentioned?: boolean}): Promise<Message>,
 *   pending(): Promise<{kind: number, target: string, type: string, content: any, result: Promise<Message>}[]>,
 *   read(kind: number, target: string, id?: string): Promise<unknown>,
 *   markUnread(kind: number, target: string): Promise<unknown>,
 *   permission(kind: number, target: string): Promise<{write: boolean, reason?: string, until?: number}>,
 *   edit(message: Message, content: object): Promise<unknown>,
 *   react(message: Message, emoji: string, on: boolean): Promise<unknown>,
 *   deleteForMe(message: Message): Promise<unknown>,
 *   recall(message: Message): Promise<unknown>,
 *   importedMessage(kind: number, target: string, oldId: string): Promise<Message | null>,
 *   history(kind: number, target: string, options?: {before?: string, after?: string, limit?: number}): Promise<{messages: Message[], more: boolean}>,
 *   searchMessages(query: MessageQuery): Promise<{messages: Message[], more: boolean, next?: string, indexing: boolean}>,
 *   conversations(options?: {limit?: number, before?: string, preview?: boolean}): Promise<{conversations: any[], more: boolean, next?: string}>,
 *   conversation(kind: number, target: string, options?: {preview?: boolean}): Promise<any>,
 *   formerName(kind: number, target: string): Promise<string>,
 *   removeConversation(kind: number, target: string): Promise<unknown>,
 *   setConversation(kind: number, target: string, settings: {dnd?: boolean, pinned?: boolean}): Promise<unknown>,
 *   block(user: string): Promise<unknown>,
 *   unblock(user: string): Promise<unknown>,
 *   blocks(): Promise<string[]>,
 *   profile(): Promise<{name: string, portrait: string, editable: string[]}>,
 *   setProfile(changes: {name?: string, portrait?: string}): Promise<{name: string, portrait: string, editable: string[]}>,
 *   users(ids: string[], options?: {newChat?: boolean}): Promise<Map<string, Person & {reused?: number}>>,
 *   searchUsers(text: string, options?: {limit?: number, after?: string}): Promise<{users: Person[], more: boolean, next?: string}>,
 *   watch(users: string[]): Promise<Set<string>>,
 *   groups(): Promise<({kind: number, target: string} & GroupLabels)[]>,
 *   createGroup(name: string, users: string[]): Promise<{kind: number, target: string}>,
 *   addMembers(kind: number, target: string, users: string[]): Promise<unknown>,
 *   removeMembers(kind: number, target: string, users: string[]): Promise<unknown>,
 *   leaveGroup(kind: number, target: string): Promise<unknown>,
 *   setGroup(kind: number, target: string, settings: {name?: string, open?: boolean}): Promise<unknown>,
 *   members(kind: number, target: string, options?: {after?: string, limit?: number}):
 *     Promise<{users: string[], more: boolean, total?: number, total_capped?: boolean, admin?: string, open?: boolean, reused?: number} & GroupLabels>,
 *   readers(kind: number, target: string, id: string): Promise<Readers>,
 *   joinRoom(target: string, options?: {count?: number, create?: boolean}): Promise<{messages: Message[], total: number, more?: boolean, slow_mode?: number}>,
 *   leaveRoom(target: string): Promise<unknown>,
 *   roomInfo(target: string, options?: {limit?: number, newest?: boolean}): Promise<{total: number, members: {user: string}[]}>,
 * }} Client
 */

export {};
