/** The places for the React elements of renderers. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Portals } from '../element/react-portals.js';

globalThis.document = { createElement: () => ({}) };

test('a React element has a place until its node is removed, and other results pass through', () => {
  const portals = new Portals();
  const sizes = [];
  const removed = [];
  portals.subscribe(() => sizes.push(portals.getSnapshot().length));
  const { order } = portals.adapt({
    order: { render: ({ content }) => content, removed: (node) => removed.push(node) },
  });

  const message = { content: { $$typeof: Symbol.for('react.element') } };
  const node = order.render(message);
  assert.equal(portals.getSnapshot()[0].node, node);
  assert.equal(order.render({ content: 'plain' }), 'plain');
  assert.equal(order.render({ content: null }), null);

  order.removed('plain', message);
  order.removed(node, message);
  assert.deepEqual(sizes, [1, 0]);
  assert.deepEqual(removed, ['plain']);
});
