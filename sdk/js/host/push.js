/** Ends the push registration of a device, also without a session. */

export { endPush, pushUser, RegistrationStore, unregisterOverHttp } from '../push/memory.js';
