/**
 * The types of the element's interface. docs/element.md explains them.
 */

/** @typedef {import('../../sdk/js/host/types.js').Message} Message */
/** @typedef {import('../../sdk/js/host/types.js').Subject} Subject */

/**
 * A function that the attribute `disable` can switch off.
 *
 * @typedef {'new-chat' | 'search' | 'settings' | 'header' | 'options' | 'files' | 'voice' | 'emoji' | 'reply'
 *   | 'forward' | 'edit' | 'reactions' | 'recall' | 'delete' | 'sound' | 'notifications' | 'contacts'
 *   | 'calls' | 'pins' | 'link-previews' | 'select' | 'replies' | 'polls'} Feature
 */

/**
 * A conversation: one of these ids.
 * @typedef {{with?: string, group?: string, discussion?: string, room?: string, system?: string}} Address
 */

/**
 * The attributes, for frameworks that check them. No line begins with a quoted name, because tsc would copy the star
 * before it into the declaration. `look` is accepted, and has no effect.
 *
 * @typedef {Address & {
 *   url?: string, token?: string, floating?: boolean, remember?: boolean, greeting?: string, 'join-url'?: string,
 *   layout?: 'default' | 'compact', lang?: string, theme?: 'light' | 'dark' | 'auto', disable?: string, label?: string,
 *   look?: string, 'room-title'?: string, 'chat-title'?: string, 'chat-picture'?: string,
 *   count?: 'default' | 'all', 'logout-form'?: string,
 * }} Attributes
 */

/**
 * The properties that are no attributes.
 *
 * @typedef {Pick<import('./element.js').HongyanChat, 'getToken' | 'getUsers' | 'renderers' | 'subject' | 'prepare'
 *   | 'actions' | 'texts' | 'visible' | 'offlineUser' | 'push' | 'getTranslation' | 'getTranscript'>} Properties
 */

/**
 * What a function of the site can return: its result, a response with the result as its body, or a promise of either.
 *
 * @template T
 * @typedef {T | Response | Promise<T | Response>} Result
 */

/** @typedef {() => Result<string | {token: string}>} GetToken */

/** @typedef {(ids: string[]) => Result<User[] | {users: User[]}>} GetUsers */

/**
 * Translates the words of a message into the chat's language.
 *
 * @typedef {(request: {text: string, language: string, message: Message}) => Result<string | {text: string}>} GetTranslation
 */

/**
 * Returns the words of a voice message. `url` is the link of a file on the node, or a `data:` URL.
 *
 * @typedef {(request: {url: string, language: string, message: Message}) => Result<string | {text: string}>} GetTranscript
 */

/**
 * Texts by their keys. A text is a string, or its forms by the categories of `Intl.PluralRules`.
 *
 * @typedef {Record<string, string | ({other: string} & Partial<Record<Intl.LDMLPluralRule | 'you', string>>)>} OwnTexts
 */

/** @typedef {{id: string, name?: string, portrait?: string}} User */

/**
 * Draws the messages of one class. The content is any JSON that a user has sent.
 *
 * @typedef {object} Renderer
 * @property {(message: Message) => Node | string | null} render null: the chat draws it
 * @property {(message: Message) => string} [preview] returns a one-line summary for the list of chats, quotes and
 *   notifications
 * @property {(node: Node | string, message: Message) => void} [removed] what `render` has returned has left the page
 */

/**
 * The site's own entry in the menu of a message.
 *
 * @typedef {object} MessageAction
 * @property {string} label
 * @property {(message: Message, conversation: Address) => unknown} run
 * @property {(message: Message, conversation: Address) => unknown} [shows] returns whether the menu has the entry;
 *   default: always
 */

/**
 * The site's own entry in the menu of a conversation, or beside its text field.
 *
 * @typedef {object} ConversationAction
 * @property {string} label
 * @property {(conversation: Address) => unknown} run
 * @property {(conversation: Address) => unknown} [shows] returns whether the menu has the entry; default: always
 */

/** @typedef {{message?: MessageAction[], conversation?: ConversationAction[], composer?: ConversationAction[]}} Actions */

/**
 * How the device gets notifications: with Web Push, or as a native app.
 *
 * @typedef {{serviceWorker: string | ServiceWorkerRegistration, url?: string, preview?: boolean}} WebPush
 * @typedef {{service: 'apns' | 'fcm' | 'gateway', token: string, sandbox?: boolean, appId?: string,
 *   preview?: boolean}} NativePush
 * @typedef {WebPush | NativePush} Push
 */

/** @typedef {'idle' | 'connecting' | 'connected' | 'waiting' | 'failed'} State */

/** @typedef {'dialing' | 'ringing' | 'connecting' | 'connected' | 'reconnecting' | 'ended'} CallState */

/**
 * The `detail` of each event, by its name.
 *
 * @typedef {object} Events
 * @property {{user: string}} ready
 * @property {{state: State}} state
 * @property {{code: string, message: string}} error
 * @property {{total: number}} unread
 * @property {Message} message
 * @property {Address} conversation
 * @property {{expanded: boolean}} toggle
 * @property {{canGoBack: boolean}} navigation
 * @property {{user: string, conversation: Address}} person
 * @property {Address & {state: CallState, video: boolean}} call
 */

export {};
