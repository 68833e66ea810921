/**
 * The feature for the site's own services: translations, transcripts, and entries beside the text field.
 */

import { listen } from '../base/events.js';
import { isHidden } from '../model/blocked.js';
import { Answers, questionOf } from '../model/derived.js';
import style from '../styles/derived.css';
import { siteActions } from '../view/menu.js';
import { audioType, fromBase64 } from '../view/sniff.js';
import { drawDerived, SYMBOLS } from '../view/thread/derived.js';

/**
 * @typedef {import('../model/types.js').Item} Item
 * @typedef {import('./assembly.js').Needs<'ui' | 'store' | 'views' | 'chat'>} Needs
 */

/** The address of a recording, which some classes have within the message. @param {Needs} needs @param {string} input */
function recordingUrl({ ui }, input) {
  if (ui.links.isOwnFile(input)) return ui.links.fileUrl(input);

  // Clients use several forms of base64.
  const bytes = fromBase64(input) ?? new Uint8Array();
  const data = btoa([...bytes].map((byte) => String.fromCharCode(byte)).join(''));
  return `data:${audioType(bytes) || 'application/octet-stream'};base64,${data}`;
}

/**
 * The site's entries beside the text field. The thread moves to the message that an entry sends, as to a typed one.
 * @param {Needs} needs
 */
function composerEntries({ ui, store, views, chat }) {
  /** The conversation in which the user has chosen an entry, until a message is sent. */
  let chosenIn = '';
  listen(chat.sending, 'sent', () => {
    if (chosenIn && chosenIn === store.open) views.thread?.toEnd();
    chosenIn = '';
  });

  return (/** @type {string} */ key) =>
    siteActions(ui.site.composerActions(key)).map((entry) => ({
      ...entry,
      run() {
        chosenIn = key;
        entry.run();
      },
    }));
}

/** @param {Needs} needs @returns {import('./thread-features.js').ThreadFeature} */
export function siteServices(needs) {
  const { ui, store } = needs;
  const answers = new Answers(() => store.notify('thread'));
  listen(ui, 'recall', (id) => answers.remove(id));

  /** null: the site has no service for this message. @param {Item} item */
  function offered(item) {
    if (!ui.site.translate && !ui.site.transcribe) return null;

    const question = questionOf(item, ui.texts.lang, (url) => ui.links.isOwnFile(url) && !ui.links.isGone(url));
    return question && ui.site[question.service] && !isHidden(item, store.people) ? question : null;
  }

  /** @param {Item} item */
  async function ask(item) {
    const question = offered(item);
    const call = question && ui.site[question.service];
    if (!call) return;

    const { service, input, language } = question;
    const subject = service === 'translate' ? { text: input } : { url: recordingUrl(needs, input) };
    const answer = await answers.follow(item.id, question, call({ ...subject, language, message: { ...item } }));

    const shown = store.threads.get(store.open)?.items.find(({ id }) => id === item.id);
    if (!shown || answers.get(item.id, offered(shown)) !== answer) return;
    ui.announce(`${ui.t(`${service}.result`)}: ${answer.text || ui.t('derived.failed')}`);
  }

  /** @param {Item[]} items an album has its caption in the first photo @returns {import('../view/menu.js').Action[]} */
  function messageEntries([item]) {
    const question = offered(item);
    if (!question) return [];

    const answer = answers.get(item.id, question);
    if (answer && answer.state !== 'failed') return [];
    return [{ label: ui.t(question.service), icon: SYMBOLS[question.service], run: () => ask(item) }];
  }

  /** @type {import('../view/thread/types.js').Addition} */
  const derived = {
    name: 'derived',
    place: 'below',
    values({ item }) {
      const question = answers.has(item.id) ? offered(item) : null;
      const answer = answers.get(item.id, question);
      return answer && { ...answer, service: question?.service };
    },
    draw: (values, { item }) =>
      drawDerived(ui, values, { retry: () => ask(item()), close: () => answers.remove(item().id) }),
  };

  return { style, additions: [derived], menuEntries: { message: messageEntries, composer: composerEntries(needs) } };
}
