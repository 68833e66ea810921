/** The life of hosted groups, and their members and roles. `joining.js` has applications and invitations. */

import { forgetting } from '../model/fields.js';
import {
  PERMISSIONS,
  Roles,
  barring,
  doubtHistory,
  groupField,
  isAsked,
  joining,
  leaving,
  removing,
} from '../model/hosted.js';
import { MAYBE, NO, YES, and, not, or, truth } from '../model/logic.js';
import { Conversation, KIND } from '../model/model.js';
import { absence, doubt, removalRules, rule } from '../model/rules.js';
import { States, act, anyValue, forCallers, inHostedGroup, otherWho, setting } from './acting.js';
import { anyPermissions, changeLink, numbered } from './hosted-settings.js';
import { newId } from './inputs.js';
import { invitationRules, inviting, isInvitable } from './joining.js';

/** More groups would make the readers slow, and the operations would seldom meet. */
const MAX_GROUPS = 3;

const existing = (model) => model.hosted.filter((group) => model.fact('dismissed', group).value !== YES);
const asOwner = inHostedGroup((roles, account) => roles.owner(account));
const hasOthers = (roles, account) =>
  or(...roles.model.accounts.filter((other) => other !== account).map((other) => roles.member(other)));
const asOwnerOfOthers = inHostedGroup((roles, account) => and(roles.owner(account), hasOthers(roles, account)));
const ownerOnly = (roles, account) => rule('is not from the owner', not(roles.owner(account)));

/** Like `leaving`, but `entrust/*` and a dismissal can also end the user's mute. A client cannot. */
const expelling = (model, account, group) => [
  ...leaving(model, account, group),
  ...forgetting([model.fact('muted in', account, group)]),
];

/**
 * A client learns the id of its group from the answer. So the group enters the model only then, and `act` gets no
 * changes.
 */
export async function createHosted(step, caller, owner) {
  const { model, random } = step;
  const { node, device } = caller;
  const isWanted = (account) => random.chance(device && isInvitable(model, node, owner, account) === NO ? 0.1 : 0.5);
  const accounts = model.accounts.filter((account) => account !== owner && isWanted(account));
  const users = accounts.map(String);
  // With the defaults, no invitation would wait for an answer.
  const permissions = {
    ...(random.chance(0.8) && { invite: 'members', consent: true }),
    ...anyPermissions(random, 0.5),
  };
  const group = Object.assign(new Conversation(KIND.group, { target: `hosted${step.number}` }), {
    hostedBy: device ? 'client' : 'back end',
    steps: [step],
  });
  const input = anyValue(step, caller, groupField(model, group, 'name'), device ? owner : model.shop, {
    canClear: false,
  });
  const frame = { t: 'hosted_create', id: newId(random), name: input.value, users, set: { permissions } };
  const muted = model.fact('muted', owner);
  const since = Date.now();
  const { outcome, done } = await act(step, caller, {
    frame,
    api: [
      'entrust/group/create',
      {
        groupId: group.target,
        name: input.value,
        owner: owner.id,
        userIds: users.join(','),
        permissions: numbered(permissions),
      },
    ],
    input,
    rules: [absence(model, node, [owner, ...accounts]), ...removalRules(model, node, [owner])],
    clientRules: [
      rule('a muted user has written', muted.at(node), muted),
      ...(device ? invitationRules(step, node, undefined, accounts) : []),
    ],
  });
  if (done !== NO) for (const id of [owner.id, ...users]) group.ids.add(id);
  if (done !== YES) return;
  if (device) group.target = outcome.body.target;
  group.ids.clear();
  model.conversations.push(group);
  input.field = input.text.field = groupField(model, group, 'name');
  const state = device && (permissions.consent || model.policy.has('discussions')) ? 'consent' : 'accepted';
  const invitations = accounts.map((account) => ({
    account,
    states: new States({ [state]: YES }, (body) => (device ? body.states[account.id] : state)),
  }));
  await step.change(
    node,
    [
      setting(input),
      [model.fact('owner', group), owner.id],
      ...Object.entries(PERMISSIONS).map(([name, { values }]) => [
        model.fact('permission', group, name),
        permissions[name] ?? values[0],
      ]),
      ...joining(model, owner, group),
      ...invitations.flatMap(({ account, states }) => inviting(model, states, owner, account, group)),
      // Until the other nodes have the group, they do not know it.
      [Object.assign(model.fact('dismissed', group), { value: YES }), NO],
    ],
    () => outcome,
  );
  for (const { states } of invitations) states.check(step, { outcome, done });
  const operatorId = device ? owner.id : null;
  model.events.push({
    event: 'group.created',
    operatorId,
    userIds: [owner.id],
    groupId: group.target,
    since,
    node,
    starts: node.starts,
    step,
  });
  if (!device) return;
  const again = await device.ask(frame);
  if (again.isOk && again.body.target !== group.target)
    step.violation('a repeated request creates a second group', again.body.target);
  await changeLink(step, caller, group, 'get');
}

