/**
 * Implements the API of RongIMLib 2.x with hongyan.js, here called the engine. The next script of a page uses the globals `RongIMLib`
 * and `RongIMClient` at once, so `tools/` joins this module and its imports into a single classic script, `RongIMLib.js`.
 *
 * The builds of 2.x differ. This API supports pages for all of them: values and callbacks are those of
 * 2.0.6, classes and methods those of all builds up to 2.9.2, and arguments are checked only where all builds do
 * so. docs/rongimlib.md lists the differences from the original.
 */

import { RongIMClient } from './client.js';
import { connection } from './connection.js';
import { enumerations } from './enumerations.js';
import { ErrorCode } from './error-codes.js';
import { MessageTag, ModelUtil, UnknownMessage, baseClasses, messageClasses } from './message-classes.js';
import { Conversation, Discussion, Group, MentionedInfo, Message, UserInfo, records } from './objects.js';
import { MessageIdHandler } from './sending.js';

/** @type {any} */
const root = globalThis;

// RongEmoji.js may have created `RongIMLib` already.
const RongIMLib = Object.assign(root.RongIMLib ?? {}, enumerations, messageClasses, baseClasses, records, {
  ErrorCode,
  UnknownMessage,
  MessageTag,
  MessageIdHandler,
  ModelUtil,
  Message,
  Conversation,
  Discussion,
  Group,
  UserInfo,
  MentionedInfo,
  RongIMClient,
  // Internal in the original, but pages read the user's id from it.
  Bridge: { _client: { get userId() { return connection.userId; } } },
});
root.RongIMLib = RongIMLib;
root.RongIMClient = RongIMClient;

export default RongIMLib;
