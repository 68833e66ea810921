/**
 * The body of a call's record.
 */

import { asShown, outcomeText, recordOf, titleKey } from '../../model/calls.js';
import { CAMERA, PHONE } from '../call/icons.js';
import { attachmentParts } from '../media/attachment-card.js';
import { h } from '../dom.js';

/**
 * @param {{canCall(): boolean, call(video: boolean): void}} calling with the other user of the open conversation
 * @returns {import('./types.js').Body}
 */
export const callRecord = ({ canCall, call }) => ({
  values({ item }, { ui: { t, now }, people }) {
    const record = recordOf(asShown(item, people), now());
    if (!record) return null;

    const { isVideo, outcome } = record;
    return { isVideo, outcome, title: t(titleKey(record)), fact: outcomeText(record, t), isButton: canCall() };
  },

  draw(values, { ui }) {
    if (!values) return { kind: 'file', body: null };

    const { isVideo, outcome, title, fact, isButton } = values;
    const inner = attachmentParts(isVideo ? CAMERA : PHONE, title, [fact]);
    const alert = outcome === 'missed' ? ' attachment-alert' : '';
    const props = { class: `attachment attachment-event${alert} call-record`, 'data-outcome': outcome };
    const buttonProps = { ...props, type: 'button', title: ui.t('call.again'), onclick: () => call(isVideo) };
    return { kind: 'file', body: isButton ? h('button', buttonProps, inner) : h('div', props, inner) };
  },
});
