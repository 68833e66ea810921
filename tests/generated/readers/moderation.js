/** What moderators and operators read: mutes and bans, the chatrooms, and reports. */

import { call } from '../clients/http.js';
import { signToken } from '../clients/jwt.js';
import { operate } from '../clients/operator.js';
import { Session } from '../clients/session.js';
import { Roles } from '../model/hosted.js';
import { NO, YES } from '../model/logic.js';
import { markerOf } from '../model/markers.js';
import { KIND } from '../model/model.js';
import { hasCase, reasonsFor } from '../model/reports.js';
import { OBEYS } from '../model/visibility.js';
import { ROOMS, UNKNOWN_ROOM } from '../operations/inputs.js';
import { PENALTIES, moderatorOf } from '../operations/moderation.js';
import { allPages, marksOf } from './clients.js';

/** The fields of the penalties in a list, by their frames. */
const ENDS = { mute: 'muted', ban: 'banned' };

async function readPenalties(check, token, conversation) {
  const { model, node } = check;
  const session = await Session.open(node, 'websocket', { token, device: `reader-${model.readings++}` });
  const frame = { t: 'penalties', ...conversation.address() };
  const pages = await allPages(check, session, frame, 'after').finally(() => session.close());

  for (const account of model.accounts) {
    const entry = pages.flatMap(({ users }) => users).find(({ id }) => id === account.id);
    for (const [t, name] of Object.entries(PENALTIES)) {
      const { value, step } = model.fact(name, account, conversation);
      check.expectTruth(
        Boolean(entry?.[ENDS[t]]),
        value,
        [`shows a ${t} that nobody has imposed, or that is lifted`, `lacks a ${t}`],
        () => ({
          subject: `${account} in ${conversation}`,
          detail: `at ${node}`,
          steps: [...conversation.steps, step],
        }),
      );
    }
  }
}

/** Checks that the copy of a reported message has the `texts`, and nothing of other messages. */
function expectCopy(check, message, copy, texts) {
  const markers = marksOf(copy).map(markerOf);
  const about = (marker) => () => ({ subject: marker, detail: `at ${check.node}`, steps: message.steps });
  for (const { marker, role } of texts)
    check.expect(markers.includes(marker), `a copy lacks a text (${role})`, about(marker));
  for (const marker of markers)
    check.expect(check.model.textOf(marker)?.message === message, "a copy has another message's text", about(marker));
}

function checkCase(check, message, found) {
  const { model } = check;
  check.expectTruth(
    Boolean(found),
    hasCase(model, message),
    ['shows a case that is closed or was refused, or whose author or reporters are erased', 'lacks a case'],
    () => ({
      subject: message.body.marker,
      detail: `at ${check.node}`,
      steps: [...message.steps, ...model.erased.map(({ erasure }) => erasure)],
    }),
  );
  if (!found) return;

  expectCopy(check, message, found.copy, message.copy ?? []);
  check.compareFields(undefined, found.reports, ...reasonsFor(model, message).map(({ fact }) => fact.key));
}

export const MODERATION = [
  {
    name: 'penalties',
    async read(check) {
      const { admitted, model } = check;
      for (const room of ROOMS.map((name) => model.group(KIND.room, name))) {
        const moderator = admitted.find((account) => model.fact('banned from', account, room).value === NO);
        if (moderator) await readPenalties(check, await signToken(moderator, moderatorOf(room)), room);
      }
      for (const group of model.policy.isPublic ? model.hosted : []) {
        const moderator = admitted.find((account) => new Roles(model, group).ownerOrManager(account) === YES);
        if (moderator) await readPenalties(check, moderator.validTokens.at(-1), group);
      }
    },
  },
  {
    name: 'settings of chatrooms',
    async read(check) {
      const { node } = check;
      const about = (subject) => () => ({ subject, detail: `at ${node}` });
      for (const chatroomId of ROOMS) {
        const { slowMode } = check.need(await call(node, 'chatroom/get', { chatroomId }), 'chatroom/get');
        check.expect(slowMode === 0, 'a user who is no moderator has set a slow mode', about(chatroomId));
      }
      const { done } = await call(node, 'chatroom/get', { chatroomId: UNKNOWN_ROOM });
      check.expect(done === NO, 'a user has created a chatroom against the policy', about(UNKNOWN_ROOM));
    },
  },
  {
    name: 'reports in the console',
    obeys: OBEYS.fields,
    async read(check) {
      const { model, node, random } = check;
      const limit = random.pick([1, 100]);
      const pages = await check.pages(async (previous) => {
        if (previous && !previous.next) return undefined;
        return check.need(await operate(node, 'reports.list', { limit, after: previous?.next }), 'reports.list');
      });
      const cases = pages.flatMap((page) => page.cases);
      check.compare(undefined, marksOf(cases.map(({ copy, reports }) => [copy, reports])));

      const reported = new Set([...model.texts.values()].map((text) => text.reported).filter(Boolean));
      for (const message of reported) {
        const found = cases.find(({ copy }) => marksOf(copy).some((mark) => model.textOf(mark)?.message === message));
        checkCase(check, message, found);
      }
    },
  },
  {
    name: 'webhook reports',
    obeys: OBEYS.stream,
    read(check) {
      const { cluster, model } = check;
      const { reports } = cluster.receivers;
      check.compare(undefined, marksOf(reports.map(({ reason }) => reason)), (text) => text.reported, 'the receiver');
      for (const entry of reports) {
        const reason = model.textOf(marksOf(entry.reason)[0] ?? '');
        const finding = () => ({ subject: entry.caseId, detail: `by ${entry.reporterId}`, steps: reason?.steps });
        check.expect(reason?.author.id === entry.reporterId, 'has a report that its user has not made', finding);
        if (reason) expectCopy(check, reason.reported, entry.message, [reason.reported.body]);
      }
    },
  },
];
