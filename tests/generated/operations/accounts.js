/** Tokens, sessions, push registrations, profiles, removals and erasures. */

import { nextMillisecond } from '../../support/time.js';
import { ifLate, until } from '../../support/wait.js';
import { APP, call, http, outcomeOf } from '../clients/http.js';
import { signToken } from '../clients/jwt.js';
import { operate } from '../clients/operator.js';
import { Outcome } from '../clients/outcome.js';
import { erasingContacts } from '../model/contacts.js';
import { endingRoles } from '../model/hosted.js';
import { NO, YES, or } from '../model/logic.js';
import { Account, KIND } from '../model/model.js';
import { anyWord } from './inputs.js';
import { withDevice } from './messages.js';
import { write } from './writing.js';

/** The facts about a user that an erasure resets. Bans, removals, mutes and the blocks of others stay. */
const PERSONAL = ['blocks', 'has a white list', 'lists', 'level', 'member', 'only reads', 'registered', 'report'];

/** Registers the account, and gives it one more token, unless it may be removed. */
export async function issueToken(step, account) {
  const { cluster, model, random } = step;
  if (model.fact('removed', account).value !== NO) return;
  const node = random.pick(cluster.healthy);
  await nextMillisecond();
  const request = () => step.whileBusy(() => call(node, 'user/getToken', { userId: account.id, name: account.id }));
  const outcome = await step.change(node, [[model.fact('registered', account), YES]], async () =>
    step.did(`${node} issues a token for ${account}`, await request()),
  );
  if (!outcome.isOk) return step.violation('a healthy node issues no token', `${outcome}`);
  await addToken(step, account, outcome.body.token);
}

async function addToken(step, account, value) {
  account.tokens.push({ value, account, step, issued: Date.now(), revoked: step.model.fact('revoked', value) });
  await nextMillisecond();
}

const revoking = (tokens) => tokens.filter(({ revoked }) => revoked.value !== YES).map(({ revoked }) => [revoked, YES]);

/** Calls an operation that revokes all tokens of an account, and ends its sessions. `changes` are its other effects. */
async function endAccess(step, node, name, account, changes = []) {
  const tokens = [...account.tokens];
  const request = () =>
    step.insist(`${node} calls ${name} for ${account}`, () => operate(node, name, { user: account.id }));
  await nextMillisecond();
  const outcome = await step.change(node, [...revoking(tokens), ...changes], request);
  if (outcome.isOk) for (const token of tokens) token.isSignedOut ||= token.revoked.step === step;
}

async function restore(step, account) {
  const removed = step.model.fact('removed', account);
  // A node that lacks the removal refuses to undo it.
  const node = removed.isShared ? step.random.pick(step.cluster.healthy) : removed.node;
  if (node?.state !== 'healthy') return;
  await endAccess(step, node, 'users.restore', account, [[removed, NO]]);
  await issueToken(step, account);
}

function requestErasure(step, node, account) {
  const entry = step.random.pick(['user/erase', 'user/delusers', 'the command']);
  if (entry !== 'the command')
    return step.insist(`${node} erases ${account} with ${entry}`, () => call(node, entry, { userId: account.id }));
  return step.insist(`${node} erases ${account} with ${entry}`, async () => {
    const { code, text } = await node.command('user', 'erase', '--app', APP.key, '--user', account.id, '--yes');
    return code === 0 ? Outcome.ok() : Outcome.unknown(`exit code ${code}`, { msg: text });
  });
}

/** Erases the subject, and registers a new account with the same id. */
export async function erase(step) {
  const { cluster, model, subject: account } = step;
  const node = step.node();
  const personal = PERSONAL.flatMap((name) => model.facts(name, account));
  const files = model.files.filter((file) => file.owner === account).map((file) => file.exists);
  const roles = model.hosted.flatMap((group) => endingRoles(model, account, group));
  const changes = [
    ...revoking(account.tokens),
    ...[...personal, ...files].map((fact) => [fact, NO]),
    ...erasingContacts(model, account),
    ...roles,
  ];
  account.erasure = step;
  model.streams = model.streams.filter(({ message }) => message.from !== account);
  // Streams to the user end. Their writers go on, but may be refused.
  for (const stream of model.streams) {
    const { kind, ids } = stream.message.conversation;
    if (kind === KIND.private && ids.has(account.id)) stream.sharedAt = -Infinity;
  }
  const outcome = await step.change(node, changes, async () => {
    const first = await requestErasure(step, node, account);
    return first.isOk ? first : requestErasure(step, cluster.healthy[0], account);
  });
  if (!outcome.isOk) step.report.abort({ kind: 'no node erases a user', subject: account.id, steps: [step] });
  account.erased = YES;
  // A session that remains would get the messages of the new account. The reader of sessions reports it.
  await until(() => account.devices.every((device) => !device.isOnline)).catch(ifLate());
  model.erased.push(account);
  const successor = new Account(account.user);
  for (const conversation of model.conversations) {
    if (conversation.kind === KIND.system || (conversation.kind === KIND.private && conversation.ids.has(account.id))) {
      model.admitToPending(successor, conversation);
    }
  }
  await issueToken(step, successor);
}

