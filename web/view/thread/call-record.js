/**
 * The bubble of a call's record.
 */

import { outcomeText, recordOf, titleKey } from '../../model/calls.js';
import { attachmentParts } from '../composer/attachment-card.js';
import { h } from '../dom.js';

/**
 * @param {import('../ui.js').Ui} ui
 * @param {import('../../model/types.js').Message} m
 * @param {import('../bubble.js').BubbleActions} actions
 */
export function callRecord({ t, now }, m, actions) {
  const record = recordOf(m, now());
  if (!record) return null;

  const { isVideo, outcome } = record;
  const inner = attachmentParts(isVideo ? 'camera' : 'phone', t(titleKey(record)), [outcomeText(record, t)]);
  const props = { class: 'attachment call-record', 'data-outcome': outcome };
  if (!actions.canCall()) return h('div', props, inner);
  return h('button', { ...props, type: 'button', title: t('call.again'), onclick: () => actions.call(isVideo) }, inner);
}
