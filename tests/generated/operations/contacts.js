/** Profiles, the choices of users, and friends. `requests.js` has the requests that lead to a friendship. */

import {
  CHOICES,
  FRIEND_FIELDS,
  PROFILE_FIELDS,
  befriending,
  friendField,
  profileField,
  unfriending,
} from '../model/contacts.js';
import { clearing } from '../model/fields.js';
import { MAYBE, NO, YES, not, or, truth } from '../model/logic.js';
import { absence, doubt, removalRules, rule } from '../model/rules.js';
import { act, anyValue, forCallers, otherWho, overwriting, preferSubject, setting } from './acting.js';

/** Makes two accounts friends through the server API, whatever they have chosen. */
export function befriend(step, caller, a, b) {
  const { model } = step;
  const were = model.friendship(a, b).at(caller.node);
  return act(step, caller, {
    api: ['friend/add', { userId: a.id, targetId: b.id, optType: 2 }],
    rules: [doubt(were), absence(model, caller.node, [a, b]), ...removalRules(model, caller.node, [a, b])],
    changes: () => befriending(model, a, b),
    events: [['friend.added', [a, b], () => not(were)]],
  });
}

/** A `choose` after which the subject usually has a friend. Returns that friend, or sometimes another account. */
function withFriend(step) {
  const { model } = step;
  preferSubject(step, (account) => or(...model.accounts.map((other) => model.friendship(account, other).value)));
  return otherWho(step, (other) => model.friendship(step.subject, other).value);
}

export const CONTACTS = [
  ...forCallers({
    name: 'change a profile',
    weights: [3, 1.5],
    run(step, caller) {
      const { model, random, subject } = step;
      const name = random.pick(
        Object.keys(PROFILE_FIELDS).filter((one) => one !== 'handle' || !caller.device || random.chance(0.2)),
      );
      const input = anyValue(step, caller, profileField(model, subject, name), subject, { isPlain: name === 'handle' });
      const values = { [name]: input.value };
      const json = JSON.stringify(name === 'handle' ? { uniqueId: input.value } : values);
      const muted = model.fact('muted', subject);
      return act(step, caller, {
        frame: { t: 'card_set', set: name === 'motto' ? { attributes: values } : values },
        api: ['user/profile/set', { userId: subject.id, [name === 'motto' ? 'userExtProfile' : 'userProfile']: json }],
        input,
        rules: [absence(model, caller.node, [subject])],
        clientRules: [
          rule('only the back end may set', truth(name === 'handle')),
          input.text ? rule('a muted user has written', muted.at(caller.node), muted) : doubt(muted.at(caller.node)),
        ],
        changes: () => [setting(input), ...overwriting(model, caller.node, input.field.record, input.field.fact)],
        events: [['profile.changed', [subject], () => truth(input.text)]],
      });
    },
  }),
  ...forCallers({
    name: 'choose who sees a profile, or who can add its user',
    weights: [2, 0.4],
    run(step, caller) {
      const { model, random, subject } = step;
      const name = caller.device && random.chance(0.65) ? 'visibility' : 'adding';
      const choice = random.pick(CHOICES[name]);
      const fact = model.fact('choice', subject, name);
      return act(step, caller, {
        frame: { t: 'card_set', set: { [name]: choice } },
        api: ['friend/permission/set', { userIds: subject.id, permissionType: CHOICES.adding.indexOf(choice) }],
        rules: [absence(model, caller.node, [subject])],
        changes: () => [[fact, choice === 'default' ? NO : choice]],
      });
    },
  }),
  ...forCallers({
    name: 'clean a profile',
    weights: [0, 0.2],
    run(step, caller) {
      const changes = () => clearing(step.model.facts('profile', step.subject));
      return act(step, caller, { api: ['user/profile/clean', { userId: step.subject.id }], changes });
    },
  }),
  ...forCallers({
    name: 'make friends',
    weights: [0, 0.7],
    run: (step, caller) => befriend(step, caller, step.subject, step.other()),
  }),
  ...forCallers({
    name: 'remove a friend',
    weights: [0.8, 0.4],
    inFailure: 2,
    choose: withFriend,
    run(step, caller, friend) {
      const { model, random, subject } = step;
      const isAll = !caller.device && random.chance(0.3);
      const removed = isAll ? model.accounts.filter((account) => account !== subject) : [friend];
      const were = model.friendship(subject, friend).at(caller.node);
      return act(step, caller, {
        frame: { t: 'friend_remove', users: [friend.id] },
        api: isAll
          ? ['friend/clean', { userId: subject.id }]
          : ['friend/delete', { userId: subject.id, targetIds: friend.id }],
        changes: () => removed.flatMap((account) => unfriending(model, subject, account)),
        events: [['friend.removed', [subject, friend], () => were]],
      });
    },
  }),
  ...forCallers({
    name: 'describe a friend',
    weights: [1.5, 0.6],
    choose: withFriend,
    run(step, caller, friend) {
      const { model, random, subject } = step;
      const name = random.pick(Object.keys(FRIEND_FIELDS));
      const input = anyValue(step, caller, friendField(model, subject, friend, name), subject);
      const friendship = model.friendship(subject, friend);
      const fields =
        name === 'remark' ? { remarkName: input.value } : { friendExtProfile: JSON.stringify({ note: input.value }) };
      // A call of the server API without a remark removes it.
      const cleared = caller.device || name === 'remark' ? [] : [friendField(model, subject, friend, 'remark')];
      // A concurrent add or removal can drop the text.
      const isKept = () => (friendship.isShared || friendship.node === caller.node ? YES : MAYBE);
      return act(step, caller, {
        frame: {
          t: 'friend_set',
          user: friend.id,
          set: name === 'remark' ? { remark: input.value } : { attributes: { note: input.value } },
        },
        api: ['friend/profile/set', { userId: subject.id, targetId: friend.id, ...fields }],
        input,
        rules: [
          rule('describes a stranger', not(friendship.at(caller.node)), friendship),
          absence(model, caller.node, [subject, friend]),
        ],
        changes: () => [setting(input), ...cleared.map((field) => setting({ field }))].map((one) => [...one, isKept]),
      });
    },
  }),
];
