/** The session, for a host that connects before it has loaded the chat. */

import { Link as BareLink } from '../link.js';

export { CONVERSATION_EVENTS } from '../events.js';
export { nodeUrl } from '../link.js';
export { withoutOptions } from '../outgoing.js';
export { Retry } from '../retry.js';
export { socketUrl } from '../transports.js';

/** A link that can be used without a client. It is a class of its own, so other platforms do not carry its methods. */
export class Link extends BareLink {
  get state() {
    return this.driver.state;
  }

  /** The id of the user; null until the first session has begun. */
  get user() {
    return this.driver.session.user;
  }

  /** The token of the newest `connect`, or the one that has replaced it; undefined after `disconnect`. */
  get token() {
    return this.driver.token;
  }

  /** The error for which the SDK is asking `getToken`; null: the node has not refused the token. */
  get tokenRefusal() {
    return this.driver.session.tokenRefusal;
  }

  /** What the token allows, and when it expires. */
  get rights() {
    return this.driver.session.rights;
  }

  /** How long a call rings, ms; undefined: the app has no calls. */
  get ringTime() {
    const { calls } = this.driver.session;
    return calls ? calls.ring * 1000 : undefined;
  }

  /** The node's time, ms. */
  now() {
    return Date.now() + this.driver.clockOffset;
  }

  /** @param {any} frame a request of docs/protocol.md, without `r` @returns {Promise<any>} the `ok` frame */
  request(frame) {
    return this.driver.request(frame);
  }

  /** Changes the option `keepPush`. @param {boolean} keepsPush */
  keepPush(keepsPush) {
    this.driver.keepPush(keepsPush);
  }

  /** Stores the sends of a user who has no token yet. @param {{user: string, app: string}} account */
  expect(account) {
    this.driver.expect(account);
  }

  /** Ends `expect`, if no session has followed. The sends stay in the storage. Call `disconnect` first. */
  stopExpecting() {
    this.driver.stopExpecting();
  }

  /** With `keepUnsent`, messages wait for the user's next session in this browser. */
  disconnect({ keepUnsent = false } = {}) {
    this.driver.disconnect(keepUnsent);
  }
}
