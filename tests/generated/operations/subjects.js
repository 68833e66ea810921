/** Groups with a subject. Other operations write to them, and change their members. */

import { callPlain } from '../clients/http.js';
import { joining } from '../model/hosted.js';
import { MAYBE, NO, YES, and, not, or, truth } from '../model/logic.js';
import { KIND } from '../model/model.js';
import { absence, rule } from '../model/rules.js';
import { SUBJECT_PARTS, hasSubject, onlyReads, subjectField } from '../model/subjects.js';
import { act, anyValue, setting } from './acting.js';

const GROUPS = ['bike', 'ticket'];

/** The fact that `group/prepare` has had the account as a member. */
const wasMember = (model, account, group) => model.fact('was prepared', account, group);

/** Whether `node` knows that the account has left. An erasure counts as leaving, also for the next user of the id. */
function hasLeft(model, node, account, group) {
  return wasMember(model, account, group).at(node) === YES && model.membership(account, group).at(node) === NO;
}

/** A group gets its first subject only if the call lists all its members. */
function intruderRule(model, node, group, accounts) {
  const others = model.accounts.filter((account) => !accounts.includes(account));
  const hasOthers = or(...others.map((account) => model.membership(account, group).at(node)));
  return rule('is for a group with other members', and(not(hasSubject(model, group, node)), hasOthers));
}

/** The changes if the call adds the account. Its answer says whether it does. */
function adding(model, account, group) {
  const isAdded = ({ body }) => truth(!body?.leftUserIds?.includes(account.id));
  // A node that has not received the latest leave still counts the account as a member, so it writes no join.
  const joins = model.membership(account, group).isShared ? YES : MAYBE;
  const changes = [
    ...joining(model, account, group).map(([fact]) => [fact, joins]),
    [wasMember(model, account, group), YES],
  ];
  return changes.map((change) => [...change, isAdded]);
}

/** Calls `group/prepare` with a new subject, for two accounts or sometimes more. */
export async function prepareGroup(step) {
  const { model, random, subject } = step;
  const caller = { node: step.node() };
  const group = Object.assign(model.group(KIND.group, random.pick(GROUPS)), { isPrepared: true });
  const known = model.accounts.filter(({ id }) => group.ids.has(id));
  // Usually the same people, so that the group keeps a peer for a while.
  const accounts = known.length > 0 && random.chance(0.7) ? known : [subject, step.other()];

  const part = random.pick(Object.keys(SUBJECT_PARTS));
  const isAddress = part === 'picture' || part === 'link';
  const input = anyValue(step, caller, subjectField(model, group, part), model.shop, {
    canClear: false,
    isPlain: isAddress,
  });
  const value = isAddress ? `https://shop.example/${input.value}` : input.value;

  const left = accounts.filter((account) => hasLeft(model, caller.node, account, group));
  const untouched = group.steps.length === 0 ? accounts.filter(({ id }) => !group.ids.has(id)) : [];
  const others = accounts.filter((account) => !left.includes(account));
  const { outcome } = await act(step, caller, {
    api: ['group/prepare', { groupId: group.target, userId: accounts.map(String), title: 'Thing', [part]: value }],
    input,
    rules: [absence(model, caller.node, accounts), intruderRule(model, caller.node, group, accounts)],
    changes: () => [setting(input), ...others.flatMap((account) => adding(model, account, group))],
  });
  if (!outcome.isOk) return;

  const isListed = ({ id }) => outcome.body.leftUserIds.includes(id);
  if (!left.every(isListed) || untouched.some(isListed))
    step.violation('group/prepare is wrong about who has left', `${outcome.body.leftUserIds}`, ...group.steps);
}

/** Makes a member a reader, or lets a reader write again. */
async function changeRole(step) {
  const { model, random } = step;
  const node = step.node();
  const group = random.pick(model.conversations.filter((one) => hasSubject(model, one, node) === YES));
  const account = group && random.pick(model.accounts.filter((one) => model.membership(one, group).at() === YES));
  if (!account) return;

  const fact = onlyReads(model, account, group);
  const role = fact.value === YES ? 'write' : 'read';
  const put = () => callPlain(node, 'conversations/put', { id: group.target, members: { [account.id]: role } });
  const request = async () => step.did(`${node} lets ${account} ${role} in ${group}`, await put());
  await step.change(node, [[fact, truth(role === 'read')]], request);
}

export const SUBJECTS = [
  { name: 'prepare a group', weight: 2, run: prepareGroup },
  { name: 'change a role', weight: 1, run: changeRole },
];
