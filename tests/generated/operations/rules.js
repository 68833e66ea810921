/** Rules and settings: blocks, white lists, mutes, bans, sensitive words, notification levels and webhooks. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { APP, call } from '../clients/http.js';
import { operate } from '../clients/operator.js';
import { Outcome } from '../clients/outcome.js';
import { appTable } from '../cluster/node.js';
import { blocking } from '../model/contacts.js';
import { MAYBE, NO, YES, and, truth } from '../model/logic.js';
import { WORDS } from '../model/markers.js';
import { KIND } from '../model/model.js';
import { GROUPS } from './groups.js';
import { anyConversation } from './inputs.js';
import { withDevice } from './messages.js';

const LEVELS = [-1, 0, 1, 2, 4, 5];
/** Longer than any run. */
const MINUTES = 43_200;

const describe = (node, path, fields) => `${node} ${path} ${new URLSearchParams(fields)}`;

/** Changes facts with one call of the server API. */
function set(step, changes, path, fields, node = step.node()) {
  return step.change(node, changes, async () => step.did(describe(node, path, fields), await call(node, path, fields)));
}

/** Turns a rule on with this probability if it is off, and otherwise off. So most users can write most of the time. */
const turnsOn = (step, fact, probability) => fact.value === NO && step.random.chance(probability);

function blockedOrOther(step) {
  const blocked = step.model.facts('blocks', step.subject).find((fact) => fact.value !== NO);
  return `${blocked?.key[2] ?? step.other()}`;
}

/** Mutes the subject, who need not be a member, or ends the mute. The back end or an operator does it. */
export async function muteInGroup(step, group, isOn, node) {
  const { model, random, subject } = step;
  const changes = ['muted in', 'muted by the app in'].map((name) => [model.fact(name, subject, group), truth(isOn)]);
  const fields = { userId: subject.id, groupId: group.target };
  if (!isOn) return set(step, changes, 'group/user/gag/rollback', fields, node);
  if (random.chance(0.5)) return set(step, changes, 'group/user/gag/add', { ...fields, minute: MINUTES }, node);

  const isKnown = model.fact('registered', subject).at(node) === YES;
  const request = () => operate(node, 'groups.mute', { group: group.target, user: subject.id });
  const outcome = await step.change(node, changes, async () =>
    step.did(`${node} calls groups.mute for ${subject} and ${group}`, await request()),
  );
  if (isKnown && outcome.code === 'unknown_user') step.violation('an operator cannot mute a user', `${outcome}`);
  return outcome;
}

export function setWord(step, word, isOn) {
  const fields = word === WORDS.replaced && isOn ? { word, replaceWord: '***' } : { word };
  return set(
    step,
    [[step.model.fact('word', word), truth(isOn)]],
    isOn ? 'sensitiveword/add' : 'sensitiveword/delete',
    fields,
  );
}

