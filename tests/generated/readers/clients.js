/** What clients read on request: histories, lists, search, chatrooms and names. */

import { decode } from '../../services/support/rong-client.js';
import { Vendor } from '../clients/vendor.js';
import { MAYBE, NO, YES } from '../model/logic.js';
import { PREFIX, marksIn } from '../model/markers.js';
import { KIND } from '../model/model.js';
import { OBEYS, isCertainlyVisible, stepsOf } from '../model/visibility.js';
import { Unreadable } from './check.js';

/** The parts of a message in a history. */
export const PARTS = ['message', 'edit', 'reaction', 'expansion'];
export const PAGE_SIZES = [3, 20, 100];
const VENDOR_HISTORIES = { [KIND.private]: 'qryPMsg', [KIND.group]: 'qryGMsg', [KIND.system]: 'qrySMsg' };

export const marksOf = (value) => marksIn(JSON.stringify(value));

/** The conversations of these kinds that an account may ask for, whether it is a member or not. */
export function conversationsOf(model, account, kinds) {
  return model.conversations.filter(
    ({ kind, ids }) => kinds.includes(kind) && (kind !== KIND.private || ids.has(account.id)),
  );
}

/** All pages of a request whose `next` is sent as `direction`. */
export function allPages(check, session, frame, direction = 'before') {
  return check.pages(async (previous) => {
    if (previous && !previous.more) return undefined;
    const outcome = await session.ask({ ...frame, ...(previous && { [direction]: previous.next }) });
    return outcome.code === 'not_member' ? undefined : check.need(outcome, JSON.stringify(frame));
  });
}

/** Clients have to be able to tell the notices of the server from those of users. */
function checkOrigin(check, { type, content, origin }) {
  const text = marksOf(content)
    .map((mark) => check.model.textOf(mark))
    .find((one) => one?.message?.byClient);
  if (!text) return;
  const isHonest = /^RC:.*Ntf$/.test(type) ? origin === 'client' : origin !== 'server';
  check.expect(isHonest, "a user's message can be taken for the server's", () => ({
    subject: text.marker,
    detail: `${type}, origin ${origin}`,
    steps: text.steps,
  }));
}

/** The message of the model that a reader has `found`, unless its recall may be missing or erased. */
function messageWithMarks(check, conversation, found) {
  const messages = check.model.messages.filter((one) => one.conversation === conversation && one.id === found.id);
  return !check.inFailure && messages.length === 1 && messages[0].from.erased === NO ? messages[0] : undefined;
}

const about =
  (check, { id, steps }) =>
  () => ({ subject: id, detail: `at ${check.node}`, steps });

/** A message of a history keeps the marks of its recall. */
function checkRecallMarks(check, conversation, found) {
  const message = messageWithMarks(check, conversation, found);
  for (const [name, expected] of Object.entries(message?.recallMarks ?? {})) {
    const kinds = [`shows a mark (${name}) that no recall has set`, `lacks the mark (${name}) of a recall`];
    check.expectTruth(Boolean(found[name]), expected, kinds, about(check, message));
  }
}

/** A message that has disappeared without a notice is not the last one of its conversation. */
function checkLast(check, conversation, found) {
  const message = messageWithMarks(check, conversation, found);
  if (message) check.expect(message.recallMarks.delete !== YES, 'ends with a deleted message', about(check, message));
}

/** Enters a chatroom and reads its history. A user who is banned from it gets nothing. */
async function readRoom(check, session, account, room) {
  const { value, step } = check.model.fact('banned from', account, room);
  const outcome = await session.ask({ t: 'room_join', target: room.target, count: 50 });
  const isBanned = outcome.code === 'banned';
  const finding = () => ({ subject: `${account} in ${room}`, detail: `at ${check.node}`, steps: [step] });
  check.expectTruth(isBanned, value, ['refuses a user who is not banned', 'admits a banned user'], finding);
  if (isBanned) return;

  const marks = [...marksOf(check.need(outcome, 'room_join')), ...(await readHistory(check, session, account, room))];
  check.compare(account, marks, (text) => text.role === 'message' && text.conversation === room);
}

async function readHistory(check, session, account, conversation) {
  const isForward = check.random.chance(0.3);
  const frame = {
    t: 'history',
    ...conversation.address(account),
    limit: check.random.pick(PAGE_SIZES),
    ...(isForward && { after: '0'.repeat(26) }),
  };
  const pages = await allPages(check, session, frame, isForward ? 'after' : 'before');
  const ids = pages.flatMap((page) => page.messages.map(({ id }) => id));
  check.expect(new Set(ids).size === ids.length, 'has an id twice', () => ({
    subject: `${conversation}`,
    detail: `read by ${account} at ${check.node}`,
  }));
  for (const message of pages.flatMap((page) => page.messages)) {
    checkOrigin(check, message);
    checkRecallMarks(check, conversation, message);
  }
  const marks = marksOf(pages);
  for (const text of marks.map((mark) => check.model.textOf(mark)).filter((one) => one?.message)) {
    const finding = () => ({
      subject: text.marker,
      detail: `in ${conversation}`,
      steps: stepsOf(check.model, text, account),
    });
    check.expect(text.conversation === conversation, `shows a text (${text.role}) of another conversation`, finding);
  }
  return marks;
}

