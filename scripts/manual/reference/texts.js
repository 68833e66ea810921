/** The reference of the chat's texts, from its English file and their contexts. */

import english from '../../../web/texts/en.json' with { type: 'json' };
import { code, escape, table } from './markdown.js';
import contexts from './text-contexts.json' with { type: 'json' };

const CONTEXTS = new Map(Object.entries(contexts));

/** The sections, each with the first words of its keys. All other texts are in the last. */
const TOPICS = {
  'The element, before the chat appears': 'shell',
  'The list of chats': 'list unread new system notes setting pinned muted blocked preview',
  'A conversation': 'thread typing online offline today yesterday state',
  'Writing': 'compose emoji mention edit reply forward record files photo',
  'Messages':
    'message progress waiting recalled unsent unsupported arrived quote readers reactions image voice file video place bundle viewer',
  'Search and gallery': 'search gallery',
  'Groups':
    'group names notice change announcement pins role members member nickname introduction invite managers transfer dismiss permissions permission rank link join',
  'Chatrooms and moderation': 'room slow report moderate hidden penalties penalty mute ban span',
  'Contacts': 'contacts book find card remark privacy friend requests request',
  'Errors': 'error refused',
  'Login and settings of the chat page':
    'app tagline language login logout invitation device devices profile settings sound push kick',
  'Push notifications': 'notification',
  'Common words': '',
};

/** @param {string} key */
function topicOf(key) {
  const topic = Object.entries(TOPICS).find(([, words]) => words.split(' ').includes(key.split('.')[0]));
  return topic?.[0] ?? 'Common words';
}

/** @param {import('../../../web/texts/index.js').Text} text */
function cellOf(text) {
  if (typeof text === 'string') return escape(text);
  return Object.entries(text)
    .map(([form, words]) => `${code(form)}: ${escape(words)}`)
    .join('; ');
}

export function textsReference() {
  const sections = Object.keys(TOPICS).map((title) => {
    const own = Object.entries(english).filter(([key]) => topicOf(key) === title);
    const rows = own.map(([key, text]) => [code(key), cellOf(text), escape(CONTEXTS.get(key) ?? '')]);
    return `## ${title}\n\n${table(['key', 'English text', 'context'], rows)}`;
  });
  return sections.join('\n\n');
}
