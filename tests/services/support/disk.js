/** A small disk that a test can fill. It needs the privilege `mounts`. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, statfsSync } from 'node:fs';

export const DISK_MIB = 300;

/** Mounts an empty file system at `path`. */
export function mountDisk(path) {
  mkdirSync(path, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_MIB}m,mode=700`, 'none', path]);

  return {
    /** Shrinks it until this many MiB are free. Writing a large file instead would block the test for seconds. */
    leave(mib) {
      const { blocks, bfree, bsize } = statfsSync(path);
      execFileSync('mount', ['-o', `remount,size=${(blocks - bfree) * bsize + mib * 2 ** 20}`, path]);
    },
    unmount() {
      execFileSync('umount', ['--lazy', path]);
    },
  };
}
