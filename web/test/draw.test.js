/** A view is drawn again only if its values or the language have changed. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drawer, rowDrawer } from '../view/draw.js';

const newUi = () => ({ texts: { revision: 0 } });
const newElement = () => ({});

test('equal values keep the element, and a change at any depth replaces it', () => {
  const draw = drawer(newUi(), newElement);
  const values = { name: 'Ann', marks: [{ count: 1 }], note: null };
  let element = draw(values);
  assert.equal(draw(structuredClone(values)), element);

  const changes = [
    () => values.marks[0].count++,
    () => values.marks.push(undefined),
    () => (values.note = {}),
    () => delete values.name,
  ];
  for (const change of changes) {
    change();
    assert.notEqual(element, (element = draw(values)), String(change));
  }
});

test('another language replaces the element', () => {
  const ui = newUi();
  const draw = drawer(ui, newElement);
  const element = draw('same');
  ui.texts.revision++;
  assert.notEqual(draw('same'), element);
});

test('a row keeps its element when it moves, and not after it was missing', () => {
  const ui = newUi();
  const draw = rowDrawer(() => drawer(ui, newElement));
  const [a, b] = draw([{ key: 'a' }, { key: 'b' }]);
  assert.equal(draw([{ key: 'b' }])[0], b);
  assert.notEqual(draw([{ key: 'b' }, { key: 'a' }])[1], a);
});
