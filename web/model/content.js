/**
 * Describes what a message of each class shows. The thread displays this description, and the list a line made from it.
 * Pure. The content comes from other users and can be anything.
 */

import { webAddress } from '../format.js';
import { mentionedUsers } from './mentions.js';
import { changeText, discussionChange, groupChange } from './notices.js';

/** @typedef {import('./types.js').Message} Message */

/** @typedef {{from: string, text: string, id: string, type: string, content: unknown}} Quote the original of a reply */

/**
 * @typedef {{as: 'text', text: string, rest?: string, mentioned: string[], quote?: Quote}
 *   | {as: 'image', data: string, url: string}
 *   | {as: 'voice', data: string, url: string, seconds: number}
 *   | {as: 'card', title: string, text: string, image: string, url: string}
 *   | {as: 'file', name: string, size: number, url: string}
 *   | {as: 'video', data: string, url: string, seconds: number, name: string}
 *   | {as: 'place', data: string, name: string, url: string}
 *   | {as: 'bundle', lines: string[]}
 *   | {as: 'notice', text: string}
 *   | import('./notices.js').Change
 *   | {as: 'recalled'}
 *   | {as: 'unknown', type: string}} Description
 */

/** @param {unknown} value */
const str = (value) => (typeof value === 'string' ? value : typeof value === 'number' ? String(value) : '');

/** @param {unknown} value */
const num = (value) => (Number.isFinite(Number(value)) ? Number(value) : 0);

/** @param {unknown} c @returns {Record<string, any>} */
const object = (c) => (c && typeof c === 'object' && !Array.isArray(c) ? /** @type {Record<string, any>} */ (c) : {});

/** The rest of a longer text is shown on request, because it would slow the browser down. */
const TEXT_LIMIT = 20_000;

/** @param {string} text */
function folded(text) {
  if (text.length <= TEXT_LIMIT) return { text };
  const end = /[\udc00-\udfff]/.test(text[TEXT_LIMIT]) ? TEXT_LIMIT - 1 : TEXT_LIMIT; // not within a character
  return { text: text.slice(0, end), rest: text.slice(end) };
}

/**
 * @param {Message} m
 * @returns {Description}
 */
export function describe(m) {
  if (m.recalled) return { as: 'recalled' };
  const c = object(m.content);
  switch (m.type) {
    case 'RC:TxtMsg':
      return { as: 'text', ...folded(textOf(m.content)), mentioned: mentionedUsers(c) };
    case 'RC:ReferenceMsg':
      return {
        as: 'text',
        ...folded(str(c.content)),
        mentioned: mentionedUsers(c),
        quote: quoteOf(c),
      };
    case 'RC:ImgMsg':
      return { as: 'image', data: str(c.content), url: webAddress(c.imageUri) };
    case 'RC:GIFMsg':
      return { as: 'image', data: str(c.content), url: webAddress(c.remoteUrl) };
    case 'RC:VcMsg':
      return { as: 'voice', data: str(c.content), url: '', seconds: num(c.duration) };
    case 'RC:HQVCMsg':
      return { as: 'voice', data: '', url: webAddress(c.remoteUrl), seconds: num(c.duration) };
    case 'RC:ImgTextMsg':
      return { as: 'card', title: str(c.title), text: str(c.content), image: webAddress(c.imageUri), url: webAddress(c.url) };
    case 'RC:FileMsg':
      return { as: 'file', name: str(c.name), size: num(c.size), url: webAddress(c.fileUrl) };
    case 'RC:SightMsg':
      return { as: 'video', data: str(c.content), url: webAddress(c.sightUrl), seconds: num(c.duration), name: str(c.name) };
    case 'RC:LBSMsg':
      return { as: 'place', data: str(c.content), name: str(c.poi), url: mapAddress(num(c.latitude), num(c.longitude)) };
    case 'RC:CombineMsg':
      return { as: 'bundle', lines: Array.isArray(c.summaryList) ? c.summaryList.slice(0, 4).map(str) : [] };
    case 'RC:InfoNtf':
    case 'RC:ContactNtf':
    case 'RC:ProfileNtf':
      return { as: 'notice', text: str(c.message) || str(c.data) };
    case 'RC:DizNtf':
      return discussionChange(c, m.from) ?? { as: 'notice', text: str(c.message) };
    case 'RC:GrpNtf':
      return groupChange(c, m.from) ?? { as: 'notice', text: str(c.message) };
    case 'RC:CmdNtf':
      return { as: 'notice', text: str(c.name) };
    default:
      return { as: 'unknown', type: m.type };
  }
}

/** @param {Record<string, any>} c @returns {Quote} */
function quoteOf({ referMsg, referMsgUserId, referMsgUid, objName }) {
  const text = str(object(referMsg).content ?? object(referMsg).title).slice(0, 200);
  const type = objName === 'RC:ReferenceMsg' ? '' : str(objName);
  return { from: str(referMsgUserId), text, id: str(referMsgUid), type: type || 'RC:TxtMsg', content: referMsg };
}

/** @param {unknown} content */
function textOf(content) {
  return typeof content === 'string' ? content : str(object(content).content);
}

/** @param {number} lat @param {number} lng */
function mapAddress(lat, lng) {
  if (Math.abs(lat) > 90 || Math.abs(lng) > 180) return '';
  return `https://www.openstreetmap.org/?mlat=${lat}&mlon=${lng}#map=16/${lat}/${lng}`;
}

/** Whether threads show the message. @param {Message} m */
export function isShown(m) {
  return m.stored !== false && !m.status && m.type !== 'RC:RcNtf';
}

/** Whether the message is a notice in the middle of the thread, without a sender. @param {Message} m */
export const isNotice = (m) => ['recalled', 'notice', 'change'].includes(describe(m).as);

/** Ids of the users whose names are needed to display the message. @param {Message} m */
export function usersIn(m) {
  const d = describe(m);
  if (d.as === 'change') return [m.from, d.by, ...d.users];
  if (d.as === 'text') return [m.from, ...d.mentioned, ...(d.quote ? [d.quote.from] : [])];
  return [m.from];
}

/** Users who are named for each reaction. The others are counted. */
export const NAMED_REACTORS = 8;

/** Ids of the users whose names the reactions of a message show. @param {Message} m */
export const reactors = (m) => m.reactions?.flatMap(({ users }) => users.slice(0, NAMED_REACTORS)) ?? [];

/**
 * One line for the list and for screen readers.
 *
 * @param {Message} m
 * @param {import('./notices.js').Translate} t
 * @param {import('./notices.js').Names} names
 */
export function preview(m, t, names) {
  const d = describe(m);
  switch (d.as) {
    case 'text': return oneLine(d.text);
    case 'image': return t('preview.image');
    case 'voice': return t('preview.voice', { n: Math.max(1, Math.round(d.seconds)) });
    case 'card': return t('preview.card', { title: oneLine(d.title || d.text) });
    case 'file': return t('preview.file', { name: oneLine(d.name) });
    case 'video': return t('preview.video');
    case 'place': return t('preview.place', { name: oneLine(d.name) });
    case 'bundle': return t('preview.bundle');
    case 'notice': return oneLine(d.text) || t('preview.notice');
    case 'change': return oneLine(changeText(d, t, names));
    case 'recalled': return m.admin ? t('recalled.admin') : m.mine ? t('recalled.mine') : t('recalled.other', { name: names.name(m.from) });
    default: return t('unsupported');
  }
}

/** @param {string} text */
function oneLine(text) {
  return text.slice(0, 200).replace(/\s+/gu, ' ').trim();
}
