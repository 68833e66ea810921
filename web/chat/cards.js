/**
 * Cards: texts of the back end with a picture, buttons, quick replies or a form. An answer is an ordinary message.
 *
 * The controls are below the bubble. All that a user writes stays within a bubble, so it cannot imitate them.
 */

import { answerOf, answerTo, cardOf } from '../../sdk/js/host/content.js';
import { listen } from '../base/events.js';
import { isHidden } from '../model/blocked.js';
import { ownAnswers, readCard, responseTo } from '../model/cards.js';
import { preview } from '../model/content.js';
import { hasMembers, keyOf } from '../model/conversation.js';
import { attempt, objectOf } from '../model/fields.js';
import { canWrite } from '../model/permission.js';
import style from '../styles/cards.css';
import { drawPanel, drawPicture, drawQuickReplies } from '../view/cards/controls.js';

/**
 * @typedef {import('../model/types.js').Item} Item
 * @typedef {import('../view/cards/controls.js').CardActions} CardActions
 */

/** The card of a message that the node has stored, or null. @param {Item} item */
function cardIn(item) {
  const card = item.id && !item.unfinished && cardOf(item);
  return card ? attempt(readCard, card) : null;
}

/**
 * @param {import('./assembly.js').Needs<'ui' | 'client' | 'store' | 'views' | 'chat' | 'uploads'>} needs
 * @returns {import('./thread-features.js').ThreadFeature}
 */
export function cards({ ui, client, store, views, chat, uploads }) {
  const { people } = store;
  /** What the user has typed into each form, by `idOf`. @type {Map<string, import('../view/cards/form.js').Draft>} */
  const drafts = new Map();
  /** The answers whose forms the user has opened again. @type {Set<string>} */
  const reopened = new Set();

  const placeOf = (/** @type {{kind: number, target: string}} */ { kind, target }) => keyOf(kind, target);
  const idOf = (/** @type {Item} */ item) => `${item.id} ${placeOf(item)}`;
  const itemsAround = (/** @type {Item} */ item) => store.threads.get(placeOf(item))?.items ?? [];

  /** @param {Item} item @param {import('../model/cards.js').Card} card */
  function stateOf(item, card) {
    const conversation = store.conversations.get(placeOf(item));
    return {
      ...responseTo(item, itemsAround(item)),
      isForMe: card.for.length === 0 || card.for.includes(people.me.id),
      mayWrite: conversation !== undefined && canWrite(store, conversation),
    };
  }

  /** @param {Item} item @returns {import('../view/cards/controls.js').Panel | null} */
  function panelValues(item) {
    const card = cardIn(item);
    if (!card) return null;

    const links = card.buttons.filter(({ link }) => link);
    if (card.closed) return { buttons: links, status: { as: 'closed', text: card.note || ui.t('error.card_closed') } };

    const hasForm = card.form.fields.length > 0;
    if (!hasForm && card.buttons.length === 0) return null;
    const { isForMe, mayWrite, isSending, chosen, awaitsReaction, submitted } = stateOf(item, card);
    const isFilled = submitted !== '' && !reopened.has(submitted);
    const buttons = card.buttons.map((button) => ({
      ...button,
      isChosen: chosen !== '' && button.id === chosen,
      isOff: !isForMe || !mayWrite,
      isWaiting: isSending || (awaitsReaction && button.id === chosen),
    }));

    const asks = hasForm || links.length < buttons.length;
    if (asks && !isForMe) return { buttons, status: { as: 'others', text: ui.t('answer.others') } };
    if (!hasForm) return { buttons };
    if (isFilled) {
      const text = ui.t(isSending ? 'progress.sending' : 'progress.sent');
      return { buttons, status: { as: 'sent', text, mayReopen: mayWrite && !isSending } };
    }

    const isPrivate = hasMembers(item) && !people.partner(item) && !item.mine;
    const hint = isPrivate ? ui.t('answer.private', { name: people.name(item.from, placeOf(item)) }) : '';
    return { buttons, form: { ...card.form, name: preview(item, ui.t, people), hint, isOff: !mayWrite } };
  }

  /** @param {Item} item */
  function quickReplyValues(item) {
    const card = cardIn(item);
    if (!card?.quickReplies.length || card.closed) return null;
    const { isForMe, mayWrite, hasWritten } = stateOf(item, card);
    return isForMe && mayWrite && !hasWritten ? card.quickReplies : null;
  }

  /** @param {Item} item */
  function pictureValues(item) {
    const picture = cardIn(item)?.picture;
    return picture && !ui.links.isGone(picture) ? ui.links.fileUrl(picture) : null;
  }

  /** @type {CardActions} */
  const actions = {
    answer(item, choice) {
      // The state counts, because a second click can come before the next drawing.
      const { isSending, chosen, awaitsReaction } = responseTo(item, itemsAround(item));
      if (isSending || (awaitsReaction && 'button' in choice && choice.button === chosen)) return;

      for (const earlier of ownAnswers(item, itemsAround(item))) if (earlier.state === 'failed') uploads.drop(earlier);
      views.thread?.follow();
      const { type, content, to } = answerTo(item, choice);
      chat.sending.send(type, content, placeOf(item), to && { to });
    },

    // After a reload, the form begins with the user's last answer.
    draft(item) {
      const kept = drafts.get(idOf(item));
      if (kept) return kept;

      const answers = ownAnswers(item, itemsAround(item)).map((answer) => answerOf(answer)?.values);
      const values = Object.entries(objectOf(answers.findLast(Boolean)));
      const draft = new Map(values.map(([id, value]) => [id, { value: String(value) }]));
      drafts.set(idOf(item), draft);
      return draft;
    },

    reopen(item) {
      reopened.add(responseTo(item, itemsAround(item)).submitted);
      store.notify('thread');
    },
  };

  /** Screen readers do not notice that buttons have gone. @param {import('../../sdk/js/host/types.js').Amendment} amendment */
  function announceClosing(amendment) {
    if (amendment.what !== 'edit' || placeOf(amendment) !== store.open) return;
    const item = store.threads.get(store.open)?.items.find(({ id }) => id === amendment.id);
    const card = item && !isHidden(item, people) && cardIn({ ...item, content: amendment.content });
    if (card && card.closed) ui.announce(card.note || ui.t('error.card_closed'));
  }

  return {
    style,
    start: () => listen(client, 'amended', announceClosing, ui.signal),
    additions: [
      { name: 'card-picture', place: 'bubble', values: ({ item }) => pictureValues(item), draw: drawPicture },
      {
        name: 'card-panel',
        place: 'below',
        values: ({ item }) => panelValues(item),
        draw: (values, context) => drawPanel(values, context, actions),
      },
      {
        name: 'quick-replies',
        place: 'below',
        values: ({ item }) => quickReplyValues(item),
        draw: (values, context) => drawQuickReplies(values, context, actions),
      },
    ],
  };
}
