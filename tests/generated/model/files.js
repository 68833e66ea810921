/** What becomes of a file whose link is in messages. */

import { MAYBE, NO, YES, and, not, or } from './logic.js';
import { hasCase } from './reports.js';

/** The messages of other users neither keep nor end a file. */
const ownMessages = (model, file) => model.messages.filter((one) => one.file === file && one.from === file.owner);

const isStored = ({ body }) => and(body.accepted, not(body.repeats));
/** No edit of the test has a link. */
const isEdited = ({ edits }) => or(...edits.map(({ accepted }) => accepted));
const hasLostLink = (message) => or(message.recalled, isEdited(message));
/** The documentation leaves open whether the deletion of a message ends a link that an edit has removed from it. */
const isModerated = (message) => and(message.moderated, or(not(isEdited(message)), MAYBE));

/**
 * Whether the link has ended with its messages. A deletion of the file, or the erasure of its owner, changes
 * `file.exists` instead.
 */
export function hasEnded(model, file) {
  const messages = ownMessages(model, file);
  const any = (holds) => or(...messages.map((message) => and(isStored(message), holds(message))));
  const isShown = any((message) => not(hasLostLink(message)));
  return or(any(isModerated), and(any(hasLostLink), not(isShown)));
}

/** Whether a file is neither deleted nor ended. */
export const isAlive = (model, file) => and(file.exists.value, not(hasEnded(model, file)));

/** Whether the report of a message keeps the bytes of its file. */
function keepsFile(model, message) {
  if (message.wasReportedWithFile && hasCase(model, message) === YES) return YES;
  // A report can come too late for the bytes. After the erasure of all reporters, the copy stays for at least a minute.
  return message.copy ? MAYBE : NO;
}

/** Whether a report keeps the bytes of a file whose link has ended. */
export const isHeld = (model, file) => or(...ownMessages(model, file).map((message) => keepsFile(model, message)));

/** The steps that have sent the link, or have changed a message with it. */
export const stepsWithLink = (model, file) =>
  model.messages.filter((message) => message.file === file).flatMap(({ steps }) => steps);
