/** Profiles, friends and requests, as clients and the back end read them. */

import { call } from '../clients/http.js';
import { CHOICES, choiceOf, isPresent, openRequest, seesProfile } from '../model/contacts.js';
import { MAYBE, NO, YES, and, is, or } from '../model/logic.js';
import { CONDITIONS, OBEYS } from '../model/visibility.js';
import { allPages, marksOf } from './clients.js';

const LIMITS = [2, 100];
const FRIENDSHIP = ['shows a friendship that nobody has agreed to, or that has ended', 'lacks a friendship'];
/** Of two decisions about a request, the later one in this list is valid. */
const STATES = ['approval', 'refused', 'consent', 'declined', 'expired', 'accepted'];

/** The entries `name` of all pages of a client's list. */
export async function listOf(check, session, frame, name) {
  const pages = await allPages(check, session, { ...frame, limit: check.random.pick(LIMITS) }, 'after');
  return pages.flatMap((page) => page[name]);
}

/** The entries `name` of all pages of a list of the server API. */
export async function queryAll(check, node, path, fields, name, size = check.random.pick(LIMITS)) {
  const pages = await check.pages(async (previous) => {
    if (previous && !previous.pageToken) return undefined;
    return check.need(await call(node, path, { ...fields, size, pageToken: previous?.pageToken }), path);
  });
  return pages.flatMap((page) => page[name]);
}

/** Friends still get the card of a removed user, but without the profile. */
const hasCard = (model, viewer, account) => or(isPresent(model, account), model.friendship(viewer, account).value);

/**
 * Whether the rule `lookup` certainly lets `viewer` see the account. Messages and former groups can be further reasons.
 */
function isAcquainted(model, viewer, account) {
  const hasBoth = (group) => [viewer, account].every((one) => model.membership(one, group).value === YES);
  return viewer === account || model.friendship(viewer, account).value === YES || model.conversations.some(hasBoth);
}

function expectFriendship(check, account, other, found, isListed = YES) {
  const { value, step } = check.model.friendship(account, other);
  const finding = () => ({
    subject: `${account} and ${other}`,
    detail: `at ${check.node}`,
    steps: [step, account.previous?.erasure, other.previous?.erasure],
  });
  check.expectTruth(found, and(value, or(isListed, MAYBE)), FRIENDSHIP, finding);
}

function expectAdding(check, account, found) {
  const expected = choiceOf(check.model, account, 'adding');
  const finding = () => ({
    subject: account.id,
    detail: `${found} instead of ${expected}`,
    steps: [check.model.fact('choice', account, 'adding').step],
  });
  if (expected !== MAYBE) check.expect(found === expected, 'is wrong about who can add a user', finding);
}

async function readCard(check, viewer, session, account) {
  const { model } = check;
  const outcome = await session.ask({ t: 'card', user: account.id });
  const facts = [
    model.fact('removed', account),
    model.fact('choice', account, 'visibility'),
    model.fact('blocks', account, viewer),
  ];
  const finding = () => ({
    subject: `${account} for ${viewer}`,
    detail: `at ${check.node}`,
    steps: [...facts, model.friendship(viewer, account)].map(({ step }) => step),
  });
  if (outcome.code === 'policy_lookup') {
    check.expect(model.policy.has('lookup') && !isAcquainted(model, viewer, account), 'hides an acquaintance', finding);
    return;
  }
  check.expectTruth(
    outcome.code !== 'not_found',
    hasCard(model, viewer, account),
    ['shows a user who is removed or not registered', 'lacks a user'],
    finding,
  );
  if (outcome.code === 'not_found') return;
  const { card } = check.need(outcome, 'card');
  check.compareFields(viewer, card, ['profile', account], ['friend', viewer, account]);
  check.expectTruth(
    card.profile !== null,
    seesProfile(model, viewer, account),
    ['shows a hidden profile', 'lacks a profile'],
    finding,
  );
  check.expect(viewer === account || !card.settings, "shows another user's settings", finding);
  expectFriendship(check, viewer, account, card.friend);
  expectAdding(check, account, card.adding);
}

/** A handle finds its user while it is valid, and nobody afterwards. */
async function findByHandle(check, viewer, session, text) {
  const outcome = await session.ask({ t: 'card', handle: text.marker.toUpperCase() });
  const card = outcome.code === 'not_found' ? undefined : check.need(outcome, 'card').card;
  const isValid = and(
    ...['acceptance', 'erasure', 'replacement'].map((name) => CONDITIONS[name].holds(text)),
    hasCard(check.model, viewer, text.author),
  );
  const finding = () => ({
    subject: text.marker,
    detail: `read by ${viewer} at ${check.node}`,
    steps: [...text.steps, text.field.fact.step, text.author.erasure],
  });
  check.expectTruth(
    card?.id === text.author.id,
    isValid,
    ['finds a user by a handle that is not valid', 'finds nobody by a handle'],
    finding,
  );
}

