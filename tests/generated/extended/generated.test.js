/** The failures and endings that the main part leaves out. Without `TEST_LONG`, only the first test runs. */

import { test } from 'node:test';
import { isLong, needs, unlessLong } from '../../support/needs.js';
import { REACH, play } from '../play.js';

for (const first of isLong ? [3, 13, 23] : [3]) {
  test(`seed ${first}: all readers agree with the model after crashes, and retention causes no alarm`, async (context) => {
    const failures = [
      'kill and restart at once',
      'kill and restart later',
      'wipe and restart at once',
      'damage the copy of a file',
    ];
    await play(context, first, failures, { retention: true, reach: [REACH.mostOperations] });
  });

  test(
    `seed ${first + 1}: in a public app, all nodes report a planted difference`,
    { skip: unlessLong },
    async (context) => {
      await play(context, first + 1, ['shut down and restart'], { plant: true, policy: 'public' });
    },
  );

  test(
    `seed ${first + 2}: all readers agree with the model while a disk is full`,
    { skip: unlessLong || needs('linux', 'mounts') },
    async (context) => {
      await play(context, first + 2, ['fill the disk', 'fill the disk and its reserve'], { policy: 'loosened' });
    },
  );

  test(
    `seed ${first + 3}: with a shared database, all readers agree with the model`,
    { skip: unlessLong || needs('postgres') },
    async (context) => {
      const failures = ['cut the links', 'wipe and restart at once'];
      await play(context, first + 3, failures, { postgres: true, reach: [REACH.mostOperations] });
    },
  );
}
