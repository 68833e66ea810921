/**
 * What the node answers, and what a view gets. Times are milliseconds since 1970.
 */

/** @typedef {import('../view/dom.js').Child} Child */
/** @typedef {import('../view/dom.js').Simple} Simple */
/** The fields of a form, or the parameters of a route. @typedef {Record<string, string>} Values */
/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/**
 * @typedef {object} View one visit of a route
 * @property {Session} session
 * @property {string} app the key of the chosen app. Empty if there is none
 * @property {string} appName
 * @property {string} name of the route
 * @property {Values} params of the route
 * @property {AbortSignal} signal ends when another view replaces this one
 * @property {(operation: string) => boolean} may whether the login may call it
 * @property {typeof import('./api.js').call} call adds the app to the request
 * @property {(name: string, params?: Values) => string} href the address of a route in the same app
 * @property {(name: string, params?: Values) => void} go opens a route. Does nothing after `signal`
 * @property {() => void} refresh loads the view again. Does nothing after `signal`
 */

/**
 * @typedef {{id: string, name: string, role: string, app?: string, via: string, by?: string, created: number,
 *   expires: number, isLink: boolean}} Login
 * @typedef {object} Session
 * @property {Login} login
 * @property {string[]} operations
 * @property {string} node
 * @property {string} version
 * @property {string} address of the chat page
 * @property {boolean} isAddressConfigured
 * @property {boolean} canFindUsers whether people can find each other by name
 * @property {string} [consoleAddress]
 * @property {{key: string, name: string, disabled: boolean, hasUsers: boolean, hidesStrangers: boolean}[]} apps
 */

/**
 * @typedef {{node: string, address: string, region: string, link: string, rtt_ms?: number, loss?: number,
 *   via?: string}} Peer
 * @typedef {{node: string, items?: number, more: boolean, seconds: number}} Backlog
 * @typedef {{region: string, state: string, sessions: number, version: string, uptime: number, nodes: Peer[],
 *   backlog: Backlog[], backup?: {at?: number}}} Status
 * @typedef {{now: number, node: string, nodes: {name: string, status?: Status,
 *   problems: {kind: string, text: string}[]}[]}} Overview
 * @typedef {{at: number, sessions: number, messages: number, latency?: number, used: number, free: number}} Sample
 * @typedef {{from: number, to: number, step: number, nodes: {name: string, samples: Sample[]}[]}} History
 */

/**
 * @typedef {{id: string, name: string, registered?: number, bannedUntil?: number, isRemoved: boolean,
 *   isDeactivated: boolean}} User
 * @typedef {{node: string, text: string}} Connection
 * @typedef {{node: string, at: number, count: number, reason: string, code: string | null,
 *   isOfServerApi: boolean}} Refusal
 * @typedef {{id: string, label: string, via: string, created: number}} Device
 * @typedef {{id: string, name: string, link?: string, isNew?: boolean, error?: {code: string, reason?: string,
 *   message: string}}} Invitation
 * @typedef {{id: string, kind: string, name: string}} Group
 * @typedef {{title: string, text?: string, picture?: string, link?: string}} Subject
 * @typedef {{id: string, name: string, joined: number, mutedUntil?: number, isRemoved: boolean, role: string | null,
 *   nickname: string}} Member
 * @typedef {{join: string, invite: string, consent: boolean, remove: string, edit: string,
 *   member_edit: string}} Permissions
 * @typedef {{owner: string | null, managers: string[], created: number, introduction: string, announcement: string,
 *   portrait: string, permissions: Permissions}} Hosted
 * @typedef {{handle: string, birthday: string, gender: number, location: string, email: string, role: number,
 *   level: number, attributes: Values}} Profile
 * @typedef {object} UserDetails
 * @property {User} user
 * @property {number} [tokensFrom]
 * @property {number} [erased]
 * @property {Device[]} devices
 * @property {Connection[]} sessions
 * @property {string[]} push
 * @property {Refusal[]} refusals
 * @property {Group[]} groups
 * @property {boolean} moreGroups
 * @property {number} friends
 * @property {Profile | null} profile
 * @property {string[]} unreachable
 */

/**
 * @typedef {{id: string, kind: string, from: string, to: string, class: string, at: number, isRecalled: boolean,
 *   isImported?: boolean}} Message
 * @typedef {{user: User, state: string, sessions: Connection[], notifications: (Connection & {at: number})[],
 *   push: string[]}} Receiver
 * @typedef {object} Why
 * @property {Message} message
 * @property {string} acceptedBy
 * @property {{name: string, has?: boolean, storedBy?: number, error?: string,
 *   reason?: 'not_linked' | 'no_answer'}[]} nodes
 * @property {{state: string, reason?: string}} webhook
 * @property {Receiver} [receiver]
 */

/**
 * @typedef {{id: string, name: string, muted: number | null, banned: number | null}} Penalties when the mute and the
 *   ban of a user end
 * @typedef {{user: string, group?: string, room?: string}} Offender a user, in at most one group or chatroom
 * @typedef {{bannedFromApp: number | null, muted: number | null, banned: number | null, isOutside?: boolean}} Ends of
 *   the running penalties of an `Offender`. `isOutside`: the user is not a member of the group
 * @typedef {{id: string, name: string, created: number, total: number, slowMode: number, needsToken: boolean,
 *   isMuted: boolean}} Room
 * @typedef {object} RoomDetails
 * @property {Room} room
 * @property {{id: string, name: string, joined: number}[]} members the newest ones
 * @property {{key: string, value: string | null, by: string}[]} attributes the role `read` gets no values
 * @property {Penalties[]} users a page of those who are muted or banned
 * @property {unknown} [next]
 */