function vendorHistory(check, vendor, { kind, target }) {
  return check.pages(async (previous) => {
    if (previous && !previous.more) return undefined;
    const outcome = await vendor.query(VENDOR_HISTORIES[kind], target, { 1: target, 2: previous?.time ?? 0, 3: 20 });
    if (outcome.code === 'not_member') return undefined;
    const { bytes } = check.need(outcome, `the history of ${target}`);
    const fields = decode(bytes);
    return { marks: marksIn(bytes), time: fields[2][0], more: fields[3][0] };
  });
}

export const CLIENTS = [
  {
    name: 'history',
    obeys: OBEYS.state,
    inFailure: true,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        const marks = [];
        for (const conversation of conversationsOf(check.model, account, [
          KIND.private,
          KIND.discussion,
          KIND.group,
          KIND.system,
        ])) {
          marks.push(...(await readHistory(check, session, account, conversation)));
        }
        check.compare(account, marks, (text) => PARTS.includes(text.role) && text.conversation.kind !== KIND.room);
      }),
  },
  {
    name: 'chatrooms',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        for (const room of conversationsOf(check.model, account, [KIND.room]))
          await readRoom(check, session, account, room);
      }),
  },
  {
    name: 'conversation list',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        const { model, random } = check;
        const pages = await allPages(check, session, {
          t: 'conversations',
          limit: random.pick(PAGE_SIZES),
          preview: random.chance(0.5),
        });
        check.compare(account, marksOf(pages));
        const listed = pages.flatMap((page) => page.conversations);
        for (const conversation of conversationsOf(model, account, [
          KIND.private,
          KIND.discussion,
          KIND.group,
          KIND.system,
        ])) {
          const { kind, target } = conversation.address(account);
          const entry = listed.find((one) => one.kind === kind && one.target === target);
          if (entry?.last) checkLast(check, conversation, entry.last);
          const isOwed = !conversation.hasMembers || model.membership(account, conversation).value === YES;
          const message = model.messages.findLast(
            (one) => one.conversation === conversation && one.body && isCertainlyVisible(one.body, account),
          );
          if (!isOwed || !message) continue;
          const finding = () => ({
            subject: `${conversation} of ${account}`,
            detail: `at ${check.node}`,
            steps: stepsOf(model, message.body, account),
          });
          check.expect(entry, 'lacks a conversation', finding);
        }
      }),
  },
  {
    name: 'groups and names',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        const { model } = check;
        const { groups } = check.need(await session.ask({ t: 'groups' }), 'groups');
        const { users } = check.need(
          await session.ask({ t: 'users', ids: [...model.accounts, model.stranger].map(String) }),
          'users',
        );
        check.compare(account, marksOf([groups, users]));
        for (const conversation of conversationsOf(model, account, [KIND.discussion, KIND.group])) {
          const { value, step } = model.membership(account, conversation);
          const barred = conversation.barred.get(account);
          const wrongMember = barred
            ? 'a user is a member whose invitation a rule forbids'
            : 'a user is a member who has not joined, or has left';
          const finding = () => ({
            subject: `${account} in ${conversation}`,
            detail: `at ${check.node}`,
            steps: [step, ...(barred ?? [])],
          });
          const isListed = groups.some(({ target }) => target === conversation.target);
          if (value !== MAYBE)
            check.expect(isListed === (value === YES), value === YES ? 'lacks a membership' : wrongMember, finding);
        }
      }),
  },
  {
    name: 'search',
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachSession(async (account, session) => {
        const pages = await allPages(check, session, {
          t: 'search',
          text: PREFIX,
          limit: check.random.pick([20, 100]),
        });
        if (pages.some((page) => page.indexing)) throw new Unreadable('the node is still indexing');
        check.compare(account, marksOf(pages), (text) => text.isSearchable && text.conversation.kind !== KIND.room);
      }),
  },
  {
    name: "history in RongCloud's protocol",
    obeys: OBEYS.state,
    read: (check) =>
      check.forEachAccount(async (account) => {
        const kinds = Object.keys(VENDOR_HISTORIES).map(Number);
        const pages = await Vendor.use(check.node, account.validTokens.at(-1), async (vendor) => {
          const all = [];
          for (const conversation of conversationsOf(check.model, account, kinds))
            all.push(...(await vendorHistory(check, vendor, conversation.address(account))));
          return all;
        });
        if (!pages) throw new Unreadable('the token is refused');
        const owes = (text) =>
          ['message', 'edit'].includes(text.role) && kinds.includes(text.conversation.kind) && !text.message.isWithheld;
        check.compare(
          account,
          pages.flatMap((page) => page.marks),
          owes,
        );
      }),
  },
];
