/** What forbids a client to write. Each function returns a list of rules, as `node` knows them now. */

import { MAYBE, NO, YES, and, not, or, truth } from './logic.js';
import { WORDS } from './markers.js';
import { KIND } from './model.js';
import { hasSubject, onlyReads } from './subjects.js';

/**
 * @typedef {object} Rule
 * @property {string} reason completes "a text that …"
 * @property {number} applies
 * @property {object[]} steps the steps that have made the rule
 * @property {boolean} [isSecret] `permission` must not reveal it
 */

const NON_MEMBER = 'a non-member has written';
const NO_FRIEND = 'is not from a friend';

export const rule = (reason, applies, ...facts) => ({ reason, applies, steps: facts.map((fact) => fact.step) });

const secret = (one) => ({ ...one, isSecret: true });

/** A rule that the documentation leaves open. The node may refuse the request or not. */
export const doubt = (applies) => rule('', and(MAYBE, applies));

/** A doubt about accounts that are removed, or not registered. */
export function absence(model, node, accounts) {
  return doubt(
    or(
      ...accounts.flatMap((account) => [
        model.fact('removed', account).at(node),
        not(model.fact('registered', account).at(node)),
      ]),
    ),
  );
}

/** The back end cannot make a removed user an owner or a friend. */
export function removalRules(model, node, accounts) {
  return accounts
    .map((account) => model.fact('removed', account))
    .map((fact) => rule('is for a removed user', fact.at(node), fact));
}

/** The rules for a private message or an invitation. */
export function contactRules(model, node, from, to) {
  const blocks = model.fact('blocks', to, from);
  const hasList = model.fact('has a white list', to);
  const listed = model.fact('lists', to, from);
  const muted = model.fact('muted', from);
  const friendsOnly = model.fact('friends only');
  const friends = model.friendship(from, to);
  // The documentation leaves open whether these rules apply to notes to oneself.
  const bound = `${from}` === `${to}` ? MAYBE : YES;
  return [
    secret(rule('its receiver has blocked', and(bound, blocks.at(node)), blocks)),
    secret(rule('a white list excludes', and(bound, hasList.at(node), not(listed.at(node))), hasList, listed)),
    rule('a muted user has written', and(bound, muted.at(node)), muted),
    rule(NO_FRIEND, and(bound, friendsOnly.at(node), not(friends.at(node))), friendsOnly, friends),
  ];
}

/** The rules for a message, or for a change of one. */
export function writingRules(model, node, from, conversation) {
  if (conversation.kind === KIND.private) return contactRules(model, node, from, conversation.address(from).target);
  const member = model.membership(from, conversation);
  const banned = model.fact('banned from', from, conversation);
  const muted = model.fact('muted in', from, conversation);
  const reads = onlyReads(model, from, conversation);
  return [
    conversation.hasMembers
      ? rule(NON_MEMBER, not(member.at(node)), member)
      : rule('a banned user has written', banned.at(node), banned),
    rule('a muted user has written', muted.at(node), muted),
    rule('a reader has written', reads.at(node), reads),
    secret((conversation.kind === KIND.discussion ? discussionRule : pairRule)(model, node, from, conversation)),
  ];
}

/** The rules of `messages/send`. Its sender needs no membership and no friendship. */
export function plainSendingRules(model, node, from, conversation) {
  const isWaived = ({ reason }) => [NON_MEMBER, NO_FRIEND].includes(reason);
  const denials = ['banned', 'removed'].map((name) => model.fact(name, from));
  return [
    ...writingRules(model, node, from, conversation).filter((one) => !isWaived(one)),
    ...denials.map((fact) => rule('is from a banned or removed user', fact.at(node), fact)),
  ];
}

/**
 * Whether `from` reaches nobody but blockers among the members for whom `sees` holds. A session can have registered a
 * user.
 */
