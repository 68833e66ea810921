/**
 * One chatroom: its settings, messages, members, mutes, bans and attributes.
 */

import { number, t } from '../language.js';
import { written } from '../parts/content.js';
import { operation, toast } from '../parts/dialog.js';
import { button, checkbox, field } from '../parts/form.js';
import { actions, backLink, bdi, card, code, facts, heading, hint, time } from '../parts/layout.js';
import { localTable, pagedTable } from '../parts/pages.js';
import {
  offeringDeletion,
  penaltyBadges,
  roomPenaltyButtons,
  runningPenalties,
  withPenalties,
} from '../parts/penalties.js';
import { fullName, penaltyFields, secondsIn, userLink } from '../parts/people.js';
import { messagesCard } from './room-messages.js';
import { roomState } from './rooms.js';

/** @typedef {import('../types.js').View} View */
/** @typedef {import('../types.js').Values} Values */
/** @typedef {import('../types.js').Room} Room */
/** @typedef {import('../types.js').RoomDetails} RoomDetails */

const MAX_SLOW_MODE = 3600;
/** Rows in a page of members. Further cards follow it. */
const PAGE = 10;

/** @param {View} view */
export async function roomView(view) {
  const details = await view.call('rooms.show', { room: view.params.id });
  const { room } = details;
  const summary = facts([
    [t('column.room'), code(room.id)],
    [t('column.state'), roomState(room)],
    [t('room.total'), number(room.total)],
    [t('column.created'), time(room.created)],
  ]);
  return [
    backLink(view.href('rooms'), t('nav.rooms')),
    heading(bdi(room.name || room.id), button(t('refresh'), view.refresh, { name: 'refresh' })),
    card('', summary, roomButtons(view, room)),
    await messagesCard(view, room.id, (id) => personIn(details, id)),
    await membersCard(view, details),
    await penaltiesCard(view, details),
    attributesCard(view, details),
  ];
}

/** @param {View} view @param {Room} room */
function roomButtons(view, room) {
  const target = fullName(room);
  const muteAll = { target, request: () => ({ room: room.id, isMuted: !room.isMuted }) };
  /** @param {unknown} _answer @param {string} success */
  function done(_answer, success) {
    toast(success);
    view.go('rooms');
  }
  return actions(
    settingsButton(view, room),
    room.isMuted
      ? operation(view, 'rooms.set', { key: 'rooms.unmute-all', ...muteAll })
      : operation(view, 'rooms.set', { key: 'rooms.mute-all', ...muteAll, isDanger: true }),
    operation(view, 'rooms.close', { target, request: () => ({ room: room.id }), done, isDanger: true }),
  );
}

/** @param {View} view @param {Room} room */
function settingsButton(view, room) {
  const fields = () => [
    field(t('room.slow-mode'), 'slowMode', {
      type: 'number',
      min: 0,
      max: MAX_SLOW_MODE,
      value: room.slowMode,
      help: t('room.slow-mode.help'),
    }),
    checkbox(t('room.needs-token'), 'needsToken', { checked: room.needsToken, help: t('room.needs-token.help') }),
  ];
  /** Omits what is unchanged, because a moderator may have changed it meanwhile. @param {Values} values */
  function request(values) {
    const slowMode = Number(values.slowMode);
    const needsToken = Boolean(values.needsToken);
    return {
      room: room.id,
      slowMode: slowMode === room.slowMode ? undefined : slowMode,
      needsToken: needsToken === room.needsToken ? undefined : needsToken,
    };
  }
  return operation(view, 'rooms.set', { target: fullName(room), fields, request });
}

/** What the details say about a user. @param {RoomDetails} details @param {string} id */
function personIn({ members, users }, id) {
  const hasId = (/** @type {{id: string}} */ person) => person.id === id;
  return users.find(hasId) ?? members.find(hasId) ?? { id, name: '' };
}

/** @param {View} view @param {RoomDetails} details */
async function membersCard(view, { room, members }) {
  const list = localTable(
    await withPenalties(view, members, ({ id }) => ({ user: id, room: room.id })),
    {
      columns: [t('column.person'), t('column.user'), t('room.entered'), ''],
      cells: ({ id, name, joined, ends }) => [
        [userLink(view, id, name), runningPenalties(ends)],
        code(id),
        time(joined),
        actions(roomPenaltyButtons(view, room.id, { id, name, ...ends })),
      ],
      empty: t('room.members.empty'),
    },
    PAGE,
  );
  const isCut = room.total > members.length;
  return card(t('room.members'), isCut && hint(t('room.members.newest', { n: members.length })), list);
}

/** @param {View} view @param {RoomDetails} first */
async function penaltiesCard(view, first) {
  const room = first.room.id;
  /** @param {unknown} after */
  async function load(after) {
    const { users, next } = after === undefined ? first : await view.call('rooms.show', { room, after });
    return { rows: users, next };
  }
  const list = await pagedTable(load, {
    columns: [t('column.person'), t('column.user'), t('column.state'), ''],
    cells: (user) => [
      userLink(view, user.id, user.name || first.members.find(({ id }) => id === user.id)?.name),
      code(user.id),
      penaltyBadges(user),
      actions(roomPenaltyButtons(view, room, user)),
    ],
    empty: t('room.penalties.empty'),
  });

  const byId = {
    target: fullName(first.room),
    fields: () => penaltyFields(view),
    request: (/** @type {Values} */ values) => ({ room, user: values.user, seconds: secondsIn(values) }),
  };
  const buttons = actions(
    operation(view, 'rooms.mute', { key: 'rooms.mute-user', ...byId }),
    operation(view, 'rooms.ban', offeringDeletion({ key: 'rooms.ban-user', ...byId, isDanger: true })),
  );
  return card(t('room.penalties'), buttons, list);
}

/** @param {View} view @param {RoomDetails} details */
function attributesCard(view, { room, attributes }) {
  const list = localTable(attributes, {
    columns: [t('room.key'), t('room.value'), t('room.set-by'), ''],
    cells: ({ key, value, by }) => [
      code(key),
      value === null ? t('hidden') : written(value),
      by && userLink(view, by),
      operation(view, 'rooms.remove-attribute', {
        target: key,
        request: () => ({ room: room.id, key }),
        isDanger: true,
        isInRow: true,
      }),
    ],
    empty: t('room.attributes.empty'),
  });
  return card(t('room.attributes'), list);
}
