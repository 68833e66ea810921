/**
 * What can happen to the account of an open page: in the page, in a second tab, on another device, by other users, and
 * in the back end.
 *
 * Each action gets the world of page-state.test.js. The node may refuse it, as it would for a user.
 */

import { parseKey } from '../../../web/model/conversation.js';
import { openIn } from './page-state.js';

const TEXT = 'RC:TxtMsg';

/** The conversation of the page's user, as the client of `user` names it. */
const seenBy = (w, user, { kind, target }) => ({ kind, target: kind === 1 && user !== w.ann ? w.ann : target });

/** Somebody else in a conversation. */
const otherIn = (w, { kind, target }) => (kind === 1 ? target : w.pick(w.others));

async function write(w, client, place, fields = {}) {
  const content = { content: w.word(), ...fields };
  const mentioned = Boolean(fields.mentionedInfo);
  await client.send({ ...seenBy(w, client.user, place), type: TEXT, content, mentioned });
}

/** Calls `change` with one of the newest messages that a client sees. */
async function withMessage(w, client, place, filter, change) {
  const { kind, target } = seenBy(w, client.user, place);
  const { messages } = await client.history(kind, target, { limit: 3 });
  const message = w.pick(messages.filter((m) => m.type === TEXT && !m.recalled && filter(m)));
  if (!message) return;

  // A former member is not told.
  const isFormer = kind !== 1 && !(await w.phone.groups()).some((group) => group.target === target);
  await (isFormer ? w.unannounced(change(message)) : change(message));
}

const isMine = (m) => m.mine;
const any = () => true;

/** What a user does in a conversation, with any client. */
const inConversation = {
  writes: (w, client, place) => write(w, client, place),
  reads: async (w, client, place) => {
    const { kind, target } = seenBy(w, client.user, place);
    await client.read(kind, target, (await client.conversation(kind, target))?.last?.id);
  },
  edits: (w, client, place) => withMessage(w, client, place, isMine, (m) => client.edit(m, { content: w.word() })),
  recalls: (w, client, place) => withMessage(w, client, place, isMine, (m) => client.recall(m)),
  reacts: (w, client, place) => withMessage(w, client, place, any, (m) => client.react(m, '👍', w.flip())),
};

/** What only concerns the user's own account. */
const inAccount = {
  'hides the chat': (w, client, { kind, target }) => client.removeConversation(kind, target),
  'deletes a message': (w, client, place) => withMessage(w, client, place, any, (m) => client.deleteForMe(m)),
  'clears the history': (w, client, place) =>
    withMessage(w, client, place, any, (m) => client.clearHistory(place, m.id)),
  pins: (w, client, { kind, target }) => client.setConversation(kind, target, { pinned: w.flip() }),
  mutes: (w, client, { kind, target }) => client.setConversation(kind, target, { dnd: w.flip() }),
  blocks: (w, client) => w.unannounced(client[w.flip() ? 'block' : 'unblock'](w.pick(w.others))),
};

const byOthers = {
  mentions: (w, client) => write(w, client, w.group(), { mentionedInfo: { type: 2, userIdList: [w.ann] } }),
  'renames the discussion': (w, client) => client.setGroup(2, w.discussion, { name: w.word() }),
  'adds to the discussion': (w, client) => client.addMembers(2, w.discussion, [w.ann]),
  'removes from the discussion': (w, client) => client.removeMembers(2, w.discussion, [w.ann]),
};

const member = (w) => ({ groupId: w.group().target, userId: w.pick([w.ann, w.ann, ...w.others]) });
const setting = ({ kind, target }) => ({ conversationType: kind, targetId: target });

const byBackEnd = {
  'adds a member': (w) => w.api('group/join', member(w)),
  'removes a member': (w) => w.api('group/quit', member(w)),
  'dismisses a group': (w) => w.api('group/dismiss', member(w)),
  'renames a group': (w) => w.api('group/refresh', { groupId: w.group().target, groupName: w.word() }),
  'opens or closes a history': (w) => w.api('group/history/set', { groupId: w.group().target, open: +w.flip() }),
  'sets a remark': (w) => w.api('group/remarks/set', { groupId: w.group().target, userId: w.ann, remark: w.word() }),
  'removes a remark': (w) => w.api('group/remarks/del', { groupId: w.group().target, userId: w.ann }),
  'sets a subject': (w) => w.prepare(w.group().target),
  'renames a user': (w) =>
    w.unannounced(w.api('user/refresh', { userId: w.pick([w.ann, ...w.others]), name: w.word() })),
  pins: (w) => w.api('conversation/top/set', { ...setting(w.place()), userId: w.ann, setTop: +w.flip() }),
  mutes: (w) => w.api('conversation/notification/set', { ...setting(w.place()), requestId: w.ann, isMuted: +w.flip() }),
  'clears a history': (w) => w.api('conversation/message/history/clean', { ...setting(w.place()), fromUserId: w.ann }),
  'writes for the user': (w) =>
    w.api('message/private/publish', {
      fromUserId: w.ann,
      toUserId: w.pick(w.others),
      objectName: TEXT,
      content: JSON.stringify({ content: w.word() }),
      isIncludeSender: 1,
    }),
  'recalls a message': (w, place = w.place()) =>
    withMessage(w, w.phone, place, any, (m) =>
      w.api('message/recall', {
        conversationType: m.kind,
        fromUserId: m.from,
        targetId: m.to,
        messageUID: m.id,
        sentTime: m.time,
        isDelete: +w.flip(),
      }),
    ),
};

const inPage = {
  opens: (w) => {
    const row = w.pick(w.page.store.list());
    if (row) openIn(w.page, row.key);
  },
  closes: (w) => w.page.store.setOpen(''),
  reads: (w) => w.page.chat.marks.markRead(),
};

const named = (who, actions, run) =>
  Object.entries(actions).map(([name, action]) => ({ name: `${who} ${name}`, run: (w) => run(w, action) }));

function asOther(w, action) {
  const place = w.place();
  return action(w, w.clients[otherIn(w, place)], place);
}

const writing = named('somebody', { writes: inConversation.writes }, asOther);

/** Those that do not need the page. Writing is the most frequent one. */
export const OUTSIDE = [
  ...named('the tab', { ...inConversation, ...inAccount }, (w, action) => action(w, w.tab, w.place())),
  ...named('the phone', { ...inConversation, ...inAccount }, (w, action) => action(w, w.phone, w.place())),
  ...named('somebody', { ...inConversation, ...byOthers }, asOther),
  ...named('the back end', byBackEnd, (w, action) => action(w)),
  ...Array(10).fill(writing).flat(),
];

export const IN_PAGE = named('the page', inPage, (w, action) => action(w));

/** Half of all actions concern the open conversation. */
export function placeIn(w, places) {
  const open = places.find(({ kind, target }) => {
    const shown = parseKey(w.page.store.open);
    return kind === shown.kind && target === shown.target;
  });
  const [isOpen, other] = [w.flip(), w.pick(places)];
  return (isOpen && open) || other;
}
