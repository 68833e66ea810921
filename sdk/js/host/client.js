/** The methods of the SDK, which attach to the link of a host. */

export { Client } from '../api/client.js';
export { readNotification } from '../push/notification.js';