function checkRequest(check, account, entry) {
  const { model } = check;
  const known = model.requests.get(entry.id);
  const group = model.hosted.find(({ target }) => target === entry.target);
  const open = openRequest(model, entry.from, entry.user, group);
  const finding = () => ({
    subject: entry.id,
    detail: `read by ${account} at ${check.node}: ${JSON.stringify(entry)}`,
    steps: [open.step, ...(known?.steps ?? [])],
  });
  const decided = Math.max(-1, ...(known?.states ?? []).map((state) => STATES.indexOf(state)));
  check.expect(STATES.indexOf(entry.state) >= decided, 'has lost a decision', finding);
  if (entry.target && !group) return;
  const fulfilled = group && model.fact('fulfilled', entry.from, entry.user, group);
  if (fulfilled?.value === YES && fulfilled.step === open.step && model.fact('dismissed', group).value === NO) {
    check.expect(entry.state === 'accepted', 'does not show a request as accepted after its user has joined', finding);
  }
  if (entry.answerable)
    check.expect(
      is(open.value, entry.state) !== NO,
      'offers a request that nobody has made, or that is decided',
      finding,
    );
}

export const CONTACTS = [
  {
    name: 'card',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession(async (viewer, session) => {
        const handles = [...check.model.texts.values()].filter(({ field }) => field?.name === 'handle');
        await Promise.all([
          ...check.model.accounts.map((account) => readCard(check, viewer, session, account)),
          ...handles.slice(-3).map((text) => findByHandle(check, viewer, session, text)),
        ]);
      }),
  },
  {
    name: 'contacts and directory',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession(async (viewer, session) => {
        const { model } = check;
        const friends = await listOf(check, session, { t: 'contacts' }, 'users');
        const hasDirectory = !model.policy.has('lookup');
        const everybody = hasDirectory ? await listOf(check, session, { t: 'directory' }, 'users') : [];
        for (const account of model.accounts) {
          const [friend, entry] = [friends, everybody].map((list) => list.find(({ id }) => id === account.id));
          expectFriendship(check, viewer, account, Boolean(friend), isPresent(model, account));
          if (entry) expectFriendship(check, viewer, account, entry.friend);
          for (const person of [friend, entry].filter(Boolean))
            check.compareFields(viewer, person, ['friend', viewer, account, 'remark']);
          const isOwed = hasDirectory && isPresent(model, account) === YES && account !== viewer;
          if (isOwed)
            check.expect(entry, 'lacks a user', () => ({
              subject: account.id,
              detail: `read by ${viewer} at ${check.node}`,
            }));
        }
      }),
  },
  {
    name: 'friend_remarks',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession(async (viewer, session) => {
        const users = await listOf(check, session, { t: 'friend_remarks' }, 'users');
        for (const account of check.model.accounts) {
          const entries = users.filter(({ id }) => id === account.id);
          const finding = () => ({
            subject: account.id,
            detail: `read by ${viewer} at ${check.node}: ${JSON.stringify(entries)}`,
          });
          check.expect(
            entries.length <= 1 && entries.every(({ remark }) => remark),
            'lists a friend twice, or without a remark',
            finding,
          );
          if (entries.length > 0) expectFriendship(check, viewer, account, true);
          check.compareFields(viewer, entries, ['friend', viewer, account, 'remark']);
        }
      }),
  },
  {
    name: 'requests',
    obeys: OBEYS.fields,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        for (const sent of [false, true]) {
          const entries = await listOf(check, session, { t: 'requests', sent }, 'requests');
          const isOwed = ({ field, author }) => field?.record[0] === 'request' && sent === (author === account);
          check.compare(account, marksOf(entries), isOwed);
          for (const entry of entries) checkRequest(check, account, entry);
        }
      }),
  },
  {
    name: 'profiles and friends in the server API',
    obeys: OBEYS.fields,
    async read(check) {
      const { model, node } = check;
      const ask = async (path, fields) => check.need(await call(node, path, fields), path);
      const ids = model.accounts.join(',');
      const { userList } = await ask('user/profile/batch/query', { userId: ids });
      const { permissionSettings } = await ask('friend/permission/get', { userIds: ids });
      check.compare(undefined, marksOf(await ask('user/profile/query', { size: 100 })));
      await check.forEachAccount(async (account) => {
        const own = ({ userId }) => userId === account.id;
        const others = model.accounts.filter((other) => other !== account);
        check.compareFields(undefined, userList.find(own), ['profile', account]);
        expectAdding(check, account, CHOICES.adding[permissionSettings.find(own)?.type]);
        const friends = await queryAll(
          check,
          node,
          'friend/get',
          { userId: account.id, order: check.random.below(2) },
          'friendList',
        );
        const { results } = await ask('friend/check', { userId: account.id, targetIds: others.join(',') });
        for (const other of others) {
          const [friend, checked] = [friends, results].map((list) => list.find(({ userId }) => userId === other.id));
          expectFriendship(check, account, other, Boolean(friend));
          expectFriendship(check, account, other, checked?.result === 4);
          if (friend) check.compareFields(undefined, friend, ['friend', account, other]);
        }
      }, model.accounts);
    },
  },
];