export const ACCOUNTS = [
  withDevice({
    name: 'move to any node',
    weight: 3,
    async run(step, device) {
      await step.connect(device);
      step.did(`${device}`, device.isOnline ? Outcome.ok() : Outcome.refused(device.session.end));
    },
  }),
  withDevice({
    name: 'go offline',
    weight: 2,
    run(step, device) {
      device.session.close();
      step.did(device.name, Outcome.ok());
    },
  }),
  { name: 'issue a token', weight: 0.5, run: (step) => issueToken(step, step.subject) },
  {
    name: 'sign a JWT',
    weight: 1.5,
    async run(step) {
      const token = await signToken(step.subject);
      if (!token) return;
      step.did(`the back end signs a token for ${step.subject}`, Outcome.ok());
      await addToken(step, step.subject, token.value);
    },
  },
  {
    name: 'sign out',
    weight: 0.6,
    inFailure: 2,
    async run(step) {
      const node = step.node();
      const token = step.random.pick(step.subject.validTokens);
      if (!token) return;
      const request = async () =>
        outcomeOf(await http(node, 'POST', '/v1/sign-out', { body: JSON.stringify({ token: token.value }) }));
      const outcome = await step.change(node, revoking([token]), () =>
        step.insist(`${node} signs out the token of step ${token.step.number}`, request),
      );
      token.isSignedOut = outcome.isOk;
      await issueToken(step, step.subject);
    },
  },
  {
    name: 'revoke all tokens',
    weight: 0.5,
    inFailure: 2,
    async run(step) {
      const { subject } = step;
      const node = step.node();
      const request = () => call(node, 'user/token/expire', { userId: subject.id, time: Date.now() });
      await step.change(node, revoking(subject.tokens), () =>
        step.insist(`${node} revokes the tokens of ${subject}`, request),
      );
      await issueToken(step, subject);
    },
  },
  {
    name: 'sign out all devices',
    weight: 0.4,
    inFailure: 2,
    async run(step) {
      await endAccess(step, step.node(), 'users.sign-out', step.subject);
      await issueToken(step, step.subject);
    },
  },
  {
    name: 'remove or restore a user',
    weight: 1,
    inFailure: 3,
    run(step) {
      const { model, subject } = step;
      const removed = model.accounts.find((account) => model.fact('removed', account).value !== NO);
      if (removed) return restore(step, removed);
      subject.user.wasBarred = true;
      return endAccess(step, step.node(), 'users.remove', subject, [[model.fact('removed', subject), YES]]);
    },
  },
  withDevice({
    name: 'register for push',
    weight: 3,
    async run(step, device) {
      const key = `key-${step.number}`;
      const outcome = step.did(
        `${device} registers ${key}`,
        await device.ask({ t: 'push_register', service: 'gateway', token: key, app_id: 'test' }),
      );
      const earlier = step.model.registrations.filter((registration) => registration.device === device);
      for (const registration of earlier) registration.replaced = or(registration.replaced, outcome.done);
      step.model.registrations.push({ key, device, step, done: outcome.done, replaced: NO });
      await step.share(device.node);
    },
  }),
  withDevice({
    name: 'change the name',
    weight: 0.7,
    run(step, device) {
      const text = step.model.write(step, {
        role: 'name of a user',
        author: step.subject,
        isPublic: true,
        word: anyWord(step.random),
      });
      const request = async () =>
        step.did(`${device} is called ${text.phrase}`, await device.ask({ t: 'profile_set', name: text.phrase }));
      return write(step, text, { node: device.node }, request);
    },
  }),
  {
    name: 'erase',
    weight: 0.5,
    inFailure: 4,
    concurrent: 0.5,
    // What a user writes in a region that is cut off counts as that of a new user.
    needs: ({ cluster }) => cluster.nodes.every((node) => node.state !== 'cut'),
    run: erase,
  },
];
