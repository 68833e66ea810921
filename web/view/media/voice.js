/**
 * The bubble of a voice message: a button, the waveform with the position, and the time.
 */

import { duration } from '../../format.js';
import { BARS, loudness } from './codec.js';
import { h, icon, setText, svg } from '../dom.js';
import { canPlay, clipBytes, player } from './player.js';

/** @typedef {import('../ui.js').Ui} Ui */

/** The distance between two bars, and the height of the waveform, in the units of its SVG. */
const STEP = 4;
const HEIGHT = 24;
/** Waveforms that are kept. */
const MAX_WAVEFORMS = 500;

/** Resolves when an element is visible. @param {Element} element @returns {Promise<void>} */
function inView(element) {
  return new Promise((resolve) => {
    new IntersectionObserver((entries, observer) => {
      if (!entries.some((entry) => entry.isIntersecting)) return;
      observer.disconnect();
      resolve();
    }).observe(element);
  });
}

/**
 * Stores the waveform of a clip in the player, unless it is there already.
 * @param {Ui} ui
 * @param {string} key
 * @param {import('./player.js').Clip} clip
 * @param {Element} bubble
 */
async function measure(ui, key, clip, bubble) {
  const { waveforms } = player(ui);
  const bytes = waveforms.has(key) ? null : await clipBytes(ui, clip);
  if (!bytes) return;
  const levels = await loudness(ui, bytes, () => inView(bubble));
  const loudest = Math.max(...levels, 0.01); // silence stays flat
  waveforms.set(
    key,
    levels.map((level) => level / loudest),
  );
  for (const old of [...waveforms.keys()].slice(0, -MAX_WAVEFORMS)) waveforms.delete(old);
}

/** The SVG path with a vertical bar for each level from 0 to 1. @param {number[]} levels */
function path(levels) {
  return levels
    .map((level, i) => {
      const length = 1 + Math.round(level * (HEIGHT - 4));
      return `M${(i + 0.5) * STEP} ${(HEIGHT - length) / 2}v${length}`;
    })
    .join('');
}

/**
 * @param {Ui} ui
 * @param {Extract<import('../../model/content.js').Description, {as: 'voice'}>} what
 * @param {string} key identifies the message in the player
 */
export function voice(ui, what, key) {
  const { t } = ui;
  if (!canPlay(what)) {
    const text = h('span', {}, h('strong', {}, t.number(duration(what.seconds))), ' ', t('voice.broken'));
    return { kind: 'broken', body: h('div', { class: 'broken' }, icon('mic'), text) };
  }

  const audio = player(ui);
  const total = Math.max(1, Math.round(what.seconds));
  const play = h('button', { type: 'button', class: 'voice-play', onclick: () => audio.toggle(key, what) });
  const seek = h('input', {
    type: 'range',
    min: 0,
    max: total,
    step: 0.5,
    'aria-label': t('voice.position'),
    oninput: () => audio.play(key, what, seek.valueAsNumber),
  });

  const allBars = svg('path', {});
  const playedBars = svg('path', { class: 'wave-played' });
  const viewBox = `0 0 ${BARS * STEP} ${HEIGHT}`;
  const drawing = svg('svg', { viewBox, preserveAspectRatio: 'none', 'aria-hidden': 'true' }, allBars, playedBars);
  const wave = h('span', { class: 'wave' }, drawing, seek);

  const time = h('span', { class: 'voice-time' });
  const note = h('span', { class: 'voice-note', role: 'status' });
  // A longer message gets a wider bubble.
  const widthStep = Math.min(4, Math.floor(total / 8));
  const body = h('div', { class: `voice voice-${widthStep}` }, play, wave, time, note);

  const draw = () => {
    const position = audio.key === key ? Math.min(audio.position, total) : 0;
    const next = audio.key === key && audio.playing ? 'pause' : 'play';
    if (play.dataset.next !== next) {
      play.dataset.next = next;
      play.replaceChildren(icon(next));
      play.title = play.ariaLabel = next === 'pause' ? t('voice.pause') : t('voice.play', { n: total });
    }

    const levels = audio.waveforms.get(key) ?? Array(BARS).fill(0);
    allBars.setAttribute('d', path(levels));
    playedBars.setAttribute('d', path(levels.slice(0, Math.round((position / total) * BARS))));
    seek.valueAsNumber = position;
    setText(time, t.number(duration(position || total)));
    setText(note, audio.failed.has(key) ? t(`voice.${audio.failed.get(key)}`) : '');
  };

  // A bubble that has left the page stops listening at the next change.
  const follow = () => (body.isConnected ? draw() : audio.removeEventListener('change', follow));
  draw();
  audio.addEventListener('change', follow);
  measure(ui, key, what, body).then(draw, () => {}); // the player reports a broken clip
  return { kind: 'voice', body };
}
