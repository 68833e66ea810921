/** Texts, permissions, links and pins of hosted groups. And malformed frames, which must change nothing. */

import {
  GROUP_FIELDS,
  MEMBER_FIELDS,
  PERMISSIONS,
  Roles,
  groupField,
  memberField,
  remarkField,
} from '../model/hosted.js';
import { MAYBE, NO, YES, and, not, or, truth } from '../model/logic.js';
import { doubt, rule } from '../model/rules.js';
import { isCertainlyVisible } from '../model/visibility.js';
import { act, anyValue, forCallers, inHostedGroup, otherWho, overwriting, setting } from './acting.js';
import { VALUES } from './inputs.js';

/** Random values for the permissions, each with this probability. */
export function anyPermissions(random, probability) {
  const chosen = Object.entries(PERMISSIONS).filter(() => random.chance(probability));
  return Object.fromEntries(chosen.map(([name, { values }]) => [name, random.pick(values)]));
}

/** Permissions as the server API writes them. */
export function numbered(permissions) {
  return JSON.stringify(
    Object.fromEntries(
      Object.entries(permissions).map(([name, value]) => [
        PERMISSIONS[name].key,
        PERMISSIONS[name].values.indexOf(value),
      ]),
    ),
  );
}

export async function changeLink(step, caller, group, action) {
  const { model, subject } = step;
  const roles = new Roles(model, group, caller.node);
  const fact = model.fact('link', group);
  const isAllowed = action === 'get' ? roles.may(subject, 'invite') : roles.ownerOrManager(subject);
  const rules = [
    rule('lacks the permission', not(isAllowed)),
    doubt(not(roles.may(subject, 'invite'))),
    doubt(model.fact('muted in', subject, group).at(caller.node)),
  ];
  const { outcome, done } = await act(step, caller, {
    frame: { t: 'hosted_link', target: group.target, action },
    group,
    rules,
  });
  if (outcome.isOk && done === NO && outcome.body.link)
    step.violation('a user gets a link without the permission', `${subject}`, ...group.steps);
  if (done === NO) return;
  const code = outcome.body?.link;
  const isNew = code && !group.links.some((link) => link.code === code);
  if (isNew) group.links.push({ code, by: subject });
  // A request without an answer may have made this link, before some removals.
  const bars =
    isNew && action === 'get' && fact.value === MAYBE
      ? model.accounts.map((account) => [model.fact('barred', account, group, code), MAYBE])
      : [];
  await step.change(caller.node, [[fact, outcome.isOk ? code || NO : MAYBE], ...bars], () => outcome);
}

/** The rules for a client's text in a group. The documentation leaves open whether a mute forbids to clear one. */
function muteRules({ model, subject }, node, group, input) {
  const mutedHere = model.fact('muted in', subject, group);
  return [rule('a muted user has written', and(mutedHere.at(node), input.text ? YES : MAYBE), mutedHere)];
}

/** Frames that would change something, if a node overlooked a wrong type. */
function anyFrame(step, { target }) {
  const user = step.other().id;
  return step.random.pick([
    { t: 'friend_add', user },
    { t: 'friend_remove', users: [user] },
    { t: 'friend_set', user, set: { remark: '' } },
    { t: 'card_set', set: { visibility: 'everybody' } },
    { t: 'request_answer', request: step.random.pick([...step.model.requests.keys()]) ?? 'unknown', accept: true },
    { t: 'hosted_invite', target, users: [user] },
    { t: 'hosted_remove', target, users: [user] },
    { t: 'hosted_transfer', target, user },
    { t: 'hosted_managers', target, users: [user], on: true },
    { t: 'hosted_set', target, set: { permissions: { join: 'open' } } },
    { t: 'hosted_dismiss', target },
  ]);
}

