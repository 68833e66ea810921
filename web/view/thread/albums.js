/**
 * Draws the bubble around the photos of an album. Each photo stays a row of its own, with its menu and its reactions.
 */

import { keyOf } from '../../model/conversation.js';
import { bubbleCaption, bubbleHead } from '../bubble.js';
import { arrange, h } from '../dom.js';
import { signature } from '../message.js';
import { partOf, senderFace, senderName, showsSender } from './sender.js';

/** @typedef {import('../../model/rows.js').Bubble} Bubble */
/**
 * @typedef {{li: HTMLElement, photos: HTMLElement, renderKey: string}} Drawn an album. It is drawn again when its
 *   `renderKey` changes
 */

export class Albums {
  /** By the key of their first row. @type {Map<string, Drawn>} */
  #drawn = new Map();
  #onCreate;

  /**
   * @param {import('../ui.js').Ui} ui
   * @param {import('../../model/people.js').People} people
   * @param {import('../message.js').MessageActions} actions
   * @param {(li: HTMLElement, first: Bubble) => void} onCreate gets a new album before it has its photos
   */
  constructor(ui, people, actions, onCreate) {
    this.ui = ui;
    this.people = people;
    this.actions = actions;
    this.#onCreate = onCreate;
  }

  /** Whether a message can be in an album. @param {Bubble} row */
  canContain({ what, item }) {
    const hasThumbnail = (what.as === 'image' || what.as === 'video') && what.data !== '';
    return hasThumbnail && !this.ui.site.isCompact && !this.ui.renderers?.draws(item);
  }

  /**
   * Puts the photos into their albums.
   *
   * @param {{li: HTMLElement, row: import('../../model/rows.js').Row}[]} rows
   * @returns {HTMLElement[]} the albums and the other rows, in their order
   */
  group(rows) {
    /** @type {Map<string, Drawn>} */
    const drawn = new Map();
    const elements = rows.flatMap(({ li, row }) => {
      const album = albumOf(row);
      if (!album) return [li];
      if (drawn.has(album[0].key)) return [];

      const drawnAlbum = this.#draw(album);
      const photos = rows.filter((other) => albumOf(other.row) === album).map((photo) => photo.li);
      arrange(drawnAlbum.photos, photos);
      drawn.set(album[0].key, drawnAlbum);
      return [drawnAlbum.li];
    });
    this.#drawn = drawn;
    return elements;
  }

  /** @param {Bubble[]} album */
  #draw(album) {
    const { ui, people, actions } = this;
    const [first] = album;
    const renderKey = `${ui.texts.revision} ${signature(ui, first, people, actions)}`;
    const old = this.#drawn.get(first.key);
    const drawn = old?.renderKey === renderKey ? old : { ...this.#create(first), renderKey };
    // These classes mark the ends of a run of messages from one sender.
    drawn.li.classList.toggle('first', first.first);
    drawn.li.classList.toggle('last', album[album.length - 1].last);
    return drawn;
  }

  /** @param {Bubble} first */
  #create(first) {
    const { ui, people, actions } = this;
    const { item } = first;
    const person = people.person(item.from, keyOf(item.kind, item.target));
    const withName = showsSender(ui, item, people);
    const caption = bubbleCaption(ui, first, people);
    const photos = h('ol', { class: 'album-photos' });
    const bubble = h(
      'div',
      { class: 'bubble bubble-album', part: partOf('bubble', item) },
      withName && senderName(ui, person),
      bubbleHead(ui, first, people, actions),
      photos,
      caption && h('div', { class: 'album-caption' }, caption),
    );
    const props = { class: `album ${item.mine ? 'mine' : 'theirs'}`, part: partOf('message', item) };
    const li = h('li', props, withName && senderFace(ui, person, actions), bubble);
    this.#onCreate(li, first);
    return { li, photos };
  }
}

/** @param {import('../../model/rows.js').Row} row */
const albumOf = (row) => (row.as === 'bubble' ? row.album : undefined);
