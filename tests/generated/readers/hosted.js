/** Hosted groups, as clients and the back end read them. */

import { call } from '../clients/http.js';
import { openRequest } from '../model/contacts.js';
import { PERMISSIONS, Roles } from '../model/hosted.js';
import { MAYBE, NO, YES, and, is, or, truth } from '../model/logic.js';
import { CONDITIONS, OBEYS } from '../model/visibility.js';
import { allPages, marksOf } from './clients.js';
import { listOf, queryAll } from './contacts.js';

/** By their numbers in the server API. */
export const ROLES = [undefined, 'member', 'manager', 'owner'];
const MEMBERSHIP = ['shows a member who has not joined, lacks an approval, or has left', 'lacks a member'];

const about =
  (check, group, subject, detail = '') =>
  () => ({ subject: `${subject} in ${group}`, detail: `at ${check.node} ${detail}`, steps: group.steps });

/** `role` is what a reader shows for the account, or `undefined` for a non-member. */
function expectRole(check, group, account, role) {
  const roles = new Roles(check.model, group);
  const finding = about(check, group, account, `as ${role}`);
  check.expectTruth(role !== undefined, roles.member(account), MEMBERSHIP, finding);
  check.expectTruth(role === 'owner', roles.owner(account), ['shows a wrong owner', 'lacks the owner'], finding);
  check.expectTruth(role === 'manager', roles.manager(account), ['shows a wrong manager', 'lacks a manager'], finding);
}

/** `valueOf` takes the name of a permission. */
function expectPermissions(check, group, valueOf) {
  for (const name of Object.keys(PERMISSIONS)) {
    const isRight = new Roles(check.model, group).has(name, valueOf(name)) !== NO;
    check.expect(
      isRight,
      'a permission differs from the one that was set',
      about(check, group, name, `is ${valueOf(name)}`),
    );
  }
}

/** Whether a user who is no member gets the short form of a group without a link. */
function isIntroduced(model, group, account) {
  const invitations = model.accounts.map((from) =>
    is(openRequest(model, from, account, group).value, 'approval', 'consent'),
  );
  return or(truth(group.hostedBy === 'back end'), and(MAYBE, or(...invitations)));
}

async function readGroup(check, viewer, session, group) {
  const { model } = check;
  const roles = new Roles(model, group);
  const outcome = await session.ask({ t: 'hosted', target: group.target });
  const isRefused = ['not_found', 'not_member', 'not_allowed'].includes(outcome.code);
  const hasMembers = or(MAYBE, ...model.accounts.map((account) => roles.member(account)));
  const isShown = and(roles.exists, or(roles.member(viewer), and(hasMembers, isIntroduced(model, group, viewer))));
  check.expectTruth(
    !isRefused,
    isShown,
    ['shows a group that is dismissed, or closed to its reader', 'lacks a group'],
    about(check, group, viewer, outcome.code),
  );
  if (isRefused) return;
  const found = check.need(outcome, 'hosted').group;
  check.compareFields(
    viewer,
    found,
    ['group', group],
    ['group member', group, viewer, 'nickname'],
    ['group remark', group, viewer],
  );
  expectRole(check, group, viewer, found.role);
  if (!found.member) return;
  expectPermissions(check, group, (name) => found.permissions[name]);
  const pins = found.pins.map(({ id }) => id);
  for (const id of new Set([...pins, ...model.facts('pin', group).map(({ key }) => key[2])])) {
    check.expectTruth(
      pins.includes(id),
      isListedPin(model, group, id, viewer),
      ['shows a pin that is removed, or whose message its reader does not see', 'lacks a pin'],
      about(check, group, id),
    );
  }
  for (const [name, can] of Object.entries(found.can)) {
    const expected = name === 'approve' ? roles.approves(viewer) : roles.may(viewer, name);
    check.expectTruth(
      can,
      expected,
      [`grants a permission (${name})`, `denies a permission (${name})`],
      about(check, group, viewer),
    );
  }
}

/**
 * Runs `work` for each group whose requests for members the account may send. They have to be refused for the other
 * groups.
 */
async function forOwnGroups(check, viewer, session, t, work) {
  for (const group of check.model.hosted) {
    const outcome = await session.ask({ t, target: group.target });
    const isRefused = ['not_found', 'not_member'].includes(outcome.code);
    check.expectTruth(
      !isRefused,
      new Roles(check.model, group).member(viewer),
      ['answers a non-member', 'refuses a member'],
      about(check, group, viewer),
    );
    if (!isRefused) await work(group, check.need(outcome, t));
  }
}

const isPinned = (model, group, id) => model.fact('pin', group, id).value;

/** A group lists only the pins whose messages the viewer sees. */
function isListedPin(model, group, id, viewer) {
  const messages = model.messages.filter((message) => message.conversation === group && message.id === id);
  // An edit replaces the text of a message, but does not end its pin.
  const conditions = OBEYS.state.filter((name) => name !== 'edit').map((name) => CONDITIONS[name]);
  const isSeen = ({ body }) => (body ? and(...conditions.map(({ holds }) => holds(body, viewer))) : MAYBE);
  return and(isPinned(model, group, id), or(NO, ...messages.map(isSeen)));
}

