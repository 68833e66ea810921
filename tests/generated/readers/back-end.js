/**
 * What the back end and the operator read: queries, hourly logs, exports, settings, `why` and the console's messages.
 */

import { constants, inflateRawSync } from 'node:zlib';
import { ulidTime } from '../../../sdk/js/ulid.js';
import { call, callPlain, http } from '../clients/http.js';
import { operate } from '../clients/operator.js';
import { MAYBE } from '../model/logic.js';
import { marksIn } from '../model/markers.js';
import { KIND } from '../model/model.js';
import { OBEYS, isCertainlyVisible, stepsOf } from '../model/visibility.js';
import { placeOf } from '../operations/plain.js';
import { Unreadable } from './check.js';
import { PAGE_SIZES, conversationsOf } from './clients.js';

/** A back end may call a discussion a group. */
const QUERIES = {
  [KIND.private]: 'v3/message/private/query',
  [KIND.group]: 'v3/message/group/query',
  [KIND.discussion]: 'v3/message/group/query',
};
const HOUR_MS = 3_600_000;
/** Messages that `why` explains in a phase. Each takes a process. */
const EXPLAINED = 3;

function query(check, account, conversation) {
  const { kind, target } = conversation.address(account);
  const fields = { userId: account.id, targetId: target, endTime: 0, pageSize: check.random.pick(PAGE_SIZES) };
  return check.pages(async (previous) => {
    const { pageToken } = previous ?? {};
    const startTime = pageToken ? previous.startTime : (previous?.data.at(-1).msgTime ?? Date.now() + HOUR_MS);
    const page = check.need(await call(check.node, QUERIES[kind], { ...fields, startTime, pageToken }), QUERIES[kind]);
    return page.data.length > 0 ? { ...page, startTime } : undefined;
  });
}

/** All pages of `messages/list`. A group that was dismissed, or has lost all its members, has none. */
function list(check, account, conversation) {
  const fields = { ...placeOf(conversation, account), limit: check.random.pick(PAGE_SIZES) };
  return check.pages(async (previous) => {
    if (previous?.next === null) return undefined;
    const outcome = await callPlain(check.node, 'messages/list', { ...fields, after: previous?.next });
    return outcome.code === '404' && conversation.hasMembers ? undefined : check.need(outcome, 'messages/list');
  });
}

/** The content of the first file in a zip archive. */
function unzip(bytes) {
  const [method, nameLength, extraLength] = [8, 26, 28].map((offset) => bytes.readUInt16LE(offset));
  const data = bytes.subarray(30 + nameLength + extraLength);
  return method === 0 ? data : inflateRawSync(data, { finishFlush: constants.Z_SYNC_FLUSH });
}

async function hourlyLog(check, date) {
  const { url } = check.need(await call(check.node, 'message/history', { date }), 'message/history');
  if (!url) return [];
  const { status, bytes } = await http(check.node, 'GET', new URL(url).pathname + new URL(url).search);
  if (status !== 200) throw new Unreadable(`the log of ${date} → ${status}`);
  return marksIn(unzip(bytes));
}

/** The marks in the contents of all messages that the console finds for a sender and a receiver. */
async function consoleMarks(check, from, to) {
  const pages = await check.pages(async (previous) => {
    if (previous && !previous.next) return undefined;
    const found = await operate(check.node, 'messages.find', { from, to, after: previous?.next });
    return found.code === 'unknown_user' ? undefined : check.need(found, 'messages.find');
  });
  const contents = [];
  for (const message of pages.flatMap((page) => page.messages)) {
    contents.push(check.need(await operate(check.node, 'messages.content', message), 'messages.content').content);
  }
  return marksIn(JSON.stringify([pages, contents]));
}

