/**
 * The messages around a reported one. They are loaded on request, because the audit log records that.
 */

import { h } from '../../view/dom.js';
import { t } from '../language.js';
import { contentBlock } from '../parts/content.js';
import { tell } from '../parts/dialog.js';
import { button } from '../parts/form.js';
import { badge, bdi, hint, phrase, time } from '../parts/layout.js';
import { fullName } from '../parts/people.js';
import { messageFiles } from '../parts/reported-file.js';

/** @typedef {import('../types.js').ContextMessage} ContextMessage */
/** @typedef {import('../types.js').View} View */

/** @param {import('../types.js').Message & {name: string}} message */
const byline = ({ from, name, at }) => [bdi(fullName({ id: from, name })), ' · ', time(at)];

/** @param {View} view @param {string} id of the case @param {ContextMessage} message */
function neighbour(view, id, message) {
  const content = message.isRecalled
    ? badge('warn', t('message.recalled'))
    : contentBlock(message.class, message.content);
  return h('li', {}, hint(byline(message)), content, messageFiles(view, id, message.class, message.files));
}

/**
 * The server's copy as it was reported, which a recall does not change.
 * @param {View} view
 * @param {import('../types.js').Case} reportCase
 */
function reported(view, { id, message, copy, files }) {
  const content = copy.edits.at(-1)?.content ?? copy.content;
  return h(
    'li',
    { class: 'is-reported' },
    hint(byline(message), ' ', badge('bad', t('reports.reported'))),
    contentBlock(message.class, content),
    messageFiles(view, id, message.class, files),
  );
}

/** @param {View} view @param {import('../types.js').Case} reportCase */
export function contextButton(view, reportCase) {
  async function show() {
    const { reader, before, after } = await view.call('reports.context', { id: reportCase.id });
    if (view.signal.aborted) return;

    const item = (/** @type {ContextMessage} */ message) => neighbour(view, reportCase.id, message);
    tell(
      t('reports.context.title'),
      hint(reader ? phrase('reports.context.text', fullName(reader)) : t('reports.context.empty')),
      h('ol', { class: 'context', tabindex: 0 }, before.map(item), reported(view, reportCase), after.map(item)),
    );
  }
  return button(t('reports.context'), show, { class: 'link' });
}