/** A dismissal removes all who have joined before it, also on the other side of a partition. */
async function expectDismissals(check, viewer, session) {
  const { model } = check;
  const { groups } = check.need(await session.ask({ t: 'groups' }), 'groups');
  for (const group of model.hosted) {
    const { value, step } = model.fact('dismissed from', viewer, group);
    if (value !== YES || step !== model.membership(viewer, group).step) continue;
    check.expect(
      !groups.some(({ target }) => target === group.target),
      'a user stays in a dismissed group',
      about(check, group, viewer),
    );
  }
}

async function queryGroup(check, group, profile) {
  const { model, node, random } = check;
  const exists = new Roles(model, group).exists;
  check.expectTruth(
    Boolean(profile),
    exists,
    ['shows a dismissed group', 'lacks a group'],
    about(check, group, 'the profile'),
  );
  if (!profile) return;
  check.compareFields(undefined, profile, ['group', group]);
  const permissions = JSON.parse(profile.permissions);
  expectPermissions(check, group, (name) => PERMISSIONS[name].values[permissions[PERMISSIONS[name].key]]);
  const members = await queryAll(
    check,
    node,
    'entrust/group/member/query',
    { groupId: group.target, order: random.below(2) },
    'members',
  );
  for (const account of model.accounts) {
    const member = members.find(({ userId }) => userId === account.id);
    expectRole(check, group, account, ROLES[member?.role]);
    if (member) check.compareFields(undefined, member, ['group member', group, account]);
  }
}

export const HOSTED = [
  {
    name: 'hosted',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession((viewer, session) =>
        Promise.all(check.model.hosted.map((group) => readGroup(check, viewer, session, group))),
      ),
  },
  {
    name: 'hosted_groups',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession(async (viewer, session) => {
        const { model } = check;
        const groups = await listOf(check, session, { t: 'hosted_groups' }, 'groups');
        const targets = groups.map(({ target }) => target);
        const isSorted = targets.every((target, index) => index === 0 || targets[index - 1] < target);
        check.expect(isSorted, 'is not sorted by id', () => ({
          subject: viewer.id,
          detail: `at ${check.node}: ${targets}`,
        }));
        for (const group of model.hosted) {
          const entry = groups.find(({ target }) => target === group.target);
          check.expectTruth(
            Boolean(entry),
            new Roles(model, group).member(viewer),
            ['shows a group to a non-member', 'lacks a group'],
            about(check, group, viewer),
          );
          if (entry) check.compareFields(viewer, entry, ['group', group, 'name'], ['group remark', group, viewer]);
        }
        await expectDismissals(check, viewer, session);
      }),
  },
  {
    name: 'hosted_members',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession((viewer, session) =>
        forOwnGroups(check, viewer, session, 'hosted_members', async (group, { total }) => {
          const members = await listOf(check, session, { t: 'hosted_members', target: group.target }, 'members');
          check.expect(
            total === members.length,
            'the total differs from the list',
            about(check, group, viewer, `${total}: ${members.map(({ id }) => id)}`),
          );
          check.compareFields(viewer, members, ['group member', group]);
          for (const account of check.model.accounts)
            expectRole(check, group, account, members.find(({ id }) => id === account.id)?.role);
        }),
      ),
  },
  {
    name: 'hosted_pins',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession((viewer, session) =>
        forOwnGroups(check, viewer, session, 'hosted_pins', async (group) => {
          const { model } = check;
          const pages = await allPages(check, session, { t: 'hosted_pins', target: group.target }, 'after');
          const messages = pages.flatMap((page) => page.messages);
          const isOwed = ({ role, message }) =>
            ['message', 'edit'].includes(role) &&
            message.conversation === group &&
            isPinned(model, group, message.id) === YES;
          check.compare(viewer, marksOf(messages), isOwed);
          for (const { id } of messages)
            check.expect(
              isPinned(model, group, id) !== NO,
              'shows a message that is not pinned',
              about(check, group, id),
            );
        }),
      ),
  },
  {
    name: 'hosted groups in the server API',
    obeys: OBEYS.fields,
    async read(check) {
      const { model, node } = check;
      if (model.hosted.length === 0) return;
      const path = 'entrust/group/profile/query';
      const { profiles } = check.need(
        await call(node, path, { groupIds: model.hosted.map(({ target }) => target).join(',') }),
        path,
      );
      const all = await queryAll(check, node, 'entrust/group/query', {}, 'groups');
      check.compare(undefined, marksOf(all), ({ role }) => role === 'name of a group');
      await Promise.all(
        model.hosted.map((group) =>
          queryGroup(
            check,
            group,
            profiles.find(({ groupId }) => groupId === group.target),
          ),
        ),
      );
      await check.forEachAccount(async (account) => {
        const joined = await queryAll(check, node, 'entrust/joined/group/query', { userId: account.id }, 'groups');
        for (const group of model.hosted) {
          const entry = joined.find(({ groupId }) => groupId === group.target);
          expectRole(check, group, account, ROLES[entry?.role]);
          if (entry) check.compareFields(undefined, entry, ['group', group], ['group remark', group, account]);
        }
      }, model.accounts);
    },
  },
];
