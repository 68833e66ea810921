/** Reports of messages. A case has a copy of its message. */

import { Field } from './fields.js';
import { NO, and, is, not, or } from './logic.js';

const REASON_LIMIT = 500;

/**
 * The reason that `reporter` has given. A later report of the same message replaces it. Only operators and the back end
 * see it.
 */
export function reasonField(model, reporter, message) {
  return new Field(model, ['report', reporter], message.body.marker, {
    role: 'reason of a report',
    limit: REASON_LIMIT,
    isShownTo: (viewer) => (viewer ? NO : not(message.from.erased)),
    isPrivate: true,
  });
}

/** The fields of the reasons of all users. */
export const reasonsFor = (model, message) => model.accounts.map((account) => reasonField(model, account, message));

/** Whether a message has a case. A recall does not end it, but the erasure of the author or of all reporters does. */
export function hasCase(model, message) {
  return and(not(message.from.erased), or(...reasonsFor(model, message).map(({ fact }) => not(is(fact.value, NO)))));
}
