/**
 * Tries a call of the server API.
 */

import { fill, h } from '../../view/dom.js';
import { call } from '../api.js';
import { t } from '../language.js';
import { markSaved } from '../parts/changes.js';
import { ask } from '../parts/dialog.js';
import { form, labelled, textArea } from '../parts/form.js';
import { badge, card, hint, jsonBlock, phrase } from '../parts/layout.js';
import { hasUnsaved } from '../parts/leave.js';
import { appFrame } from './app-frame.js';

/** @typedef {import('../types.js').View} View */

/** Not the name of any parameter. */
const BODY = 'json body';

/** The call that the page opens with. It changes nothing. */
const FIRST_CALL = 'api/conversations/list';

/** The descriptions mark code with backticks. @param {string} doc */
const plain = (doc) => doc.replaceAll('\x60', '');

/** @param {View} view */
export async function apiView(view) {
  const { subjects } = await call('api.list');
  const calls = subjects.flatMap((subject) => subject.calls);
  const chosen =
    calls.find(({ path }) => path === view.params.path) ?? calls.find(({ path }) => path === FIRST_CALL) ?? calls[0];

  const groups = subjects.map((subject) => {
    const options = subject.calls.map(({ path }) => h('option', { selected: path === chosen.path }, path));
    return h('optgroup', { label: subject.title }, options);
  });
  function onchange() {
    view.go('api', { path: select.value });
    // The administrator may decide to stay.
    if (hasUnsaved()) select.value = chosen.path;
  }
  const select = h('select', { name: 'path', onchange }, groups);

  const response = h('div', { class: 'slot', 'aria-live': 'polite' });
  return appFrame(
    view,
    card(
      '',
      hint(t('api.text')),
      labelled(t('api.path'), select),
      h('p', { lang: 'en' }, plain(chosen.doc)),
      callForm(view, chosen, response),
    ),
    response,
  );
}

/** Each line of a field is one value, unless the field holds JSON. @param {import('../types.js').Values} values */
function parametersOf(values) {
  const filled = Object.entries(values).filter(([, text]) => text);
  return filled.flatMap(([name, text]) =>
    (/^[[{]/u.test(text) ? [text] : text.split(/\r?\n/u)).map((value) => [name, value]),
  );
}

/** @param {View} view @param {import('../types.js').ApiCall} chosen @param {HTMLElement} response */
function callForm(view, { path, parameters, isChange }, response) {
  const inputs = parameters.map(({ name, doc, required, isJson }) => {
    const help = isJson ? `${t('api.as-json')} ${plain(doc)}` : plain(doc);
    return textArea(required ? t('api.required', { name }) : name, name, { rows: 1, help });
  });
  const fields = [
    h('div', { class: 'columns' }, inputs),
    inputs.length > 0 && hint(t(path.startsWith('api/') ? 'api.values' : 'api.repeat')),
    h('details', {}, h('summary', {}, t('api.json')), textArea(t('api.body'), BODY)),
  ];

  /** @param {import('../types.js').Values} values */
  async function send({ [BODY]: json, ...values }) {
    const request = json ? { path, parameters: [], json } : { path, parameters: parametersOf(values) };
    const { status, body } = await view.call('api.call', request);
    markSaved(element);
    const title = [t('api.response'), ' ', badge(status < 400 ? 'good' : 'bad', `HTTP ${status}`)];
    fill(response, card(title, jsonBlock(body)));
    response.scrollIntoView({ block: 'nearest' });
  }

  /** @param {import('../types.js').Values} values */
  function confirm(values) {
    ask(phrase('api.title', path), phrase('api.warning', view.appName), {
      fields: [],
      label: t('api.send'),
      submit: () => send(values),
      isDanger: true,
    });
  }

  const element = form({ fields, label: t('api.send'), submit: isChange ? confirm : send });
  return element;
}
