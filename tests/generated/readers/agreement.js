/** The invariants of profiles, friends and hosted groups. They hold even where the model says `MAYBE`. */

import { isDeepStrictEqual } from 'node:util';
import { call } from '../clients/http.js';
import { Session } from '../clients/session.js';
import { NO, YES } from '../model/logic.js';
import { Unreadable } from './check.js';
import { queryAll } from './contacts.js';
import { ROLES } from './hosted.js';

const SIZE = 100;

const friendsOf = (check, node, account) =>
  queryAll(check, node, 'friend/get', { userId: account.id }, 'friendList', SIZE);
const groupsOf = (check, node) => queryAll(check, node, 'entrust/group/query', {}, 'groups', SIZE);
const membersOf = (check, node, groupId) =>
  queryAll(check, node, 'entrust/group/member/query', { groupId }, 'members', SIZE);

/** What the back end reads at a node, by name. */
async function backEndView(check, node) {
  const { model } = check;
  const ask = async (path, fields) => check.need(await call(node, path, fields), path);
  const view = new Map([['the profiles', await ask('user/profile/batch/query', { userId: model.accounts.join(',') })]]);
  for (const account of model.accounts) view.set(`the friends of ${account}`, await friendsOf(check, node, account));
  for (const { groupId } of await groupsOf(check, node)) {
    view.set(`the profile of ${groupId}`, await ask('entrust/group/profile/query', { groupIds: groupId }));
    view.set(`the members of ${groupId}`, await membersOf(check, node, groupId));
  }
  return view;
}

/** What only clients read at a node, by name. */
async function clientView(check, node, account) {
  const { model } = check;
  const session = await Session.open(node, 'websocket', {
    token: account.validTokens.at(-1),
    device: `reader-${model.readings++}`,
    cursor: account.cursor,
  });
  const frames = [
    { t: 'card', user: account.id },
    { t: 'requests' },
    { t: 'requests', sent: true },
    ...model.hosted.map(({ target }) => ({ t: 'hosted', target })),
  ];
  const outcomes = await Promise.all(frames.map((frame) => session.ask(frame)));
  const { end } = session;
  session.close();
  if (end) throw new Unreadable(`the session at ${node} ends with ${end}`);
  return new Map(
    frames.map((frame, index) => [
      `${JSON.stringify(frame)} for ${account}`,
      outcomes[index].isOk ? outcomes[index].body : outcomes[index].code,
    ]),
  );
}

/** `viewAt` takes a node. */
async function expectAgreement(check, viewAt) {
  const { nodes } = check.cluster;
  const views = await Promise.all(nodes.map(viewAt));
  for (const name of new Set(views.flatMap((view) => [...view.keys()]))) {
    const values = views.map((view) => view.get(name));
    const group = check.model.hosted.find(({ target }) => name.includes(target));
    const detail = () =>
      nodes.map((node, index) => `\n  ${node}: ${JSON.stringify(values[index])?.slice(0, 1500)}`).join('');
    check.expect(
      values.every((value) => isDeepStrictEqual(value, values[0])),
      'the nodes differ',
      () => ({ subject: name, detail: detail(), steps: group?.steps }),
    );
  }
}

async function expectOneOwner(check, node) {
  const { model } = check;
  const isRemoved = (id) => check.known(model.fact('removed', id));
  for (const { groupId, owner } of await groupsOf(check, node)) {
    const members = await membersOf(check, node, groupId);
    const owners = members.filter(({ role }) => ROLES[role] === 'owner').map(({ userId }) => userId);
    const steps = model.hosted.find(({ target }) => target === groupId)?.steps;
    const finding = () => ({
      subject: groupId,
      detail: `at ${node}: the owner is "${owner}" of ${JSON.stringify(members)}`,
      steps,
    });
    check.expect(
      owners.length === Math.min(members.length, 1),
      'a group with members does not have exactly one owner',
      finding,
    );
    check.expect((owner || undefined) === owners[0], 'the owner is not the member with that role', finding);
    const hasSuccessor = members.some(({ userId }) => isRemoved(userId) === NO);
    if (owner && hasSuccessor) check.expect(isRemoved(owner) !== YES, 'a removed user stays the owner', finding);
  }
}

async function expectMutual(check, node) {
  const { model } = check;
  const lists = new Map(
    await Promise.all(model.accounts.map(async (account) => [account.id, await friendsOf(check, node, account)])),
  );
  for (const [id, friends] of lists) {
    for (const { userId } of friends) {
      const finding = () => ({
        subject: `${id} and ${userId}`,
        detail: `at ${node}`,
        steps: [model.friendship(id, userId).step],
      });
      check.expect(
        lists.get(userId)?.some((friend) => friend.userId === id),
        'a friendship is not mutual',
        finding,
      );
    }
  }
}

/** If all nodes are healthy, they have to agree, so one stands for all. */
const nodesOf = (check) => (check.inFailure ? check.cluster.running : [check.node]);

export const AGREEMENT = [
  {
    name: 'owners',
    inFailure: true,
    read: (check) => Promise.all(nodesOf(check).map((node) => expectOneOwner(check, node))),
  },
  {
    name: 'friendships',
    inFailure: true,
    read: (check) => Promise.all(nodesOf(check).map((node) => expectMutual(check, node))),
  },
  {
    name: 'agreement',
    async read(check) {
      await expectAgreement(check, (node) => backEndView(check, node));
      await check.forEachAccount((account) => expectAgreement(check, (node) => clientView(check, node, account)));
    },
  },
];
