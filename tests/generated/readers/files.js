/** Uploaded files: their backups, their links, and their copies on the disks. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { http } from '../clients/http.js';
import { readIfPresent } from '../cluster/disk.js';
import { NO, YES } from '../model/logic.js';
import { Unreadable } from './check.js';

const COPIES = 2;

const pathIn = (directory, file) => join(directory, 'files', file.id.slice(0, 2), file.id);

/** The path of the file in a data directory, if it is there with the right bytes. */
export function goodCopy(directory, file) {
  return readIfPresent(pathIn(directory, file))?.equals(file.bytes) ? pathIn(directory, file) : undefined;
}

const about = (file, detail, more) => () => ({
  subject: file.text.marker,
  detail,
  steps: [...file.text.steps, file.exists.step],
  ...more,
});
const filesThat = (check, exist) => check.model.files.filter((file) => check.known(file.exists) === exist);

export const FILES = [
  {
    // It comes before the links, because a download can make a node repair its copy.
    name: 'backup',
    async read(check) {
      const { cluster, node } = check;
      if (cluster.database) return;
      const directory = join(cluster.directory, 'backup');
      rmSync(directory, { recursive: true, force: true });
      const { code, text } = await node.command('backup', directory);
      if (code !== 0) throw new Unreadable(text);
      for (const file of filesThat(check, YES)) {
        check.expect(
          goodCopy(directory, file),
          'succeeds without the right bytes of a file',
          about(file, `at ${node}`, { isPermanent: true }),
        );
      }
    },
  },
  {
    name: 'links',
    inFailure: true,
    read: (check) =>
      Promise.all(
        check.cluster.running.map(async (node) => {
          for (const file of check.inFailure ? [] : filesThat(check, YES)) {
            const { status, bytes } = await http(node, 'GET', file.path);
            const isWithheld = check.model.policy.isPublic ? check.model.fact('removed', file.owner).value : NO;
            check.expectTruth(
              status === 410,
              isWithheld,
              ['a file is gone', 'the file of a removed user can be downloaded'],
              about(file, `${status} at ${node}`),
            );
            if (status === 410) continue;
            check.expect(status === 200, 'a file cannot be downloaded', about(file, `${status} at ${node}`));
            if (status === 200)
              check.expect(
                bytes.equals(file.bytes),
                'a download has wrong bytes',
                about(file, `at ${node}`, { isPermanent: true }),
              );
          }
          for (const file of filesThat(check, NO)) {
            const { status } = await http(node, 'GET', file.path);
            check.expect(status !== 200, 'a deleted file can be downloaded', about(file, `at ${node}`));
          }
        }),
      ),
  },
  {
    name: 'copies',
    inFailure: true,
    async read(check) {
      const { running } = check.cluster;
      for (const file of filesThat(check, NO)) {
        const holders = running.filter((node) => readIfPresent(pathIn(node.disk.path, file)));
        check.expect(holders.length === 0, 'a deleted file stays on a disk', about(file, `at ${holders}`));
      }
      if (check.inFailure) return;
      const problems = (await Promise.all(running.map((node) => node.status()))).flatMap(
        (status) => status?.problems ?? [],
      );
      for (const file of filesThat(check, YES)) {
        const holders = running.filter((node) => goodCopy(node.disk.path, file));
        const finding = about(file, `good copies at: ${holders}`);
        check.expect(holders.length >= COPIES, 'a file does not get its two good copies', finding);
        check.expect(
          holders.length >= COPIES || problems.length > 0,
          'a file lacks a copy, and no status has a problem',
          finding,
        );
      }
    },
  },
];
