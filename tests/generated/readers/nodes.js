/** The nodes themselves: their disks after a purge, their status, their logs and their memory. */

import { execFileSync } from 'node:child_process';
import { COMPARED, alarmIn } from '../../services/support/agreement.js';
import { withPlainBlocks } from '../../services/support/tables.js';
import { postgresProgram } from '../../support/needs.js';
import { filesBelow, readIfPresent } from '../cluster/disk.js';
import { markerOf, marksIn } from '../model/markers.js';
import { stepsOf } from '../model/visibility.js';

const MEMORY_MIB = 512;
/** In a database, a purge removes only these at once. Old values of facts follow within a day. */
const ITEMS = ['message', 'piece', 'edit', 'reaction', 'expansion', 'explanation of a recall'];

/** The markers in a dump of the database, which has bytes in hexadecimal. */
function markersInDatabase(url) {
  const dump = execFileSync(postgresProgram('pg_dump'), ['--data-only', url], {
    encoding: 'latin1',
    maxBuffer: 1 << 30,
  });
  return (dump.match(/\\x[0-9a-f]+/g) ?? []).flatMap((hex) => marksIn(Buffer.from(hex.slice(2), 'hex'))).map(markerOf);
}

function checkPurged(check, place, markers, isCovered = () => true) {
  const { model } = check;
  const found = new Set(markers);
  for (const text of [...model.texts.values()].filter((one) => one.isPurged && isCovered(one))) {
    const kind = `has a text (${text.role}) that was ${text.author.erased ? 'erased' : 'recalled or erased'} before a purge`;
    check.expect(!found.has(text.marker), kind, () => ({
      subject: text.marker,
      detail: `in ${place}`,
      steps: stepsOf(model, text),
    }));
  }
}

export const NODES = [
  {
    name: 'disk',
    read(check) {
      const { cluster, model } = check;
      if (![...model.texts.values()].some((text) => text.isPurged)) return;
      const places = cluster.nodes
        .flatMap((node) => filesBelow(node.disk.path))
        .map((path) => [path, marksIn(withPlainBlocks(readIfPresent(path) ?? Buffer.alloc(0))).map(markerOf)]);
      const dump = cluster.database ? markersInDatabase(cluster.database) : [];
      for (const [path, markers] of places.filter(([, some]) => some.length > 0)) checkPurged(check, path, markers);
      if (cluster.database) checkPurged(check, 'the database', dump, (text) => ITEMS.includes(text.role));
      const isReadable = [...dump, ...places.flatMap(([, markers]) => markers)].some(
        (marker) => model.texts.get(marker)?.role === 'message',
      );
      check.expect(isReadable, 'the test cannot find any message, so it proves nothing', () => ({
        subject: 'all nodes',
      }));
    },
  },
  {
    name: 'status',
    read: (check) =>
      Promise.all(
        check.cluster.nodes.map(async (node) => {
          const problems = (await node.status())?.problems ?? ['there is no answer'];
          check.expect(problems.length === 0, 'has a problem after all failures are repaired', () => ({
            subject: node.name,
            detail: problems.join('; '),
          }));
        }),
      ),
  },
  {
    name: 'comparison',
    inFailure: true,
    async read(check) {
      for (const node of check.cluster.running) {
        const alarm = alarmIn(node);
        check.expect(!alarm, 'a node reports a difference', () => ({
          subject: node.name,
          detail: alarm,
          isPermanent: true,
        }));
        if ((await node.metric(COMPARED)) > 0) check.step.report.count(COMPARED);
      }
    },
  },
  {
    name: 'process',
    inFailure: true,
    read(check) {
      for (const node of check.cluster.running) {
        const about = (detail) => () => ({ subject: node.name, detail, isPermanent: true });
        const panic = /.*panicked.*\n?.*/.exec(node.output)?.[0];
        const marks = marksIn(node.output);
        check.expect(!panic, 'a task panics', about(panic));
        check.expect(
          marks.length === 0,
          'the log has content',
          about(node.output.split('\n').find((line) => line.includes(marks[0]))),
        );
        check.step.report.peakMib = Math.max(check.step.report.peakMib, node.peakMib ?? 0);
        check.expect(
          !(node.peakMib > MEMORY_MIB),
          `a node needs more than ${MEMORY_MIB} MiB`,
          about(`${node.peakMib} MiB`),
        );
      }
    },
  },
];
