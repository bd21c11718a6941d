/** Direct writes leave a file as ordinary ones would, whatever their lengths. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { DirectLog } from '../../../src/storage/wal/direct-log.ts';
import { below, prng, type Prng } from '../../../src/common/util/prng.ts';
import { filesIn, openFile } from '../../../src/storage/io/node-files.ts';
import { storageLimits } from '../../../src/storage/limits.ts';
import { promiseOf } from '../../../src/storage/io/promises.ts';

/** Around a block, a step of growth, and the most that is staged. */
const BOUNDS = [0, 0, 4_096, 256 << 10, (1 << 20) - 4_096, (1 << 20) - 2_048, 1 << 20];

function lengthOf(random: Prng): number {
  const spread = [2, 3_000][below(random, 2)];
  return Math.max(1, BOUNDS[below(random, BOUNDS.length)] + below(random, 2 * spread) - spread);
}

describe('a log that is written directly', () => {
  let dir: string;
  before(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-direct-'))));
  after(() => rmSync(dir, { recursive: true }));

  it('has all that was written when it is flushed, also in a file that is begun again', async function () {
    const log = DirectLog.open(filesIn(dir), storageLimits().direct) ?? this.skip();
    const [random, path] = [prng(1), join(dir, 'log')];
    const file = openFile(path, 'w+');
    let written: Buffer[] = [];
    for (let [round, end] = [0, 0]; round < 120; round += 1) {
      if (end > 1 << 20) [written, end] = [[], 0];
      for (let left = 1 + below(random, 2); left > 0; left -= 1) {
        const piece = Buffer.alloc(lengthOf(random), 1 + below(random, 255));
        written.push(piece);
        end = log.write(file, [piece], end);
      }
      if (below(random, 2) === 0) log.flushNow(file);
      else await promiseOf(log.flush(file));
      expect(readFileSync(path).subarray(0, end).equals(Buffer.concat(written)), `round ${round}`).to.equal(
        true,
      );
    }
    log.close();
    file.close();
  });
});
