/**
 * Polls: the entry that starts one, and the user's votes. A vote is a reaction, so it is sent and repeated like one.
 */

import { pollContent, pollOf, voteChanges, votesOf } from '../../sdk/js/host/polls.js';
import { endTime } from '../format.js';
import { KIND } from '../model/conversation.js';
import { parts } from '../parts.js';
import { setAlarm } from '../service/alarm.js';
import style from '../styles/polls.css';
import { drawPoll } from '../view/polls/body.js';

/**
 * @typedef {import('../model/types.js').Item} Item
 * @typedef {import('../../sdk/js/host/polls.js').Poll} Poll
 */

const ICON = ['M5 20v-8', 'M12 20V4', 'M19 20v-5'];
/** The names of this many voters are loaded for their dialog. */
const NAMED_VOTERS = 1000;

/**
 * @param {import('./assembly.js').Needs<'ui' | 'store' | 'views' | 'chat' | 'names' | 'unconfirmed' | 'navigation'>} needs
 * @returns {import('./thread-features.js').ThreadFeature}
 */
export function polls({ ui, store, views, chat, names, unconfirmed, navigation }) {
  const { people } = store;
  /** The user's choices that the node has not confirmed yet, by `idOf`. @type {Map<string, number[]>} */
  const pending = new Map();
  /** @type {(() => void) | undefined} */
  let cancelAlarm;

  const idOf = (/** @type {Item} */ item) => `${item.id} ${item.kind} ${item.target}`;

  /** The user's votes, as they will be after the pending changes. @param {Item} item @param {Poll} poll */
  const ownVotes = (item, poll) => pending.get(idOf(item)) ?? votesOf(item, poll, people.me.id);

  /** Those of the user's votes that count. @param {Item} item @param {Poll} poll */
  const ownChoice = (item, poll) => ownVotes(item, poll).slice(0, poll.multiple ? Infinity : 1);

  /** Votes for an option, or withdraws that vote. @param {Item} item @param {number} index */
  async function toggle(item, index) {
    const poll = pollOf(item);
    if (!poll) return;
    const choice = ownChoice(item, poll);
    const others = poll.multiple ? choice.filter((chosen) => chosen !== index) : [];
    const wanted = choice.includes(index) ? others : [...others, index];
    const changes = voteChanges(ownVotes(item, poll), wanted);

    const id = idOf(item);
    pending.set(id, wanted);
    store.notify('thread');
    await Promise.all(changes.map((change) => unconfirmed.change({ change: 'react', message: item, ...change })));
    if (pending.get(id) === wanted) pending.delete(id);
    store.notify('thread');
  }

  /** @param {Item} item */
  function showVoters(item) {
    const poll = pollOf(item);
    if (!poll) return;
    const named = names.load(poll.options.flatMap(({ voters }) => voters).slice(0, NAMED_VOTERS));
    navigation.whenLoaded(Promise.all([parts.polls(), named]), ([dialogs]) => dialogs.showVoters(ui, people, poll));
  }

  /** @param {string} key of a conversation */
  function start(key) {
    /** @param {import('../../sdk/js/host/polls.js').NewPoll} poll */
    function send(poll) {
      views.thread?.follow();
      chat.sending.send('RC:TxtMsg', pollContent(poll, store.now()), key);
    }
    navigation.whenLoaded(parts.polls(), ({ askPoll }) => askPoll(ui, send));
  }

  /** @type {import('../view/thread/types.js').Body} */
  const body = {
    values({ item }) {
      const { question, options, multiple } = /** @type {Poll} */ (pollOf(item));
      return { question, options: options.map(({ text }) => text), multiple };
    },

    /** @returns {import('../view/polls/body.js').Votes} */
    live({ item }, { actions }) {
      const poll = /** @type {Poll} */ (pollOf(item, store.now()));
      const { ends, ended, total } = poll;
      return {
        counts: poll.options.map(({ count }) => count),
        total,
        own: ownChoice(item, poll),
        canVote: !ended && item.state === 'sent' && actions.canWrite(),
        ended,
        end: ends === null ? '' : endTime(ends, store.now(), ui.texts.locale),
      };
    },

    draw: (wording, context) => drawPoll(wording, context, { toggle, showVoters }),
  };

  return {
    style,
    classes: { poll: body },

    menuEntries: {
      composer(key) {
        const c = store.conversations.get(key);
        const hasAudience = c !== undefined && (c.kind === KIND.room || people.showsMembers(c));
        return hasAudience && ui.has('polls') ? [{ label: ui.t('poll.title'), icon: ICON, run: () => start(key) }] : [];
      },
    },

    // No event announces the end of a poll.
    draw() {
      const now = store.now();
      const items = store.threads.get(store.open)?.items ?? [];
      const ends = items.map((item) => pollOf(item)?.ends ?? 0).filter((end) => end > now);
      cancelAlarm?.();
      cancelAlarm = ends.length ? setAlarm(store, Math.min(...ends), () => store.notify('thread')) : undefined;
    },

    stop: () => cancelAlarm?.(),
  };
}
