/** Who is admitted, and what sessions receive. */

import { asUser } from '../clients/http.js';
import { Session } from '../clients/session.js';
import { Vendor } from '../clients/vendor.js';
import { MAYBE, NO, YES, and, not } from '../model/logic.js';
import { KIND } from '../model/model.js';
import { OBEYS } from '../model/visibility.js';

/** The texts that a device gets as entries. */
const ENTRIES = ['message', 'edit', 'reaction', 'expansion'];
/** Revoked tokens of a user that are tried. */
const REVOKED_TOKENS = 3;

/** Whether a device that has got these gaps, and has been live since this many texts, has to receive a text. */
function isEntry(text, since, gaps) {
  const { conversation } = text;
  if (!ENTRIES.includes(text.role) || text.serial < since || conversation.kind === KIND.room) return false;
  if (text.role === 'message' && text.message.isImported) return false;
  return !(conversation.hasMembers && gaps.includes(conversation.target));
}

/** Each returns whether the node admits a token. */
const DOORS = {
  async 'a session'(node, token, device) {
    const session = await Session.open(node, 'websocket', {
      token,
      device,
      cursor: token.account.user.account.devices.at(-1)?.session?.cursor,
    });
    session.close();
    return session.isWelcome;
  },
  "RongCloud's protocol": async (node, token) => Boolean(await Vendor.use(node, token, () => true)),
  uploads: async (node, token) => (await asUser(node, token, 'POST', '/v1/uploads/token')).isOk,
};

async function tryToken(check, token) {
  const { model, node } = check;
  const { account, revoked } = token;
  const banned = model.fact('banned', account);
  const removed = model.fact('removed', account);
  const expected = and(...[revoked, banned, removed].map((fact) => not(check.known(fact))));
  if (expected === MAYBE || (expected === YES && node.state === 'full')) return;
  // A refused hello must not harm the device whose name it uses.
  const rival = revoked.at() === YES && account.user.account.devices.find((device) => device.isOnline);
  for (const [door, enter] of Object.entries(DOORS)) {
    const isAdmitted = await enter(node, token, rival ? rival.name : `reader-${model.readings++}`);
    const steps = [token.step, revoked.step, banned.step, removed.step];
    const kind = `${door} ${expected ? 'refuses a valid token' : 'admits a token that is revoked, or whose user is banned, removed or erased'}`;
    check.expect(isAdmitted === Boolean(expected), kind, () => ({
      subject: `${account}, token of step ${token.step.number}`,
      detail: `at ${node}`,
      steps,
    }));
  }
}

/** Whether the model has a reason for the code with which the server has ended a session of the device. */
function isJustified(device, code) {
  // The test closes a device's session before it opens the next one.
  if (code === 'replaced') return false;
  if (!['banned', 'bad_token', 'token_expired'].includes(code)) return true;
  return device.account.user.wasBarred || device.token.revoked.value !== NO;
}

function checkEnds(check, device) {
  const { account, token } = device;
  const banned = check.model.fact('banned', account);
  const about = (detail) => () => ({
    subject: device.name,
    detail,
    steps: [token.step, token.revoked.step, banned.step, account.erasure],
  });
  for (const { end, node } of device.sessions)
    check.expect(isJustified(device, end), `a session is ended with ${end} without a reason`, about(`at ${node.name}`));
  const mustEnd =
    account.erased === YES || check.known(banned) === YES || (token.isSignedOut && check.known(token.revoked) === YES);
  if (mustEnd)
    check.expect(!device.isOnline, 'a session outlasts a ban, a sign-out, a removal or an erasure', about(`${device}`));
}

/** The sender of a message learns that a word was replaced. */
function checkCensored(check, device) {
  const marks = device.sessions.flatMap((session) => [...session.echoes, ...session.marks]);
  for (const { body } of check.model.messages) {
    if (body?.device !== device || !body.isCensored || body.accepted !== YES) continue;
    const finding = () => ({ subject: body.marker, steps: body.steps });
    check.expect(marks.includes(body.marker), 'the sender does not get the text with the replaced word', finding);
  }
}

export const SESSIONS = [
  {
    name: 'admission',
    inFailure: true,
    read(check) {
      const { model } = check;
      return Promise.all(
        model.users.map(async (user) => {
          const tokens = [...model.erased.filter((account) => account.user === user), user.account].flatMap(
            (account) => account.tokens,
          );
          const revoked = tokens.filter((token) => token.revoked.value === YES).slice(-REVOKED_TOKENS);
          for (const token of [...revoked, ...user.account.validTokens.slice(-1)]) await tryToken(check, token);
        }),
      );
    },
  },
  {
    name: 'sessions',
    obeys: OBEYS.stream,
    inFailure: true,
    read(check) {
      const { admitted } = check;
      return Promise.all(
        check.model.devices
          .filter((device) => device.session)
          .map(async (device) => {
            const canConnect =
              !check.inFailure && admitted.includes(device.account) && device.token.revoked.value === NO;
            checkEnds(check, device);
            if (canConnect && !device.isOnline) {
              await check.step.connect(device);
              check.expect(device.isOnline, 'a device cannot connect', () => ({
                subject: device.name,
                detail: `${device}: ${device.session.end}`,
              }));
            }
            const marks = device.sessions.flatMap((session) => session.marks);
            const gaps = device.sessions.flatMap((session) => session.gaps);
            const owes = (text) =>
              canConnect && device.isOnline && text.device !== device && isEntry(text, device.since, gaps);
            check.compare(device.account, marks, owes, `${device}`);
            checkCensored(check, device);
          }),
      );
    },
  },
  {
    name: 'catch-up',
    obeys: OBEYS.news,
    inFailure: true,
    /** A device returns with the oldest cursor that a user with this id has had. */
    read: (check) =>
      check.forEachSession(
        (account, session) => {
          check.compare(
            account,
            session.marks,
            (text) => text.role === 'message' && isEntry(text, account.user.first?.since ?? Infinity, session.gaps),
          );
        },
        (account) => account.user.first?.cursor,
      ),
  },
  {
    name: 'new device',
    obeys: OBEYS.news,
    read: (check) =>
      check.forEachSession(
        (account, session) => check.compare(account, session.marks),
        () => undefined,
      ),
  },
];
