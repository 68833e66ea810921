/** A large upload to the disk of a node. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needs } from '../../support/needs.js';
import { largeUpload } from '../support/large-upload.js';

test('an upload survives ten broken connections and a kill', { skip: needs('linux') }, async (t) => {
  assert.ok((await largeUpload(t, 96)).sent < 1.6);
});
