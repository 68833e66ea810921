/** Files whose messages expire. */

import { setTimeout } from 'node:timers/promises';
import { job } from '../support/admin.js';
import { until } from '../support/wait.js';
import { Site } from './support/apps.js';
import { assertAlive, becomes, post, recall, upload } from './support/photos.js';
import { to } from './support/wire.js';

const RETENTION_MS = 1000;
const site = new Site({
  settings: { 'retention.messages': (RETENTION_MS / 86_400_000).toFixed(8), 'retention.unsent': 0 },
});

site.test(
  'a forwarded copy keeps the file of an expired message, until one of the two is recalled',
  {},
  async (app) => {
    const [ann, bo] = await app.users('ann', 'bo');
    const retention = job(app.node, 'retention');
    await retention.hold();

    /** Returns nothing if the copies have expired too, or the originals have not. */
    async function expireOriginals() {
      const links = [await upload(app, ann), await upload(app, ann), await upload(app, ann)];
      const originals = [];
      for (const link of links) originals.push(await post(ann, to('bo'), link));
      // Messages expire up to a checkpoint, which a run of the job writes.
      await setTimeout(RETENTION_MS);
      await retention.run();
      await setTimeout(RETENTION_MS);

      const copies = [await post(bo, to('cy'), links[0]), await post(bo, to('cy'), links[1])];
      await retention.run();
      const areCopiesKept = (await bo.messages(to('cy'))).some(({ id }) => id === copies[0].id);
      const areOriginalsGone = (await bo.messages(to('ann'))).length === 0;
      return areCopiesKept && areOriginalsGone ? { links, originals, copies } : undefined;
    }
    const { links, originals, copies } = await until(expireOriginals, 'only the originals have expired');

    await becomes(app, links[2], 410);
    await assertAlive(app, links[0], links[1]);

    await recall(bo, copies[0]);
    await becomes(app, links[0], 410);
    await recall(ann, originals[1]);
    await becomes(app, links[1], 410);
  },
);
