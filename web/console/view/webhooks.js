/**
 * The webhooks of an app, and the events that their receivers have refused.
 */

import { h } from '../../view/dom.js';
import { Failure } from '../api.js';
import { duration, millis, number, t, term } from '../language.js';
import { operation, tell, toast } from '../parts/dialog.js';
import { button } from '../parts/form.js';
import { actions, badge, bdi, card, code, hint, note, table } from '../parts/layout.js';
import { pagedTable } from '../parts/pages.js';
import { appFrame } from './app-frame.js';

/** @typedef {import('../types.js').View} View */

/** @typedef {import('../types.js').Answers['events.list']} EventPage */

/** @param {View} view */
export async function webhooksView(view) {
  const { webhooks } = await view.call('apps.show');
  const firstPage = view.may('events.list') ? await view.call('events.list') : undefined;
  const columns = [t('column.webhook'), t('column.state'), t('column.waiting'), t('column.lag'), t('events'), ''];
  const counted = webhooks.map((status) => ({ ...status, failed: failedEvents(status, firstPage) }));
  const rows = counted.map(({ webhook, error, waiting, lag, failed }) => [
    term('webhook', webhook),
    stateCell(error, failed),
    number(waiting),
    duration(lag),
    number(failed),
    view.may('webhooks.test') && button(t('webhooks.test'), () => test(view, webhook), { class: 'link' }),
  ]);
  return appFrame(
    view,
    card(t('tab.webhooks'), rows.length > 0 ? table(columns, rows) : hint(t('webhooks.empty'))),
    firstPage && card(t('events'), await eventTable(view, firstPage)),
  );
}

/**
 * The node's own count follows a change only after a moment, so a complete list is counted instead.
 * @param {import('../types.js').Webhook} status
 * @param {EventPage} [page]
 */
function failedEvents({ webhook, set_aside: counted }, page) {
  if (!page || page.next) return counted;
  return page.events.filter((event) => event.webhook === webhook).length;
}

/** @param {string | null | undefined} error @param {number} failed events */
function stateCell(error, failed) {
  if (error) return [badge('bad', t('webhooks.failing')), h('p', { class: 'detail' }, bdi(error))];
  return failed > 0 ? badge('bad', t('webhooks.incomplete')) : badge('good', t('webhooks.working'));
}

/** @param {View} view @param {string} webhook */
async function test(view, webhook) {
  const { error, millis: time } = await view.call('webhooks.test', { webhook });
  const failure = error && note('bad', t('webhooks.refused'), h('p', { class: 'detail' }, bdi(error)));
  tell(term('webhook', webhook), failure || note('good', t('webhooks.accepted', { time: millis(time) })));
}

/** @param {View} view @param {EventPage} firstPage */
async function eventTable(view, firstPage) {
  /** @param {unknown} after */
  async function load(after) {
    const { events, next } = after === undefined ? firstPage : await view.call('events.list', { after });
    return { rows: events, next };
  }

  /** @param {string} id */
  async function retry(id) {
    await view.call('events.retry', { id }).catch((error) => {
      throw error.code === 'conflict' ? new Failure('refused_again', error.message) : error;
    });
    toast(t('events.delivered'));
    view.refresh();
  }

  /** @param {string} id */
  const buttons = (id) =>
    actions(
      view.may('events.retry') && button(t('retry'), () => retry(id), { class: 'link' }),
      operation(view, 'events.discard', { target: id, request: () => ({ id }), isDanger: true, isInRow: true }),
    );

  const list = await pagedTable(load, {
    columns: [t('column.event'), t('column.webhook'), t('column.age'), t('column.reason'), ''],
    cells: ({ id, webhook, age, reason }) => [
      code(id),
      term('webhook', webhook),
      duration(age),
      bdi(reason),
      buttons(id),
    ],
    empty: t('events.empty'),
  });
  return [firstPage.events.length > 0 ? hint(t('events.text')) : null, list];
}