/** The ways in which the back end removes a member, and their events. Only the last one works for the owner. */
const EXITS = [
  { path: 'entrust/group/quit', event: 'group.left' },
  { path: 'entrust/group/member/kick', event: 'group.removed', isRemoval: true },
  { path: 'entrust/group/member/kick/all', isEverywhere: true },
  { path: 'group/quit', keepsMute: true, isRemoval: true },
];

function removeAsBackEnd(step, caller, group) {
  const { model, random, subject } = step;
  const { node } = caller;
  const { path, event, isEverywhere, isRemoval, keepsMute } = random.pick(EXITS);
  const roles = new Roles(model, group, node);
  const was = roles.member(subject);
  const fields = event
    ? { groupId: group.target, userIds: subject.id }
    : { userId: subject.id, ...(!isEverywhere && { groupId: group.target }) };
  const leavingAll = (one) => {
    const leaves = not(new Roles(model, one, node).owner(subject));
    if (leaves === NO) return [];
    // A user stays in a group that has lost its owner in a dismissal.
    const isExpelled = () => and(leaves, or(MAYBE, new Roles(model, one).exists));
    return [
      ...expelling(model, subject, one).map((change) => [...change, isExpelled]),
      ...barring(model, node, subject, one).map((change) => [...change, () => leaves]),
    ];
  };
  const leavingOne = () => [
    ...(keepsMute ? leaving : expelling)(model, subject, group),
    ...(isRemoval ? removing(model, node, subject, group) : []),
  ];
  const hasEffect = or(was, isRemoval ? isAsked(model, node, subject, group) : NO);
  if (isEverywhere) for (const one of model.hosted) one.steps.push(step);
  return act(step, caller, {
    api: [path, fields],
    group: isEverywhere ? undefined : group,
    rules: event ? [rule('removes the owner', roles.owner(subject)), doubt(not(hasEffect))] : [],
    changes: () => (isEverywhere ? model.hosted.flatMap(leavingAll) : leavingOne()),
    events: event ? [[event, [subject], () => was]] : [],
  });
}

