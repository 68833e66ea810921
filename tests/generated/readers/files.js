/** Uploaded files: their backups, their links, and their copies on the disks. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { sweep } from '../../services/support/photos.js';
import { http } from '../clients/http.js';
import { readIfPresent } from '../cluster/disk.js';
import { hasEnded, isHeld, stepsWithLink } from '../model/files.js';
import { MAYBE, NO, YES, and, not } from '../model/logic.js';
import { Unreadable } from './check.js';

const COPIES = 2;
/** Counts the checks of links that have ended with their messages. */
export const ENDED_LINKS = 'ended links';

const pathIn = (directory, file) => join(directory, 'files', file.id.slice(0, 2), file.id);

/** The path of the file in a data directory, if it is there with the right bytes. */
export function goodCopy(directory, file) {
  return readIfPresent(pathIn(directory, file))?.equals(file.bytes) ? pathIn(directory, file) : undefined;
}

const about = (check, file, detail, more) => () => ({
  subject: file.text.marker,
  detail,
  steps: [...file.text.steps, ...stepsWithLink(check.model, file), file.exists.step],
  ...more,
});

/** During a failure, a node can lack the recall that ends a link. */
const knownEnd = (check, file) => and(hasEnded(check.model, file), check.inFailure ? MAYBE : YES);

/** The files that are alive (`YES`), or else deleted or ended (`NO`). */
const filesThat = (check, exist) =>
  check.model.files.filter((file) => and(check.known(file.exists), not(knownEnd(check, file))) === exist);

/**
 * Whether a disk has to keep the bytes of a deleted or ended file. They can wait for a node that is not linked, but not
 * after an erasure.
 */
function keepsBytes(check, file) {
  if (file.owner.erased === YES) return NO;
  return check.inFailure ? MAYBE : isHeld(check.model, file);
}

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
          about(check, file, `at ${node}`, { isPermanent: true }),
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
              about(check, file, `${status} at ${node}`),
            );
            if (status === 410) continue;
            check.expect(status === 200, 'a file cannot be downloaded', about(check, file, `${status} at ${node}`));
            if (status === 200)
              check.expect(
                bytes.equals(file.bytes),
                'a download has wrong bytes',
                about(check, file, `at ${node}`, { isPermanent: true }),
              );
          }
          for (const file of filesThat(check, NO)) {
            const { status } = await http(node, 'GET', file.path);
            const finding = about(check, file, `${status} at ${node}`);
            if (check.known(file.exists) === YES) {
              check.expect(status === 410, 'a link outlasts its messages', finding);
              check.step.report.count(ENDED_LINKS);
            } else {
              check.expect(status !== 200, 'a deleted file can be downloaded', finding);
            }
          }
        }),
      ),
  },
  {
    name: 'copies',
    inFailure: true,
    async read(check) {
      const { running } = check.cluster;
      if (!check.inFailure) await sweep(check.cluster);
      for (const file of filesThat(check, NO)) {
        const holders = running.filter((node) => readIfPresent(pathIn(node.disk.path, file)));
        const kinds = ['a deleted file stays on a disk', 'no disk has the file of an open report'];
        check.expectTruth(holders.length > 0, keepsBytes(check, file), kinds, about(check, file, `at ${holders}`));
      }
      if (check.inFailure) return;
      const problems = (await Promise.all(running.map((node) => node.status()))).flatMap(
        (status) => status?.problems ?? [],
      );
      for (const file of filesThat(check, YES)) {
        const holders = running.filter((node) => goodCopy(node.disk.path, file));
        const finding = about(check, file, `good copies at: ${holders}`);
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