export const HOSTED_SETTINGS = [
  ...forCallers({
    name: 'change a text of a group',
    weights: [3, 0.8],
    choose: inHostedGroup((roles, account) => roles.may(account, 'edit')),
    run(step, caller, group) {
      const { model, random, subject } = step;
      const name = random.pick(['announcement', ...Object.keys(GROUP_FIELDS)]);
      const input = anyValue(step, caller, groupField(model, group, name), caller.device ? subject : model.shop, {
        canClear: name !== 'name',
      });
      const values = { [name]: input.value };
      const fields = { name: values, topic: { groupExtProfile: JSON.stringify(values) } }[name] ?? {
        groupProfile: JSON.stringify(values),
      };
      const mayEdit = new Roles(model, group, caller.node).may(subject, 'edit');
      return act(step, caller, {
        frame: { t: 'hosted_set', target: group.target, set: name === 'topic' ? { attributes: values } : values },
        api: ['entrust/group/profile/update', { groupId: group.target, ...fields }],
        group,
        input,
        clientRules: [rule('lacks the permission', not(mayEdit)), ...muteRules(step, caller.node, group, input)],
        changes: () => [setting(input)],
        events: [['group.changed', [], () => truth(input.text)]],
      });
    },
  }),
  ...forCallers({
    name: 'change the permissions',
    weights: [1, 0.4],
    choose: inHostedGroup((roles, account) => roles.owner(account)),
    run(step, caller, group) {
      const { model, random, subject } = step;
      const permissions = { join: random.pick(PERMISSIONS.join.values), ...anyPermissions(random, 0.3) };
      return act(step, caller, {
        frame: { t: 'hosted_set', target: group.target, set: { permissions } },
        api: ['entrust/group/profile/update', { groupId: group.target, permissions: numbered(permissions) }],
        group,
        clientRules: [
          rule('is not from the owner', not(new Roles(model, group, caller.node).owner(subject))),
          ...muteRules(step, caller.node, group, {}),
        ],
        changes: () =>
          Object.entries(permissions).map(([name, value]) => [model.fact('permission', group, name), value]),
      });
    },
  }),
  ...forCallers({
    name: 'describe a member',
    weights: [2, 0.6],
    choose: inHostedGroup((roles, account) => roles.member(account)),
    run(step, caller, group) {
      const { model, random, subject } = step;
      const { node } = caller;
      const roles = new Roles(model, group, node);
      const account = random.chance(0.6) ? subject : otherWho(step, (other) => model.membership(other, group).value);
      const name = random.pick(['nickname', ...Object.keys(MEMBER_FIELDS)]);
      const input = anyValue(step, caller, memberField(model, group, account, name), account);
      const asOwner = and(roles.has('member_edit', 'owner', 'managers'), roles.owner(subject));
      // The documentation leaves open whether a manager describes the owner and other managers.
      const asManager = and(
        roles.has('member_edit', 'managers'),
        roles.ownerOrManager(subject),
        or(MAYBE, not(roles.ownerOrManager(account))),
      );
      const isKept = () => (model.membership(account, group).isShared ? YES : MAYBE);
      return act(step, caller, {
        frame: { t: 'hosted_member_set', target: group.target, user: account.id, set: { [name]: input.value } },
        api: ['entrust/group/member/set', { groupId: group.target, userId: account.id, [name]: input.value }],
        group,
        input,
        rules: [rule('describes a non-member', not(roles.member(account)))],
        clientRules: [
          rule('lacks the permission', not(or(truth(account === subject), asOwner, asManager))),
          ...muteRules(step, node, group, input),
        ],
        changes: () => [[...setting(input), isKept], ...overwriting(model, node, input.field.record, input.field.fact)],
        events: [['group.member_changed', [account], () => truth(input.text)]],
      });
    },
  }),
  ...forCallers({
    name: 'name a group for oneself',
    weights: [0.6, 0.3],
    choose: inHostedGroup((roles, account) => roles.member(account)),
    run(step, caller, group) {
      const { model, subject } = step;
      const input = anyValue(step, caller, remarkField(model, group, subject), subject);
      const ids = { groupId: group.target, userId: subject.id };
      return act(step, caller, {
        frame: { t: 'hosted_remark', target: group.target, text: input.value },
        api: input.text
          ? ['entrust/group/remarkname/set', { ...ids, remarkName: input.value }]
          : ['entrust/group/remarkname/delete', ids],
        group,
        input,
        rules: [doubt(not(new Roles(model, group, caller.node).member(subject)))],
        changes: () => [setting(input)],
      });
    },
  }),
  ...forCallers({
    name: 'get, reset or remove a link',
    weights: [0.8, 0],
    choose: inHostedGroup((roles, account) => roles.may(account, 'invite')),
    run: (step, caller, group) =>
      changeLink(step, caller, group, step.random.pick(['get', 'get', 'reset', 'reset', 'remove'])),
  }),
  ...forCallers({
    name: 'pin or unpin a message',
    weights: [2.5, 0],
    choose: inHostedGroup((roles, account) => roles.may(account, 'edit')),
    async run(step, caller, group) {
      const { model, random, subject } = step;
      const { node } = caller;
      const isCertain = ({ conversation, id, body }) =>
        conversation === group && id && body?.accepted === YES && body.repeats === NO;
      const message = random.recent(model.messages.filter(isCertain));
      if (!message) return;
      if (!message.isShared) await step.share(message.node);
      const fact = model.fact('pin', group, message.id);
      const on = random.chance(fact.value === YES ? 0.4 : 0.95);
      const isVisible = isCertainlyVisible(message.body, subject) && (message.isShared || message.node === node);
      await act(step, caller, {
        frame: { t: random.pick(['hosted_pin', 'pin_message']), ...group.address(subject), id: message.id, on },
        group,
        rules: [
          rule('lacks the permission', not(new Roles(model, group, node).may(subject, 'edit'))),
          rule('is from a muted user', model.fact('muted in', subject, group).at(node)),
          rule(
            'is for a directed message, or one for others',
            truth(on && (message.isDirected || !message.body.audience.get(subject))),
          ),
          doubt(truth(!isVisible || message.isDirected)),
        ],
        changes: () => [[fact, truth(on)]],
      });
    },
  }),
  ...forCallers({
    name: 'send a malformed frame',
    weights: [1.5, 0],
    choose: inHostedGroup((roles, account) => roles.owner(account)),
    async run(step, caller, group) {
      const frame = anyFrame(step, group);
      const name = step.random.pick(Object.keys(frame).slice(1));
      const typeOf = (value) => (Array.isArray(value) ? 'list' : typeof value);
      const wrong = [...VALUES, [frame[name]]].filter(
        (value) => value !== null && typeOf(value) !== typeOf(frame[name]),
      );
      const { outcome } = await act(step, caller, {
        frame: { ...frame, [name]: step.random.pick(wrong) },
        group,
        rules: [rule('is malformed', YES)],
      });
      if (outcome.done === NO) step.report.count(step.name);
    },
  }),
];
