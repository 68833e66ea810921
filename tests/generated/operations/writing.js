/** Notes in the model what becomes of a text or a message. All entry points use these functions. */

import { MAYBE, NO, YES, agreed, and, not, truth } from '../model/logic.js';
import { Message, audienceBetween } from '../model/model.js';
import { directedRule, isCensored, isOmitted, strongest, wordRules, writingRules } from '../model/rules.js';

/**
 * Sends a request that contains `text`.
 *
 * A text that a rule forbids counts as refused whatever the answer is, so the readers decide whether the rule has held.
 * Rules and audience are asked before and after the request, because another operation can change them meanwhile.
 *
 * @param {{node: object, rules?: () => object[], audience?: () => Map<object, number>}} context
 * @param {() => Promise<import('../clients/outcome.js').Outcome>} request
 */
export async function write(step, text, { node, rules = () => [], audience = () => new Map() }, request) {
  const ask = () => ({
    rules: [...rules(), ...wordRules(step.model, node, text)],
    audience: audience(),
    isCensored: isCensored(step.model, node, text),
  });
  const before = ask();
  const outcome = await request();
  const after = ask();
  const rule = strongest(
    before.rules.map((one, index) => ({ ...one, applies: agreed(one.applies, after.rules[index].applies) })),
  );
  text.audience = audienceBetween(before.audience, after.audience);
  text.isCensored = before.isCensored && after.isCensored;
  text.accepted = rule.applies === YES ? NO : outcome.done;
  if (rule.applies === YES) {
    text.refusal = rule.reason;
    text.steps.unshift(...rule.steps);
  }
  return { outcome, isAllowed: rule.applies === NO };
}

export function newMessage(step, from, conversation, node) {
  const message = new Message(step, from, conversation, node);
  message.isPending = true;
  step.model.messages.push(message);
  return message;
}

/**
 * Sends the request that stores `text` as the body of its message. The outcome has the message's `id`.
 *
 * @param {{node: object, only?: object[], byClient?: boolean, isOrdinary?: boolean, ownRules?: () => object[]}} context
 *   `only`: the receivers of a directed message. `isOrdinary`: only a rule may refuse it. `ownRules`: the rules
 *   of this request, such as those of a call of the back end
 */
export async function store(step, text, { node, only, byClient, isOrdinary, ownRules = () => [] }, request) {
  const { model } = step;
  const { message, author } = text;
  const full = () => ({ reason: 'a full node has accepted', applies: truth(node.state === 'full'), steps: [] });
  const clientRules = () => [
    model.policy.rule('directed', only && !text.isAnswer),
    directedRule(model, node, author, message.conversation, only),
    ...writingRules(model, node, author, message.conversation),
  ];
  const rules = () => [full(), ...(byClient ? clientRules() : []), ...ownRules()];
  const isKept = (account) =>
    byClient && only && account !== author ? not(isOmitted(model, node, author, account)) : YES;
  const audience = () => {
    const all = [...model.audience(message.conversation, only && [...only, author])];
    return new Map(all.map(([account, value]) => [account, and(value, isKept(account))]));
  };
  const webhook = model.fact('webhook');
  const hadWebhook = webhook.at(node);
  const blocks = model.accounts
    .map((account) => [account, model.fact('blocks', account, author)])
    .filter(([, fact]) => byClient && fact.at() === YES);
  const { outcome, isAllowed } = await write(step, text, { node, rules, audience }, request);
  if (isOrdinary && isAllowed && outcome.done === NO && !outcome.isBusy)
    step.violation('a message is refused without a reason', `${outcome}`);
  text.isLate = !byClient && outcome.done === MAYBE;
  if (outcome.done === MAYBE) message.isPending = true;
  if (!message.body) {
    const hasEvent = agreed(hadWebhook, webhook.at(node));
    Object.assign(message, {
      body: text,
      node,
      byClient,
      hasEvent,
      blocks: new Map(blocks.map(([account, fact]) => [account, fact.step])),
      receivers: only,
      isPending: outcome.done === MAYBE,
    });
    message.id ??= outcome.body?.id;
  }
  return outcome;
}
