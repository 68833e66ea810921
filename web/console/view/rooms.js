/**
 * The chatrooms of an app.
 */

import { number, t } from '../language.js';
import { field, searchForm } from '../parts/form.js';
import { badge, card, code, heading, time } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { roomLink } from '../parts/people.js';

/** @param {import('../types.js').View} view */
export async function roomsView(view) {
  const { text } = view.params;
  const search = searchForm(view, field(t('search.text'), 'text', { type: 'search', value: text }));
  /** @param {unknown} after */
  async function load(after) {
    const { rooms, next } = await view.call('rooms.list', { text, after });
    return { rows: rooms, next };
  }
  const list = await pagedTable(load, {
    columns: [t('column.name'), t('column.room'), t('room.total'), t('column.state'), t('column.created')],
    cells: (room) => [
      roomLink(view, room.id, room.name),
      code(room.id),
      number(room.total),
      roomState(room),
      time(room.created),
    ],
    empty: t('rooms.empty'),
  });
  return [heading(t('nav.rooms')), card('', search, list)];
}

/** A badge for each restriction. @param {import('../types.js').Room} room */
export function roomState({ isMuted, slowMode, needsToken }) {
  const badges = [
    isMuted && badge('warn', t('group.muted')),
    slowMode > 0 && badge('warn', t('room.slow', { n: slowMode })),
    needsToken && badge('plain', t('room.needs-token')),
  ].filter(Boolean);
  return badges.length > 0 ? badges.flatMap((one) => [one, ' ']) : badge('good', t('user.active'));
}