export const BACK_END = [
  {
    name: 'query of the server API',
    obeys: OBEYS.state,
    inFailure: true,
    read: (check) =>
      check.forEachAccount(async (account) => {
        const kinds = Object.keys(QUERIES).map(Number);
        const pages = [];
        for (const conversation of conversationsOf(check.model, account, kinds))
          pages.push(await query(check, account, conversation));
        check.compare(
          account,
          marksIn(JSON.stringify(pages)),
          (text) => ['message', 'edit'].includes(text.role) && kinds.includes(text.conversation.kind),
        );
      }, check.model.accounts),
  },
  {
    name: 'messages/list',
    obeys: OBEYS.state,
    inFailure: true,
    read: (check) =>
      check.forEachAccount(
        async (account) => {
          const pages = new Map();
          for (const conversation of conversationsOf(check.model, account, Object.keys(QUERIES).map(Number)))
            pages.set(conversation, await list(check, account, conversation));
          // A content that is no JSON object is not returned.
          const isObject = ({ role, isSearchable }) => role === 'edit' || (role === 'message' && isSearchable);
          const isListed = (text) => isObject(text) && pages.get(text.conversation)?.length > 0;
          // `file` has the name of the upload, which the link tells anybody. The reader of files checks the link.
          const json = JSON.stringify([...pages.values()], (name, value) => (name === 'file' ? value?.url : value));
          check.compare(account, marksIn(json), isListed);
        },
        [check.random.pick(check.model.accounts)],
      ),
  },
  {
    name: 'hourly log',
    obeys: OBEYS.news,
    async read(check) {
      const { model } = check;
      const times = [model.shop.born, Date.now(), ...model.messages.map(({ id }) => ulidTime(id)).filter(Boolean)];
      const hours = new Set(
        times.map((time) => new Date(Math.min(time, Date.now())).toISOString().slice(0, 13).replace(/\D/g, '')),
      );
      const marks = [];
      for (const hour of hours) marks.push(...(await hourlyLog(check, hour)));
      check.compare(undefined, marks, (text) => text.role === 'message' && !text.message.isImported);
    },
  },
  {
    name: 'export',
    obeys: OBEYS.log,
    read: (check) =>
      check.forEachAccount(async (account) => {
        const pages = await check.pages(async (previous) => {
          if (previous && !previous.pageToken) return undefined;
          return check.need(
            await call(check.node, 'user/export', { userId: account.id, pageToken: previous?.pageToken }),
            'user/export',
          );
        });
        const marks = marksIn(JSON.stringify(pages));
        // An export has what the user has written, even into a group of which the user is no member.
        const isOwn = (mark) => check.model.textOf(mark)?.author === account;
        const isAddressed = (text) => [KIND.private, KIND.system].includes(text.conversation.kind);
        check.compare(
          undefined,
          marks.filter(isOwn),
          (text) => (['message', 'push text'].includes(text.role) || text.field) && text.author === account,
          `${account} at ${check.node}`,
        );
        check.compare(
          account,
          marks.filter((mark) => !isOwn(mark)),
          (text) => text.role === 'message' && text.author !== account && isAddressed(text),
        );
      }, check.model.accounts),
  },
  {
    name: 'messages in the console',
    obeys: OBEYS.log,
    /** Each content takes a request and an entry of the audit log, so it reads those of one sender. */
    async read(check) {
      const { model } = check;
      const sender = check.random.pick(model.accounts);
      const groups = model.conversations.filter(({ hasMembers }) => hasMembers).map(({ target }) => target);
      const marks = await Promise.all(
        [...model.users.map(({ id }) => id), ...groups].map((to) => consoleMarks(check, sender.id, to)),
      );
      const isSent = ({ role, author, conversation }) =>
        role === 'message' && author === sender && (conversation.hasMembers || conversation.kind === KIND.private);
      check.compare(undefined, marks.flat(), isSent);
    },
  },
  {
    name: 'notification levels',
    async read(check) {
      for (const {
        key: [, requestId, conversationType, targetId],
        value,
        step,
      } of check.model.facts('level')) {
        if (value === MAYBE) continue;
        const fields = { requestId: `${requestId}`, conversationType, targetId };
        const { unpushLevel } = check.need(
          await call(check.node, 'conversation/notification/get', fields),
          'conversation/notification/get',
        );
        const finding = () => ({
          subject: `${requestId} for ${targetId}`,
          detail: `${unpushLevel} instead of ${value}`,
          steps: [step],
        });
        check.expect(unpushLevel === value, 'a level differs from the one that was set', finding);
      }
    },
  },
  {
    name: 'why',
    async read(check) {
      const { model, node, random } = check;
      const messages = model.messages.filter(({ id, body }) => id && body && isCertainlyVisible(body));
      const sharingIds = messages.filter((message) =>
        messages.some((other) => other !== message && other.id === message.id),
      );
      const chosen = Array.from({ length: EXPLAINED }, (_, index) =>
        random.recent(index > 0 && sharingIds.length > 0 ? sharingIds : messages),
      );
      for (const message of new Set(chosen.filter(Boolean))) {
        const { text } = await node.command('why', message.id);
        const { kind, target } = message.conversation.address(message.from);
        const receiver = kind === KIND.system ? [...message.body.audience].find(([, sees]) => sees)[0].id : target;
        const finding = () => ({
          subject: message.body.marker,
          detail: `at ${node}:\n${text}`,
          steps: stepsOf(model, message.body),
        });
        check.expect(new RegExp(`\\b${receiver}\\b`).test(text), 'does not name the receiver of a message', finding);
        check.expect(marksIn(text).length === 0, 'shows content', finding);
      }
    },
  },
];