function reachesOnlyBlockers(model, node, from, conversation, sees) {
  const others = model.accounts.filter((account) => account !== from);
  const isReader = (one) => and(model.membership(one, conversation).at(node), sees(one));
  const anyReader = (is) => or(NO, ...others.map((one) => and(isReader(one), is(one))));
  const blocks = (one) => model.fact('blocks', one, from).at(node);
  const isInactive = (one) => or(model.fact('banned', one).at(node), absence(model, node, [one]).applies);
  return and(anyReader(blocks), not(anyReader((one) => not(or(blocks(one), isInactive(one))))));
}

/** A block also stops a discussion in which no other active member remains. */
function discussionRule(model, node, from, conversation) {
  const applies = reachesOnlyBlockers(model, node, from, conversation, () => YES);
  return rule('all other active members have blocked', applies);
}

/** A block also stops a group of two that has a subject. Readers do not count. */
function pairRule(model, node, from, conversation) {
  const reason = 'the only other member has blocked';
  const obeysBlocks = hasSubject(model, conversation, node);
  if (obeysBlocks === NO) return rule(reason, NO);

  const others = model.accounts.filter((account) => account !== from);
  const isIn = (one) =>
    and(model.membership(one, conversation).at(node), not(onlyReads(model, one, conversation).at(node)));
  const isAlone = (one) => and(isIn(one), ...others.filter((other) => other !== one).map((other) => not(isIn(other))));
  const isBlocked = or(...others.map((one) => and(isAlone(one), model.fact('blocks', one, from).at(node))));
  return rule(reason, and(obeysBlocks, isBlocked));
}

/** A directed message omits the receivers who have blocked its sender. */
export const isOmitted = (model, node, from, receiver) => model.fact('blocks', receiver, from).at(node);

/** It is refused if no other member remains. */
export function directedRule(model, node, from, conversation, receivers = []) {
  const others = receivers.filter((one) => one !== from);
  const anyMember = (is) => or(NO, ...others.map((one) => and(model.membership(one, conversation).at(node), is(one))));
  const omitted = (one) => isOmitted(model, node, from, one);
  return rule('all selected members have blocked', and(anyMember(omitted), not(anyMember((one) => not(omitted(one))))));
}

/**
 * A change of a directed message, or of one in a discussion, has to reach an active member who sees the message. The
 * model does not always know whom its stored copy lists. Members who joined later get a recall, too.
 */
export function changeRule(model, node, from, { conversation, receivers, body, from: sender }, { isRecall } = {}) {
  const reason = 'all readers of the message have blocked';
  const heedsBlocks = receivers ? conversation.hasMembers : conversation.kind === KIND.discussion && !isRecall;
  if (!heedsBlocks) return rule(reason, NO);

  const sees = (one) => {
    if (receivers && one !== sender && !receivers.includes(one)) return NO;
    if (body.repeats !== NO) return MAYBE;
    const hasReceived = body.audience.get(one) ?? NO;
    return receivers || one === sender ? or(MAYBE, hasReceived) : hasReceived;
  };
  return rule(reason, reachesOnlyBlockers(model, node, from, conversation, sees));
}

/** The rules for the words of a text. `before_send` sees only messages and edits. */
export function wordRules(model, node, text) {
  const blocking = model.fact('word', WORDS.blocking);
  const isChecked = model.hasBeforeSend && ['message', 'piece', 'edit'].includes(text.role);
  return [
    rule('has a blocking word', text.word === WORDS.blocking ? blocking.at(node) : NO, blocking),
    rule('before_send refuses', truth(isChecked && text.word === WORDS.vetoed)),
  ];
}

/** Whether the word of a text has to be replaced. A key keeps its word, because it would otherwise be another key. */
export function isCensored(model, node, text) {
  const isReplaced = model.policy.hasMask || model.fact('word', WORDS.replaced).at(node) === YES;
  return !text.isKey && text.word === WORDS.replaced && isReplaced;
}

/** The rule that applies most certainly. */
export function strongest(rules) {
  return rules.reduce((best, next) => (next.applies > best.applies ? next : best), rule('', NO));
}
