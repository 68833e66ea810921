/** The preview of the link in the text field. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TypedPreview } from '../service/link-previews.js';
import { Memory } from '../service/memory.js';
import { annsStore } from './support/client.js';
import { pass } from './support/services.js';

const LINK = 'https://birds.test/geese';
const DRAFT = { key: '1:bo', text: `Look: ${LINK}` };

/** Returns a function that loads a page. All its pages have one storage. @param {import('node:test').TestContext} t */
function browser(t) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const stored = new Map();
  const login = {
    getJson: (name) => JSON.parse(stored.get(name) ?? 'null'),
    setItem: (name, value) => stored.set(name, value),
  };

  return () => {
    const memory = new Memory(annsStore(), { login, isValid: () => true });
    const fetchPreview = async (_kind, _target, url) => ({ url, title: 'Geese' });
    const typed = new TypedPreview(memory, fetchPreview, () => {});
    async function titleFor(field) {
      typed.follow(field);
      await pass(t, 1000, 500);
      return typed.current?.title;
    }
    return { typed, titleFor };
  };
}

test('a removed preview stays away after a reload, until the draft is sent', async (t) => {
  const load = browser(t);
  const first = load();
  assert.equal(await first.titleFor(DRAFT), 'Geese');
  first.typed.remove();

  const second = load();
  assert.equal(await second.titleFor(DRAFT), undefined);
  assert.equal(second.typed.take(), null);
  assert.equal(await second.titleFor(DRAFT), 'Geese');
});

test('a cancelled edit forgets that its preview was removed', async (t) => {
  const { typed, titleFor } = browser(t)();
  const edit = { ...DRAFT, edited: { id: 'm001', text: DRAFT.text, preview: { url: LINK, title: 'Sent' } } };
  await titleFor(edit);
  typed.remove();
  assert.equal(await titleFor(edit), undefined);

  await titleFor({ ...DRAFT, text: '' });
  assert.equal(await titleFor(edit), 'Sent');
});
