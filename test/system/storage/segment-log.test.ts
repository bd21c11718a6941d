/** The log in files of its own: what a crash at the worst moment would find. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { SegmentLog } from '../../../src/storage/wal/segment-log.ts';
import { storageLimits } from '../../../src/storage/limits.ts';
import { platformIn } from '../../../src/storage/io/node-platform.ts';
import { promiseOf } from '../../../src/storage/io/promises.ts';

describe('a log that is written again after a flush has failed', () => {
  let dir: string;
  let log: SegmentLog;

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-segment-log-'));
    const limits = { ...storageLimits(), segmentBytes: 1_024 };
    log = new SegmentLog({ platform: platformIn(dir), limits, letter: 'L', isReserved: false });
    log.begin();
  });

  afterEach(() => {
    log.close();
    rmSync(dir, { recursive: true });
  });

  it('touches no file that has the only copy of a commit (I9)', async () => {
    for (const name of ['L1', 'L2']) {
      const commit = [{ kind: 'put', key: Buffer.from(name), value: Buffer.alloc(700, name) }] as const;
      log.append([commit]);
      log.apply(commit);
    }
    const names = readdirSync(dir).filter((name) => name.startsWith('log.'));
    expect(names, 'the second commit has begun a segment').to.have.length(2);
    const contents = (): readonly Buffer[] => names.map((name) => readFileSync(join(dir, name)));
    const before = contents();
    const written = promiseOf(log.writeAgain([]));
    const meanwhile = contents();
    await written;
    expect(meanwhile).to.deep.equal(before);
  });
});
