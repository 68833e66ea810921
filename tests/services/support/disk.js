/** A small disk that a test can fill. It needs the privilege `mounts`. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';

export const DISK_MIB = 300;

/** Mounts an empty file system at `path`. */
export function mountDisk(path) {
  mkdirSync(path, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${DISK_MIB}m,mode=700`, 'none', path]);
  const filler = join(path, 'other');

  return {
    /** Fills it except for this many MiB. With `DISK_MIB`, it has room again. */
    leave(mib) {
      rmSync(filler, { force: true });
      const { bavail, bsize } = statfsSync(path);
      if (mib < DISK_MIB) execFileSync('fallocate', ['-l', `${bavail * bsize - mib * 2 ** 20}`, filler]);
    },
    unmount() {
      execFileSync('umount', ['--lazy', path]);
    },
  };
}