/**
 * @typedef {{pushTitle?: string, pushContent?: string}} PushTexts
 * @typedef {{emoji: string, users: string[]}} Reaction
 * @typedef {object} Reports those of a case
 * @property {{by: string, name: string, reason: string, at: number}[]} reports the newest ones
 * @property {number} total the number of all
 */

/**
 * @typedef {object} MessageCopy
 * @property {string} id of the case
 * @property {Message & {name: string, toName?: string}} message with the names of its sender and its receiver
 * @property {PushTexts & {content: string, edits: {time: number, content: string, isShortened?: boolean}[]}} copy
 * @property {string[]} [files] the ids of the files in the copy
 * @property {boolean} [isModerated] a moderator or an administrator has deleted the message
 */

/**
 * @typedef {MessageCopy & Reports} Case a message and its reports
 * @typedef {Message & {name: string, content: string, files: string[]}} ContextMessage
 * @typedef {{name: string, portraitUri: string, file: string | null, profile?: Profile}} Appearance
 * @typedef {{id: string, user: {id: string, name: string}, copies: Appearance[]} & Reports} PersonCase
 */

/**
 * @typedef {{name: string, type: string, value: any, default: any, choices?: string[], isHidden: boolean,
 *   isEditable: boolean}} Setting
 * @typedef {{webhook: string, lag: number, waiting: number, failing: number, error?: string,
 *   set_aside: number}} Webhook
 * @typedef {{path: string, doc: string, isChange: boolean,
 *   parameters: {name: string, doc: string, required: boolean, isJson: boolean}[]}} ApiCall
 * @typedef {object} Entry of the audit log
 * @property {number} at
 * @property {string} who
 * @property {string} via
 * @property {string} [address]
 * @property {string} node
 * @property {string} action
 * @property {string} [app]
 * @property {string} target
 * @property {boolean} isChange
 * @property {string} [failed]
 */

/**
 * @typedef {{messages: number, activeUsers: number, newUsers: number, fileBytes: number, callMinutes: number}} Figures
 * @typedef {Figures & {day: string}} UsageDay
 */

/**
 * The answer of each operation that has one.
 *
 * @typedef {{
 *   'sign-in.options': {provider: boolean},
 *   'sign-in.link': {token: string},
 *   'sign-in.begin': {url: string, flow: string},
 *   'sign-in.finish': {token: string},
 *   'session': Session,
 *   'logins.list': {logins: Login[]},
 *   'logins.link': {link: string, login: Login},
 *   'overview': Overview,
 *   'history': History,
 *   'users.list': {users: User[], next?: unknown},
 *   'users.show': UserDetails,
 *   'users.friends': {users: {id: string, name: string, since: number}[], next?: unknown},
 *   'users.penalties': {penalties: Ends[]},
 *   'users.invite': {invitations: Invitation[], expires: number},
 *   'users.export': {items: object[], next?: unknown, unreachable: string[]},
 *   'push.test': {results: {service: string, device: string, accepted: boolean, gone: boolean, answer: string}[]},
 *   'groups.list': {groups: Group[], next?: unknown},
 *   'groups.show': {group: Group, isMuted: boolean, hosted: Hosted | null, subject?: Subject | null, members: Member[],
 *   outsiders?: Penalties[], next?: unknown},
 *   'rooms.list': {rooms: Room[], next?: unknown},
 *   'rooms.show': RoomDetails,
 *   'rooms.messages': {messages: Message[], next?: unknown},
 *   'reports.list': {cases: Case[], next?: unknown},
 *   'reports.people': {cases: PersonCase[], next?: unknown},
 *   'reports.context': {reader: {id: string, name: string} | null, before: ContextMessage[], after: ContextMessage[]},
 *   'messages.find': {messages: Message[], next?: unknown, isPartial: boolean, refusals: Refusal[],
 *   unreachable: string[]},
 *   'messages.why': Why,
 *   'messages.content': PushTexts & {content: string, edited?: number, reactions?: Reaction[]},
 *   'usage.get': {days: UsageDay[], total: Figures, unreachable: string[]},
 *   'apps.show': {key: string, isStored: boolean, settings: Setting[], webhooks: Webhook[], warnings?: string[],
 *     lacksRelay: boolean},
 *   'apps.secrets': {secret: string, settings: Setting[]},
 *   'apps.create': {key: string, secret: string},
 *   'apps.set': {unreachable?: string[]},
 *   'apps.rotate': {secret: string, unreachable?: string[]},
 *   'words.list': {words: {word: string, replacement?: string}[]},
 *   'webhooks.test': {error?: string, millis: number},
 *   'events.list': {events: {id: string, webhook: string, age: number, reason: string}[], next?: unknown},
 *   'api.list': {subjects: {title: string, calls: ApiCall[]}[]},
 *   'api.call': {status: number, body: string},
 *   'audit.list': {entries: Entry[], next?: unknown},
 * }} Answers
 */

export {};
