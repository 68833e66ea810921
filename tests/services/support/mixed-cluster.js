/** A cluster in which one node runs the last release. */

import { LEVEL, levelReached } from '../../support/admin.js';
import { Nodes } from '../../support/configured-nodes.js';
import { binary } from '../../support/node-process.js';
import { until } from '../../support/wait.js';
import { App, SECRET, configureApps } from './apps.js';

/** The program of the last release. */
export const lastRelease = process.env.TEST_UPGRADE_FROM;
export const skip = !lastRelease && 'scripts/test-upgrade.sh runs this';

/** The apps `shop` and `forum`. The second has these settings. */
const apps = (settings) => [
  { key: 'shop', secret: SECRET },
  { key: 'forum', secret: SECRET, ...settings },
];

/**
 * Starts east with this version, and west with the last release. Only east has the settings of `forum` in its file.
 * `upgrade` gives west this version and the same settings.
 */
export async function mixedCluster(t, forumSettings) {
  const cluster = new Nodes();
  const [shop, forum] = apps().map(({ key }) => new App(cluster, key, SECRET));
  t.after(() => {
    [shop, forum].forEach((app) => app.disconnect());
    return cluster.remove();
  });

  const settings = { 'push.allow_hosts': '127.0.0.1', 'store.reserve': 16, 'files.reserve': 16 };
  const [east, west] = await cluster.start(2, {}, settings, ([east, west]) => {
    west.program = lastRelease;
    configureApps(east, apps(forumSettings));
    configureApps(west, apps());
  });
  await until(async () => (await east.status()).level === LEVEL - 1, 'the nodes are linked');

  async function upgrade() {
    await west.stop('SIGTERM');
    west.program = binary;
    configureApps(west, apps(forumSettings));
    await west.start();
    await levelReached(east, west);
  }
  return { east, west, shop, forum, upgrade };
}