export const HOSTED_MEMBERS = [
  ...forCallers({
    name: 'create a hosted group',
    weights: [4, 1],
    needs: ({ model }) => existing(model).length < MAX_GROUPS,
    run: (step, caller) => createHosted(step, caller, step.subject),
  }),
  ...forCallers({
    name: 'add to a hosted group',
    weights: [0, 1],
    choose: inHostedGroup((roles, account) => not(roles.member(account))),
    run(step, caller, group) {
      const { model, subject } = step;
      const was = model.membership(subject, group).at(caller.node);
      return act(step, caller, {
        api: ['entrust/group/join', { groupId: group.target, userIds: subject.id }],
        group,
        rules: [doubt(was), absence(model, caller.node, [subject])],
        changes: () => joining(model, subject, group),
        events: [['group.joined', [subject], () => not(was)]],
      });
    },
  }),
  ...forCallers({
    name: 'leave a hosted group',
    weights: [1.2, 1.2],
    choose: inHostedGroup((roles, account) => roles.member(account)),
    run(step, caller, group) {
      const { model, subject } = step;
      const roles = new Roles(model, group, caller.node);
      // Leaving is the one request that a dismissed group can accept.
      if (roles.exists === NO && model.membership(subject, group).value !== NO) return undefined;
      if (!caller.device) return removeAsBackEnd(step, caller, group);
      const was = roles.member(subject);
      // `group_remove` needs `groups.client_join`, which only the nodes of a public app have.
      const isOwnRequest = step.random.chance(0.7) || !model.policy.isPublic;
      const frame = isOwnRequest
        ? { t: 'hosted_leave', target: group.target }
        : { t: 'group_remove', ...group.address(), users: [subject.id] };
      return act(step, caller, {
        frame,
        group,
        isRepeatable: frame.t === 'hosted_leave',
        rules: [rule('is from the owner', roles.owner(subject)), doubt(not(was))],
        changes: () => leaving(model, subject, group),
        events: [['group.left', [subject], () => was]],
      });
    },
  }),
  ...forCallers({
    name: 'remove from a hosted group',
    weights: [1.5, 0],
    choose: inHostedGroup((roles, account) => roles.may(account, 'remove')),
    run(step, caller, group) {
      const { model, subject } = step;
      const roles = new Roles(model, group, caller.node);
      const account = otherWho(step, (other) =>
        or(model.membership(other, group).value, isAsked(model, caller.node, other, group)),
      );
      const was = roles.member(account);
      return act(step, caller, {
        frame: { t: 'hosted_remove', target: group.target, users: [account.id] },
        group,
        rules: [
          rule('lacks the permission', not(roles.may(subject, 'remove'))),
          rule('removes the owner', roles.owner(account)),
          rule('removes a manager', and(roles.manager(account), not(roles.owner(subject)))),
          doubt(not(or(was, isAsked(model, caller.node, account, group)))),
        ],
        changes: () => [...leaving(model, account, group), ...removing(model, caller.node, account, group)],
        events: [['group.removed', [account], () => was]],
      });
    },
  }),
  ...forCallers({
    name: 'transfer a group',
    weights: [1.2, 0.8],
    inFailure: 2,
    choose: asOwnerOfOthers,
    run(step, caller, group) {
      const { model, random, subject } = step;
      const roles = new Roles(model, group, caller.node);
      const heir = otherWho(step, (other) => model.membership(other, group).value);
      const isNew = not(roles.owner(heir));
      const wasOwner = new Map(
        model.accounts.map((account) => [
          account,
          caller.device && isNew === YES ? truth(account === subject) : roles.owner(account),
        ]),
      );
      const leaves = random.chance(0.25) && [...wasOwner.values()].includes(YES);
      const owner = model.fact('owner', group);
      // A transfer to a successor finds nothing to do, and so does not record the succession.
      const isCertain =
        model.membership(heir, group).isShared &&
        (isNew === YES || (step.cluster.isHealthy && owner.value === heir.id));
      const ofAccount = (account) => {
        const departure = (caller.device ? leaving : expelling)(model, account, group).filter(
          ([fact]) => fact !== owner,
        );
        if (leaves && account !== heir && wasOwner.get(account) === YES) return departure;
        // The documentation leaves open whether a manager who has been the owner is a manager again.
        const manager = model.fact('manager', group, account);
        return account === heir || wasOwner.get(account) !== NO ? [[manager, and(manager.value, MAYBE)]] : [];
      };
      return act(step, caller, {
        frame: { t: 'hosted_transfer', target: group.target, user: heir.id, leave: leaves },
        api: ['entrust/group/transfer/owner', { groupId: group.target, newOwner: heir.id, isQuit: Number(leaves) }],
        group,
        isRepeatable: leaves,
        rules: [
          rule('is to a non-member', not(roles.member(heir))),
          doubt(roles.owner(heir)),
          absence(model, caller.node, [heir]),
          ...removalRules(model, caller.node, [heir]),
        ],
        clientRules: [ownerOnly(roles, subject)],
        changes: () => [[owner, isCertain ? heir.id : MAYBE], ...model.accounts.flatMap(ofAccount)],
        events: [['group.transferred', [heir], () => isNew]],
      });
    },
  }),
  ...forCallers({
    name: 'appoint or remove a manager',
    weights: [2, 0.8],
    inFailure: 1.5,
    choose: asOwnerOfOthers,
    run(step, caller, group) {
      const { model, random, subject } = step;
      const roles = new Roles(model, group, caller.node);
      const account = otherWho(step, (other) => model.membership(other, group).value);
      const fact = model.fact('manager', group, account);
      const on = random.chance(fact.value === YES ? 0.3 : 0.85);
      const was = roles.manager(account);
      const isOrdinary = and(roles.member(account), not(roles.owner(account)));
      const isCertain = isOrdinary === YES && model.membership(account, group).isShared;
      return act(step, caller, {
        frame: { t: 'hosted_managers', target: group.target, users: [account.id], on },
        api: [`entrust/group/manager/${on ? 'add' : 'remove'}`, { groupId: group.target, userIds: account.id }],
        group,
        rules: [
          rule('is for a non-member', not(roles.member(account))),
          doubt(not(isOrdinary)),
          doubt(on ? NO : not(was)),
          absence(model, caller.node, [account]),
        ],
        clientRules: [ownerOnly(roles, subject)],
        changes: () => [[fact, truth(on), () => (isCertain ? YES : MAYBE)]],
        events: [[`group.managers_${on ? 'added' : 'removed'}`, [account], () => and(isOrdinary, on ? not(was) : was)]],
      });
    },
  }),
  ...forCallers({
    name: 'dismiss a group',
    weights: [0.4, 0.2],
    inFailure: 2,
    choose: asOwner,
    async run(step, caller, group) {
      const { model, subject } = step;
      const roles = new Roles(model, group, caller.node);
      // A former member gets `ok`, as for a repeated request.
      const isMember = caller.device ? roles.member(subject) : YES;
      const isDue = and(roles.exists, isMember);
      const dismissing = (account) => {
        const membership = model.membership(account, group);
        if (!membership.isShared) doubtHistory(model, account, group);
        // The nodes remove an earlier member of the other side some time after they meet again. `dismissed from` is for
        // that end.
        return [
          ...expelling(model, account, group),
          [model.fact('dismissed from', account, group), and(membership.value, roles.exists)],
        ];
      };
      await act(step, caller, {
        frame: { t: 'hosted_dismiss', target: group.target },
        api: ['entrust/group/dismiss', { groupId: group.target }],
        group,
        isRepeatable: true,
        clientRules: [ownerOnly(roles, subject)],
        changes: () =>
          [[model.fact('dismissed', group), YES], ...model.accounts.flatMap(dismissing)].map((change) => [
            ...change,
            () => isMember,
          ]),
        events: [['group.dismissed', [], () => isDue]],
      });
      // Without a group, a third of the operations would have nothing to do.
      if (existing(model).length === 0) await createHosted(step, { node: step.node() }, step.other());
    },
  }),
];
