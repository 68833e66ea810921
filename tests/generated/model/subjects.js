/** Groups with a subject. They are plain groups with an open history. */

import { Field } from './fields.js';
import { MAYBE, NO, YES, is, not } from './logic.js';

/** The limits of the parts of a subject, in characters. */
export const SUBJECT_PARTS = { title: 128, text: 1000, picture: 2048, link: 2048 };

/** The subject is one value. Its marker is in the `part` that a call has chosen. */
export function subjectField(model, group, part = 'title') {
  const isShownTo = (viewer) => (viewer ? model.membership(viewer, group).value : YES);
  return new Field(model, ['subject', group], 'subject', {
    role: 'subject of a group',
    limit: SUBJECT_PARTS[part],
    isShownTo,
    group,
  });
}

/** The fact that the account has the role `read`. It outlasts a leave. */
export const onlyReads = (model, account, group) => model.fact('only reads', account, group);

/** Whether a group has a subject: as `node` knows it now, or without a node in the end. */
export function hasSubject(model, group, node) {
  if (!group.isPrepared) return NO;
  const { fact } = subjectField(model, group);
  return not(is(node ? fact.at(node) : fact.value, NO));
}

/**
 * Lets an account that joins a prepared group see its earlier messages, except those for others and those that an
 * erased user of its id has seen.
 */
export function openHistory(model, account, group) {
  for (const { message, audience } of model.texts.values()) {
    if (message?.conversation !== group) continue;

    const isTaken = [...audience].some(([one, sees]) => one.id === account.id && sees === YES);
    const isForOthers = message.receivers?.every(({ id }) => id !== account.id);
    if (!isTaken && !isForOthers) audience.set(account, MAYBE);
  }
}
