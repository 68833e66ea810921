/** What the entry point of each platform exports besides its client. */

export { applyAmendment } from '../amendments.js';
export { answerOf, cardOf } from '../cards.js';
export { previewOf } from '../previews.js';
export { HongyanError } from '../errors.js';
export { VERSION } from '../link.js';
export { pollOf } from '../polls.js';
export { readNotification } from '../push/notification.js';
export { smallestUlid, ulidTime } from '../ulid.js';
export { AbortController } from './globals.js';

/** @typedef {import('./client.js').Options} Options */
/** @typedef {import('./uploads.js').UploadOptions} UploadOptions */
/** @typedef {import('../hongyan.js').Message} Message */
/** @typedef {import('../hongyan.js').Conversation} Conversation */
/** @typedef {import('../hongyan.js').Amendment} Amendment */
/** @typedef {import('../hongyan.js').MessageRef} MessageRef */
/** @typedef {import('../hongyan.js').Welcome} Welcome */
/** @typedef {import('../hongyan.js').Events} Events */
/** @typedef {import('../hongyan.js').State} State */
/** @typedef {import('../hongyan.js').Attribute} Attribute */
/** @typedef {import('../hongyan.js').NewPoll} NewPoll */
/** @typedef {import('../hongyan.js').Poll} Poll */
/** @typedef {import('../hongyan.js').Profile} Profile */
/** @typedef {import('../hongyan.js').MessageQuery} MessageQuery */
/** @typedef {import('../hongyan.js').PushNotification} PushNotification */
/** @typedef {import('../hongyan.js').MessageCard} MessageCard */
/** @typedef {import('../hongyan.js').CardAnswer} CardAnswer */
/** @typedef {import('../hongyan.js').Card} Card */
/** @typedef {import('../hongyan.js').CardChanges} CardChanges */
/** @typedef {import('../hongyan.js').Contact} Contact */
/** @typedef {import('../hongyan.js').ContactRequest} ContactRequest */
/** @typedef {import('../hongyan.js').ContactSettings} ContactSettings */
/** @typedef {import('../hongyan.js').GroupChanges} GroupChanges */
/** @typedef {import('../hongyan.js').GroupPermissions} GroupPermissions */
/** @typedef {import('../hongyan.js').GroupPreview} GroupPreview */
/** @typedef {import('../hongyan.js').HostedGroup} HostedGroup */
/** @typedef {import('../hongyan.js').Member} Member */