export const RULES = [
  withDevice({
    name: 'block',
    weight: 1,
    run(step, device) {
      const user = blockedOrOther(step);
      const fact = step.model.fact('blocks', step.subject, user);
      const t = turnsOn(step, fact, 0.8) ? 'block' : 'unblock';
      const changes = blocking(step.model, step.subject, user, t === 'block');
      return step.change(device.node, changes, async () =>
        step.did(`${device} ${t}s ${user}`, await device.ask({ t, user })),
      );
    },
  }),
  {
    name: 'block through the server API',
    weight: 0.7,
    run(step) {
      const fields = { userId: step.subject.id, blackUserId: blockedOrOther(step) };
      const fact = step.model.fact('blocks', fields.userId, fields.blackUserId);
      const isOn = turnsOn(step, fact, 0.8);
      return set(
        step,
        blocking(step.model, step.subject, fields.blackUserId, isOn),
        `user/blacklist/${isOn ? 'add' : 'remove'}`,
        fields,
      );
    },
  },
  {
    name: 'change a white list',
    weight: 0.5,
    async run(step) {
      const { model, subject } = step;
      const node = step.node();
      const hasList = model.fact('has a white list', subject);
      const isOn = turnsOn(step, hasList, 0.4);
      const outcome = await set(
        step,
        [[hasList, truth(isOn)]],
        'user/whitesetting/set',
        { userId: subject.id, whiteSetting: Number(isOn) },
        node,
      );
      if (!isOn || !outcome.isOk) return;
      const friend = step.other();
      await set(
        step,
        [[model.fact('lists', subject, friend), YES]],
        'user/whitelist/add',
        { userId: subject.id, whiteUserId: friend.id },
        node,
      );
    },
  },
  {
    name: 'mute',
    weight: 0.6,
    run(step) {
      const fact = step.model.fact('muted', step.subject);
      const isOn = turnsOn(step, fact, 0.3);
      return set(step, [[fact, truth(isOn)]], 'user/chat/fb/set', {
        userId: step.subject.id,
        state: Number(isOn),
        type: 'PERSON',
      });
    },
  },
  {
    name: 'mute in a group',
    weight: 1,
    run(step) {
      const { model, random, subject } = step;
      const hosted = model.hosted.filter((group) => model.fact('dismissed', group).value === NO);
      const group = random.pick([...GROUPS.map((name) => model.group(KIND.group, name)), ...hosted]);
      return muteInGroup(step, group, turnsOn(step, model.fact('muted in', subject, group), 0.3), step.node());
    },
  },
  {
    name: 'ban',
    weight: 1,
    inFailure: 3,
    run(step) {
      const { model, subject } = step;
      const banned = model.accounts.find((account) => model.fact('banned', account).value !== NO);
      if (banned) return set(step, [[model.fact('banned', banned), NO]], 'user/unblock', { userId: banned.id });
      const node = step.node();
      const request = () => call(node, 'user/block', { userId: subject.id, minute: MINUTES });
      subject.user.wasBarred = true;
      return step.change(node, [[model.fact('banned', subject), YES]], () =>
        step.insist(`${node} bans ${subject}`, request),
      );
    },
  },
  {
    name: 'change the sensitive words',
    weight: 0.4,
    run: (step) => setWord(step, step.random.pick([WORDS.blocking, WORDS.replaced]), step.random.chance(0.75)),
  },
  {
    name: 'set a notification level',
    weight: 1,
    run(step) {
      const { kind, target } = anyConversation(step).address(step.subject);
      const level = step.random.pick(LEVELS);
      const fields = {
        conversationType: kind,
        requestId: step.subject.id,
        targetId: target,
        unpushLevel: level,
        isMuted: Number(level > 0),
      };
      return set(
        step,
        [[step.model.fact('level', step.subject, kind, target), level]],
        'conversation/notification/set',
        fields,
      );
    },
  },
  withDevice({
    name: 'turn notifications off',
    weight: 0.5,
    run(step, device) {
      const address = anyConversation(step).address(step.subject);
      const fact = step.model.fact('level', step.subject, address.kind, address.target);
      const dnd = fact.value !== 5;
      const request = async () =>
        step.did(
          `${device} sets dnd of ${address.target} to ${dnd}`,
          await device.ask({ t: 'setting', ...address, dnd }),
        );
      return step.change(device.node, [[fact, dnd ? 5 : 0]], request);
    },
  }),
  {
    name: 'change the webhook for messages, and friends_only',
    weight: 1,
    async run(step) {
      const { cluster, model } = step;
      const node = step.node();
      const fact = model.fact('webhook');
      const isOn = fact.value !== YES || step.random.chance(0.6);
      const friendsOnly = model.fact('friends only');
      const needsFriends = turnsOn(step, friendsOnly, 0.35);
      const file = join(cluster.directory, 'app.toml');
      writeFileSync(
        file,
        appTable(
          cluster.receivers.webhooks({ messages: isOn, beforeSend: model.hasBeforeSend }),
          model.policy,
          needsFriends,
        ),
        { mode: 0o600 },
      );
      await step.change(
        node,
        [
          [fact, truth(isOn)],
          [friendsOnly, truth(needsFriends)],
        ],
        async () => {
          const { code, text } = await node.command('app', 'update', APP.key, '--file', file);
          return step.did(
            `${node} sets them to ${isOn} and ${needsFriends}`,
            code === 0 ? Outcome.ok() : Outcome.unknown(`exit code ${code}`, { msg: text }),
          );
        },
      );
      // The removal drops the events that wait.
      if (!isOn) for (const message of model.messages) message.hasEvent = and(message.hasEvent, MAYBE);
    },
  },
];
