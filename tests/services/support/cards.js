/** What the tests of cards share. */

import { callPlain } from '../../support/server-api.js';
import { say } from './wire.js';

export const OFFER = {
  buttons: [
    { id: 'yes', label: 'Accept', style: 'primary' },
    { label: 'Terms', link: 'https://example.com/terms' },
  ],
  quickReplies: [{ id: 'later', label: 'Later' }],
  data: 'offer-7',
};

export const FORM = {
  form: {
    fields: [
      { id: 'name', label: 'Name', type: 'text', required: true },
      { id: 'phone', label: 'Phone', type: 'phone' },
    ],
  },
};

export const plain = (app, name, fields, bytes) => callPlain(app.node, name, fields, { app, bytes });

/** Sends a card of Tom. */
export const sendCard = (app, place, card, more) =>
  plain(app, 'messages/send', { from: 'tom', text: 'Four?', card, ...place, ...more });

/** The frame that answers a card. Its words are not those of the card. */
export const answer = (where, card, choice, more) =>
  say(where, '', { content: { 'content': 'invented', 'hy:answer': { card: card.id, ...choice } }, ...more });
