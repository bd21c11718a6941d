/**
 * The files that a Redis has left in the directory. They count only for a machine that is new, and they are never changed.
 *
 * A machine stays new for as long as it has the mark. That is written before anything else of the machine, and removed when the
 * cluster has decided (`dump-loading.ts`), so a start that fails or is killed changes nothing. A first start often
 * fails because Redis still has the port, and Redis writes its dump when it stops.
 */
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';

import type { Setup } from '../config/setup.ts';

export interface RedisFiles {
  readonly dump: string | undefined;
  /** A file, or a folder of them. They are newer than a dump. */
  readonly appendOnly: string | undefined;
  /** Whether there is one of them, and the machine is new. */
  readonly arePending: boolean;
  /** To be called when they count no more. */
  settle(): void;
}

/** `home`: the folder of the machine, in which its parts have not started yet. */
export function redisFilesOf({ config, redis, workDir }: Setup, home: string): RedisFiles {
  const dirs = [resolve(config.dir), workDir];
  const find = (isThere: (path: string) => boolean, ...names: readonly string[]): string | undefined =>
    dirs.flatMap((dir) => names.map((name) => join(dir, name))).find(isThere);
  const dump = find(existsSync, redis.dbfilename);
  const appendOnly = find(hasContent, redis.appenddirname, redis.appendfilename);
  const mark = join(home, 'dump-pending');
  if (!existsSync(join(home, 'coordination'))) {
    writeFileSync(mark, '');
    flush(home);
  }
  const settle = (): void => {
    if (!existsSync(mark)) return;
    rmSync(mark);
    flush(home);
  };
  return { dump, appendOnly, arePending: (dump ?? appendOnly) !== undefined && existsSync(mark), settle };
}

function hasContent(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && (found.isDirectory() ? readdirSync(path).length : found.size) > 0;
}

function flush(folder: string): void {
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
