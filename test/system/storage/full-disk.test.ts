/** A store tells a full disk from a broken one, and keeps files for the time when it is full. */
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { Task } from '../../../src/common/task.ts';
import { FullDisk } from '../../../src/storage/full-disk.ts';
import { platformIn } from '../../../src/storage/io/node-platform.ts';
import { awaited, promiseOf } from '../../../src/storage/io/promises.ts';
import { storageLimits } from '../../../src/storage/limits.ts';
import { SegmentLog } from '../../../src/storage/wal/segment-log.ts';

describe('a store whose disk may be full', () => {
  let dir: string;

  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-full-'))));
  afterEach(() => rmSync(dir, { recursive: true }));

  /** Runs work that fails `failures` times. The disk has no space at the first `fullLooks` checks. */
  async function outcomeOf(code: unknown, failures: number, fullLooks = 0): Promise<readonly unknown[]> {
    const platform = platformIn(dir);
    const told: boolean[] = [];
    let [tries, looks] = [0, 0];
    const freeBytes = (): Task<number> =>
      awaited(() => Promise.resolve((looks += 1) > fullLooks ? 1 << 30 : 0));
    const disk = new FullDisk({ ...platform, files: { ...platform.files, freeBytes } }, (isFull) =>
      told.push(isFull),
    );
    const work = (): Promise<string> =>
      (tries += 1) > failures
        ? Promise.resolve('done')
        : Promise.reject(Object.assign(new Error('failed'), { code }));
    return [await promiseOf(disk.attempt(() => awaited(work))).catch(String), tries, ...told];
  }

  it('repeats a short write, though space has been freed since', async () => {
    expect(await outcomeOf(5, 1)).to.deep.equal(['done', 2]);
  });

  it('waits after a short write if there is no space', async () => {
    expect(await outcomeOf(5, 2, 1)).to.deep.equal(['done', 3, true, false]);
  });

  it('fails if that repeats with space free, and at once for an error of the log', async () => {
    expect(await outcomeOf(5, Infinity)).to.deep.equal(['Error: failed', 3]);
    expect(await outcomeOf('EIO', 1)).to.deep.equal(['Error: failed', 1]);
  });

  it('keeps the space of two free log files', () => {
    const paths = [0, 1, 2, 3].map((number) => join(dir, `log.${number}`));
    for (const path of paths) writeFileSync(path, Buffer.alloc(100));
    const log = new SegmentLog({
      platform: platformIn(dir),
      limits: storageLimits(),
      letter: undefined,
      isReserved: false,
    });
    log.release();
    log.release();
    log.close();
    expect(paths.map((path) => statSync(path).size).filter((size) => size > 0)).to.deep.equal([100, 100]);
  });
});
