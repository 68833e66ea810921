/**
 * The fixed elements of a chat. Views find them by their ids, and `Ui.applyTexts` inserts their texts.
 */

import { h, icon } from './dom.js';

/**
 * @param {string} id
 * @param {Parameters<typeof icon>[0]} symbol
 * @param {string} label its key
 * @param {import('./dom.js').Props} [props]
 */
export const button = (id, symbol, label, props) =>
  h('button', { type: 'button', id, class: 'icon-button', 'data-t-label': label, ...props }, icon(symbol));

/** @param {string} src '': there is no logo @param {number} size px */
const logo = (src, size) => src && h('img', { src, alt: '', width: size, height: size });

/**
 * Only the page has landmarks, a logo and a logout. Within another page, these belong to the application.
 *
 * @param {boolean} isPage
 * @param {string} logoUrl
 */
export function layout(isPage, logoUrl) {
  const banner = h(
    'div',
    { id: 'banner', class: 'banner', role: isPage ? 'region' : 'group', 'data-t-label': 'state.label', hidden: true },
    h('span', { class: 'spinner', 'aria-hidden': 'true' }),
    h('span', { id: 'banner-text' }),
  );
  const placeholder = h(
    'div',
    { id: 'nothing', class: 'nothing' },
    logo(logoUrl, 88),
    isPage && h('h2', { 'data-t': 'thread.none.title' }),
    h('p', { id: 'nothing-text' }),
  );
  const thread = h(isPage ? 'main' : 'div', { id: 'thread', class: 'thread' }, placeholder, conversation(isPage));

  return h('div', { id: 'chat', class: 'chat', 'data-screen': 'list' }, banner, side(isPage, logoUrl), thread);
}

/** @param {boolean} isPage @param {string} logoUrl */
function side(isPage, logoUrl) {
  const head = h(
    'div',
    { class: 'side-head', part: 'list-header' },
    logo(logoUrl, 34),
    h(isPage ? 'h1' : 'h2', { 'data-t': 'list.title', tabindex: isPage && -1 }),
    button('new', 'compose', 'list.new', { class: 'icon-button accent', 'data-feature': 'new-chat' }),
  );
  const search = h(
    'div',
    { class: 'search', 'data-feature': 'search' },
    h('span', { class: 'search-icon' }, icon('search')),
    h('input', {
      id: 'search',
      type: 'search',
      autocomplete: 'off',
      'data-t-label': 'list.search',
      'data-t-placeholder': 'list.search',
    }),
  );
  const pushOffer = h(
    'div',
    { id: 'ask', class: 'ask', hidden: true },
    h('p', { 'data-t': 'push.ask' }),
    h('button', { type: 'button', id: 'ask-yes', class: 'link', 'data-t': 'push.yes' }),
    button('ask-no', 'close', 'push.no'),
  );

  return h(
    'div',
    { id: 'side', class: 'side', part: 'list', role: isPage ? 'navigation' : 'group', 'data-t-label': 'list.label' },
    head,
    search,
    pushOffer,
    h('ul', { id: 'list', class: 'chat-list' }),
    sideFoot(isPage),
  );
}

/** @param {boolean} isPage */
function sideFoot(isPage) {
  const me = h(
    'span',
    { class: 'me' },
    h('span', { id: 'me-name', class: 'me-name' }),
    h('span', { id: 'me-id', class: 'me-id' }),
  );
  return h(
    'div',
    { class: 'side-foot', 'data-feature': 'settings' },
    h('span', { id: 'me-avatar' }),
    me,
    isPage && h('span', { id: 'side-language' }),
    button('settings', 'settings', 'settings', { 'aria-haspopup': 'menu' }),
    isPage && button('logout', 'logout', 'logout'),
  );
}

