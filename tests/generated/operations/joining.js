/** Applications to hosted groups, and invitations. `requests.js` has their answers. */

import { openRequest, requestField } from '../model/contacts.js';
import { forgetting } from '../model/fields.js';
import { Roles, joining, removalFrom } from '../model/hosted.js';
import { MAYBE, NO, YES, and, is, not, or, truth } from '../model/logic.js';
import { absence, contactRules, doubt, rule, strongest } from '../model/rules.js';
import { States, act, anyValue, forCallers, inHostedGroup, otherWho } from './acting.js';
import { changeAsOperator } from './groups.js';
import { numbered } from './hosted-settings.js';
import { OPEN, asking, expectKeptOut, joiningRules, joinsAtOnce, limitRule, opening } from './requests.js';

/** In a public app, a user who was removed from an open group needs an invitation. */
function removalRule(model, roles, account) {
  const removal = removalFrom(model, account, roles.group);
  const isOutside = and(truth(model.policy.isPublic), roles.has('join', 'open'), not(roles.member(account)));
  return rule('is from a user who was removed from the group', and(isOutside, removal.at(roles.node)), removal);
}

/** The rules for the subject's invitation of `accounts`. An invitation of a member changes nothing. */
export function invitationRules(step, node, group, accounts) {
  const { model, subject } = step;
  const ofAccount = (account) => {
    const isNew = group ? not(model.membership(account, group).at(node)) : YES;
    return contactRules(model, node, subject, account).map((one) => ({
      ...one,
      applies: and(one.applies, or(isNew, MAYBE)),
    }));
  };
  const limits = accounts.map((account) => limitRule(model, 'invitation', subject, account));
  return [...accounts.flatMap(ofAccount), ...limits, absence(model, node, accounts)];
}

/** Whether the rules may let `from` invite the account. */
export function isInvitable(model, node, from, account) {
  return not(
    strongest([...contactRules(model, node, from, account), rule('', model.fact('removed', account).value)]).applies,
  );
}

/** The changes when `from` invites `account`, and the invitation ends in one of `states`. */
export function inviting(model, states, from, account, group) {
  const open = openRequest(model, from, account, group);
  return [
    ...states.upon('accepted', () => joining(model, account, group)),
    ...OPEN.flatMap((state) => states.upon(state, () => opening(model, open, state, 'invitation', from, account))),
  ];
}

/** Whether all who approve applications have blocked the account. */
function isUnheard(model, roles, account) {
  const blocks = (other) => model.fact('blocks', other, account).at(roles.node);
  const byOne = or(...model.accounts.map((other) => and(roles.approves(other), blocks(other))));
  return and(byOne, ...model.accounts.map((other) => or(not(roles.approves(other)), blocks(other))));
}

async function apply(step, caller, group) {
  const { model, random, subject } = step;
  const { node } = caller;
  const roles = new Roles(model, group, node);
  const input = anyValue(step, caller, requestField(model, subject, subject, group), subject, { canClear: false });
  const link = random.chance(0.85) ? random.recent(group.links) : undefined;
  const isLinked = link
    ? and(
        is(model.fact('link', group).at(node), link.code),
        not(model.fact('barred', subject, group, link.code).at(node)),
      )
    : NO;
  const member = roles.member(subject);
  const isInvited = and(
    MAYBE,
    or(...model.accounts.map((from) => is(openRequest(model, from, subject, group).at(node), 'approval', 'consent'))),
  );
  const isApproved = and(
    MAYBE,
    or(...model.accounts.map((from) => is(openRequest(model, from, subject, group).at(node), 'consent'))),
  );
  const states = new States({
    accepted: or(member, roles.has('join', 'open'), isApproved),
    approval: and(not(member), roles.has('join', 'owner', 'managers')),
  });
  const muted = model.fact('muted', subject);
  const barriers = [...joiningRules(model, node, subject, group, not(member)), removalRule(model, roles, subject)];
  const result = await act(step, caller, {
    frame: { t: 'hosted_join', target: group.target, link: link?.code, text: input.value },
    group,
    input,
    rules: [
      rule('lacks the link', and(truth(group.hostedBy === 'client'), not(or(isLinked, isInvited)))),
      rule('is to a closed group', and(roles.has('join', 'closed'), not(isApproved))),
      rule('is to an empty group', not(or(...model.accounts.map((account) => roles.member(account))))),
      ...barriers,
      rule('a muted user has written', and(muted.at(node), states.possible.approval), muted),
      rule(
        'is to approvers who have all blocked the user',
        and(isUnheard(model, roles, subject), states.possible.approval),
      ),
      limitRule(model, 'join', subject, group),
      doubt(link ? or(not(isLinked), link.by.erased, not(roles.may(link.by, 'invite'))) : NO),
    ],
    changes: () => [
      asking(input, states.reach('approval')),
      ...states.upon('approval', () =>
        opening(model, openRequest(model, subject, subject, group), 'approval', 'join', subject, group),
      ),
      ...states.upon('accepted', () => joining(model, subject, group)),
    ],
    events: [['group.joined', [subject], (outcome) => and(not(member), states.reach('accepted')(outcome))]],
  });
  states.check(step, result, group.steps);
  expectKeptOut(step, group, barriers, result);
}

