/** Timeouts, delays and intervals of the session, in milliseconds. */
export const TIMING = {
  /** Until a WebSocket is open. */
  openTimeout: 5000,
  /** From `hello` to `welcome`, or to a part of it. */
  welcomeTimeout: 10_000,
  /** From a request to the start of `pongTimeout`, if the server has sent nothing. The `ping` leaves after half of this time. */
  responseTimeout: 5000,
  /** From `ping` to the next data from the server. Unanswered data extends it: see keepalive.js. */
  pongTimeout: 10_000,
  /** From `ping` to a second connection, if the user is waiting. Unanswered data extends it: see keepalive.js. */
  probeDelay: 1500,
  /** Entries are acknowledged after this delay at the latest. */
  ackDelay: 100,
  /** Before the n-th retry, the client waits a random time of up to `retryDelay` · 2ⁿ⁻¹, at most `maxRetryDelay`. */
  retryDelay: 500,
  maxRetryDelay: 20_000,
  /** After a connection of this duration, the retry delay starts at `retryDelay` again. */
  stableAfter: 10_000,
  /** A session on a fallback transport returns to a better one that has worked before, after this delay. */
  upgradeDelay: 60_000,
  /** Until `getToken` has returned. */
  tokenTimeout: 20_000,
  /** Pause after the server has refused a new JWT. Doubles with each: see renewal.js. */
  renewalDelay: 1000,

  /** How long the server may delay the response to a poll. */
  pollWait: 25_000,
  /** Longest pause between two polls of a tab whose polls must not wait: see poll-slots.js. */
  maxPollPause: 1000,
  /** A request of a polling session fails if nothing arrives for this time, in addition to `pollWait` and the time for its body. */
  requestTimeout: 10_000,
  /** Before a request is repeated, the client waits 50 to 100 % of this time. Doubles with each retry. */
  requestRetryDelay: 250,

  /** If a node has not opened the connection or answered `hello` after this delay, the client tries the next node as well. */
  attemptDelay: 400,
  /** Upper limit of this delay for distant nodes. */
  maxAttemptDelay: 1000,
  /** A server can still process an abandoned `hello` during this time, and then ends a newer session of the device. */
  abandonedHello: 30_000,
  /** Stored nodes expire after this time. */
  nodesMaxAge: 24 * 3_600_000,
  /** Measurements that are more recent than this are not repeated when a page connects. */
  measurementMaxAge: 600_000,
  /** From `welcome` to the first measurement, so that it does not compete with a page that is loading. */
  measureDelay: 1000,
  /** Average time between two measurements of a session. */
  measureInterval: 3_600_000,
  /** Average time from the failure of a node to the next measurement. Doubles with each failure, up to `measureInterval`. */
  measureAfterFailure: 60_000,
  /** Shortest time between two measurements if the network changes repeatedly. */
  minMeasureInterval: 30_000,
  /** The session moves to a nearer node when no frames were exchanged for this time … */
  idleBeforeMove: 1500,
  /** … and at the latest after this time. */
  maxMoveDelay: 30_000,
  /** If the old connection closes while the session moves, the state changes to `connecting` only after this time. */
  moveGrace: 1000,
  /** Timeout of the request for the list of nodes. */
  listTimeout: 5000,
  /** Timeout of a measurement, which consists of several round trips to each node. */
  measureTimeout: 1500,
};
