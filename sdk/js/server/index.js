/** `hongyan/server`: what a back end in Node.js needs. It uses the app's secret, so it is not for browsers. */

export { Backend } from './backend.js';
export { CallError } from './call-error.js';
export { messageText } from './message-text.js';
export { WebhookError } from './webhook.js';
export * from './events.js';
export * from './types.js';

/** @typedef {import('./call-error.js').ErrorKind} ErrorKind */
/** @typedef {import('./token.js').Scope} Scope */
/** @typedef {import('./token.js').TokenOptions} TokenOptions */
/** @typedef {import('./backend.js').BackendOptions} BackendOptions */