/** @param {boolean} isPage */
function conversation(isPage) {
  return h(
    'section',
    {
      id: 'conversation',
      class: 'conversation',
      part: 'conversation',
      role: !isPage && 'group',
      'aria-labelledby': 'peer-name',
      hidden: true,
    },
    header(),
    h('div', { id: 'about', class: 'about', part: 'subject', hidden: true }),
    h('p', { id: 'reading', class: 'reading', 'aria-live': 'polite', hidden: true }),
    logPlace(),
    h('p', { id: 'notice', class: 'notice', 'aria-live': 'polite', hidden: true }),
    composer(),
  );
}

export function logPlace() {
  const log = h(
    'div',
    { id: 'log', class: 'log', part: 'messages', role: 'log', 'aria-live': 'off', tabindex: 0 },
    h('div', { id: 'log-head', class: 'log-head' }),
    h('ol', { id: 'rows', class: 'rows' }),
  );
  return h(
    'div',
    { class: 'log-place' },
    log,
    h('div', { id: 'log-end', class: 'log-end' }),
    h('button', { type: 'button', id: 'pill', class: 'pill', hidden: true }),
  );
}

function header() {
  const text = h(
    'div',
    { class: 'peer-text' },
    h('h2', { id: 'peer-name' }),
    h('p', { id: 'peer-status', class: 'peer-status' }),
  );
  return h(
    'div',
    { class: 'thread-head', part: 'header', 'data-feature': 'header' },
    button('back', 'back', 'thread.back', { class: 'icon-button back' }),
    h('slot', { name: 'header' }, h('div', { id: 'peer', class: 'peer' }, h('span', { id: 'peer-avatar' }), text)),
    h('slot', { name: 'header-actions' }),
    button('options', 'more', 'thread.options', { 'aria-haspopup': 'menu', 'data-feature': 'options' }),
  );
}

export function composer() {
  const subject = h(
    'div',
    { id: 'subject', class: 'subject', hidden: true },
    h('p', { class: 'quote' }, h('cite', { id: 'subject-title' }), h('span', { id: 'subject-text' })),
    button('subject-close', 'close', 'cancel'),
  );
  return h(
    'form',
    { id: 'composer', class: 'composer', part: 'composer', autocomplete: 'off' },
    h('div', { id: 'emoji-place', class: 'emoji-place' }),
    h('p', { id: 'slow', class: 'slow', role: 'timer', hidden: true }),
    subject,
    composeRow(),
    recordingRow(),
  );
}

function composeRow() {
  return h(
    'div',
    { class: 'compose-row' },
    button('emoji', 'smile', 'compose.emoji', {
      'aria-haspopup': 'dialog',
      'aria-expanded': 'false',
      'data-feature': 'emoji',
    }),
    button('photo', 'image', 'compose.photo', { 'data-feature': 'files' }),
    h('input', { id: 'file', type: 'file', multiple: true, hidden: true }),
    h('textarea', {
      id: 'input',
      'aria-describedby': 'subject-title subject-text',
      part: 'input',
      rows: 1,
      dir: 'auto',
      enterkeyhint: 'send',
      'data-t-placeholder': 'compose.hint',
    }),
    button('newline', 'newline', 'compose.line', { hidden: true }),
    button('attach', 'clip', 'compose.file', { 'data-feature': 'files' }),
    button('record', 'mic', 'compose.voice'),
    button('send', 'send', 'compose.send', { type: 'submit', class: 'icon-button send', part: 'send', hidden: true }),
  );
}

function recordingRow() {
  return h(
    'div',
    { id: 'recording', class: 'recording', role: 'group', 'data-t-label': 'record.title', hidden: true },
    button('record-discard', 'trash', 'record.discard'),
    h('span', { class: 'record-dot', 'aria-hidden': 'true' }),
    h('span', { id: 'record-time', class: 'record-time' }),
    h('progress', { id: 'record-bar', class: 'record-bar', max: 1, value: 0, 'aria-hidden': 'true' }),
    h('span', { id: 'record-note', class: 'record-note', role: 'status' }),
    button('record-send', 'send', 'record.send', { class: 'icon-button send', part: 'send' }),
  );
}
