/**
 * Draws the React elements of renderers into their messages. They are descendants of the `Chat`, with its contexts.
 */

import { Component, createElement, useSyncExternalStore } from 'react';
import { createPortal } from 'react-dom';
import { isReactElement } from './react-portals.js';

/** @typedef {import('./react-portals.js').ReactRenderer} ReactRenderer */

/** Other users choose the content, so an error leaves only this message empty. React logs it. */
class Boundary extends Component {
  state = { hasFailed: false };

  static getDerivedStateFromError() {
    return { hasFailed: true };
  }

  render() {
    return this.state.hasFailed ? null : this.props.children;
  }
}

/**
 * Calls the renderer again, so that its element has the props of the newest rendering.
 * @param {{renderer?: ReactRenderer, message: import('./types.js').Message}} props
 */
function Drawing({ renderer, message }) {
  const result = renderer?.render(message);
  return isReactElement(result) ? result : null;
}

/** @param {{portals: import('./react-portals.js').Portals, renderers?: Record<string, ReactRenderer> | null}} props */
export function Drawings({ portals, renderers }) {
  return useSyncExternalStore(portals.subscribe, portals.getSnapshot).map(({ key, node, message }) => {
    const drawing = createElement(Drawing, { renderer: renderers?.[message.type], message });
    return createPortal(createElement(Boundary, null, drawing), node, key);
  });
}
