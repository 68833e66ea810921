/** Cards of the back end. Set `Person.server` first. */

import { Backend } from '../../../sdk/js/server/index.js';
import { Person } from './person.js';

export function backend() {
  const { origin: url, key, secret } = Person.server;
  return new Backend({ url, key, secret });
}

/** A card with each kind of control. */
export const CARD = {
  buttons: [
    { id: 'yes', label: 'Count me in', style: 'primary' },
    { id: 'no', label: 'Not this time', style: 'danger' },
    { label: 'The route', link: 'https://maps.example/route' },
  ],
  quickReplies: [{ id: 'later', label: 'Ask me later' }],
  form: { fields: [{ id: 'name', label: 'Name', type: 'text', required: true }] },
};

/** Sends `CARD` through RongCloud's calls, which also reach hosted groups. */
export function publishCard(fromUserId, { kind, target }) {
  const content = JSON.stringify({ content: 'Who comes along?', 'hy:card': { text: 'Who comes along?', ...CARD } });
  const [path, to] = kind === 1 ? ['private', 'toUserId'] : ['group', 'toGroupId'];
  return Person.server.api(`message/${path}/publish`, { fromUserId, [to]: target, objectName: 'RC:TxtMsg', content });
}