/** Opens a group to all. An operator removes the subject, who may have left already, and who then applies. */
async function returnAfterRemoval(step, caller, group) {
  const { node } = caller;
  const fields = { groupId: group.target, permissions: numbered({ join: 'open' }) };
  const changes = () => [[step.model.fact('permission', group, 'join'), 'open']];
  await act(step, { node }, { api: ['entrust/group/profile/update', fields], group, changes });
  await changeAsOperator(step, node, group, 'groups.remove');
  await apply(step, caller, group);
}

export const JOINING = [
  ...forCallers({
    name: 'apply to a group',
    weights: [4, 0],
    inFailure: 1.5,
    choose: inHostedGroup((roles, account) => not(roles.member(account))),
    run: apply,
  }),
  ...forCallers({
    name: 'add oneself to a hosted group',
    weights: [0.7, 0],
    fits: (policy) => policy.isPublic,
    choose: inHostedGroup((roles, account) => not(roles.member(account))),
    run(step, caller, group) {
      const { model, subject } = step;
      const roles = new Roles(model, group, caller.node);
      const hasMembers = or(...model.accounts.map((account) => roles.member(account)));
      // The id of a dismissed group is free, and this request would create an ordinary group.
      if (roles.exists !== YES) return undefined;
      return act(step, caller, {
        frame: { t: 'group_add', ...group.address(), users: [subject.id] },
        group,
        rules: [
          rule(
            'lacks an approval or the link',
            not(and(hasMembers, roles.has('join', 'open'), truth(group.hostedBy === 'back end'))),
          ),
          ...joiningRules(model, caller.node, subject, group, or(MAYBE, not(roles.member(subject)))),
          removalRule(model, roles, subject),
        ],
        changes: () => joining(model, subject, group),
      });
    },
  }),
  ...forCallers({
    name: 'invite to a group',
    weights: [4, 0],
    choose: inHostedGroup((roles, account) =>
      and(roles.may(account, 'invite'), or(...roles.model.accounts.map((other) => not(roles.member(other))))),
    ),
    async run(step, caller, group) {
      const { model, random, subject } = step;
      const { node } = caller;
      const roles = new Roles(model, group, node);
      const outsider = () =>
        otherWho(step, (other) =>
          and(not(model.membership(other, group).value), isInvitable(model, node, subject, other)),
        );
      const accounts = [...new Set(random.chance(0.25) ? [outsider(), outsider()] : [outsider()])];
      const isApproved = or(roles.has('join', 'open'), roles.ownerOrManager(subject));
      const statesOf = (account) => {
        const member = roles.member(account);
        const remains = (state) => and(MAYBE, is(openRequest(model, subject, account, group).at(node), state));
        return new States(
          {
            accepted: or(member, and(isApproved, joinsAtOnce(model, roles, account))),
            consent: and(not(member), or(and(isApproved, roles.needsConsent), remains('consent'))),
            approval: and(not(member), or(not(isApproved), remains('approval'))),
          },
          (body) => body.states[account.id],
        );
      };
      const invitations = accounts.map((account) => ({
        account,
        states: statesOf(account),
        isNew: not(roles.member(account)),
      }));
      const mutedHere = model.fact('muted in', subject, group);
      const bans = accounts.map((account) => model.fact('banned from', account, group));
      const isBanned = or(...bans.map((ban, index) => and(ban.at(node), invitations[index].isNew)));
      const result = await act(step, caller, {
        frame: { t: 'hosted_invite', target: group.target, users: accounts.map(String) },
        group,
        rules: [
          rule('lacks the permission', not(roles.may(subject, 'invite'))),
          rule('is from a muted user', mutedHere.at(node)),
          rule('invites a banned user', and(isBanned, not(roles.ownerOrManager(subject))), ...bans),
          ...invitationRules(step, node, group, accounts),
        ],
        changes: () => [
          ...invitations.flatMap(({ account, states }) => inviting(model, states, subject, account, group)),
          // The invitation of a moderator lifts a ban.
          ...forgetting(bans),
        ],
        events: invitations.map(({ account, states, isNew }) => [
          'group.joined',
          [account],
          (outcome) => and(isNew, states.reach('accepted')(outcome)),
        ]),
      });
      for (const { states } of invitations) states.check(step, result, group.steps);
    },
  }),
  ...forCallers({
    name: 'return to an open group after a removal',
    weights: [0.7, 0],
    choose: inHostedGroup((roles, account) =>
      and(roles.model.fact('has joined', account, roles.group).value, not(roles.owner(account))),
    ),
    run: returnAfterRemoval,
  }),
];
