/** Groups with a subject, as their members, other users and the back end see them. */

import { call } from '../clients/http.js';
import { MAYBE, NO, YES } from '../model/logic.js';
import { hasSubject, onlyReads } from '../model/subjects.js';
import { OBEYS } from '../model/visibility.js';
import { marksOf } from './clients.js';

const preparedGroups = (model) => model.conversations.filter(({ isPrepared }) => isPrepared);

/** A member's `peer` is the other one of two members who write. */
function checkPeer(check, account, group, { peer, role }) {
  const { model } = check;
  const memberships = new Map(model.accounts.map((one) => [one, model.membership(one, group)]));
  if (hasSubject(model, group) !== YES || [...memberships.values()].some(({ value }) => value === MAYBE)) return;

  const reads = (one) => onlyReads(model, one, group).value;
  if (model.accounts.some((one) => reads(one) === MAYBE)) return;
  check.expect((role === 'read') === (reads(account) === YES), 'names the wrong role', () => ({
    subject: `${account} in ${group}`,
    steps: [onlyReads(model, account, group).step],
  }));

  const others = model.accounts.filter(
    (one) => one !== account && memberships.get(one).value === YES && reads(one) === NO,
  );
  const expected = others.length === 1 && reads(account) === NO ? others[0].id : undefined;
  check.expect(peer === expected, 'names the wrong peer', () => ({
    subject: `${account} in ${group}`,
    detail: `${peer} instead of ${expected} at ${check.node}`,
    steps: [...memberships.values()].map(({ step }) => step),
  }));
}

async function readAsClient(check, account, session) {
  const { model } = check;
  const { groups } = check.need(await session.ask({ t: 'groups' }), 'groups');
  for (const group of preparedGroups(model)) {
    const members = await session.ask({ t: 'members', ...group.address() });
    const { value: isMember, step } = model.membership(account, group);

    for (const shown of [groups.find(({ target }) => target === group.target), members.body]) {
      check.compareFields(account, shown?.subject, ['subject', group]);
      if (isMember === YES) checkPeer(check, account, group, shown ?? {});
      // The name of the group can be a title.
      const finding = () => ({ subject: `${account} in ${group}`, detail: JSON.stringify(shown), steps: [step] });
      if (isMember === NO) check.expect(marksOf(shown ?? null).length === 0, 'shows a text to a non-member', finding);
    }
  }
}

export const SUBJECTS = [
  {
    name: 'subjects',
    obeys: OBEYS.fields,
    async read(check) {
      for (const group of preparedGroups(check.model)) {
        const outcome = await call(check.node, 'group/subject/get', { groupId: group.target });
        check.compareFields(undefined, check.need(outcome, 'group/subject/get').subject, ['subject', group]);
      }
      await check.forEachSession((account, session) => readAsClient(check, account, session));
    },
  },
];
