/** Which work is to blame if the process dies for lack of memory (B4). Sizes are in MiB. */
import { expect } from 'chai';

import type { Key } from '../../../src/common/ids.ts';
import { NO_WORK, type Work } from '../../../src/slave/quarantine/crash-record.ts';
import { type Baseline, MemoryWatch } from '../../../src/slave/quarantine/memory-watch.ts';

const LIMITS = { bytes: 1_000, heapBytes: 500 };
const IDLE: Baseline = { number: 1, bytes: 100, heapBytes: 50, isCrashLoop: false };
const CROWDED = { ...IDLE, bytes: 900 };
const DOCUMENT = 'd:1' as Key;

function culpritOf(baseline: Baseline, looks: readonly (readonly [Work, number])[], isLate = false): Work {
  const watch = new MemoryWatch(LIMITS);
  for (const [work, bytes] of looks) watch.look({ work, bytes, baseline, isLate });
  return watch.culprit;
}

describe('the memory watch', () => {
  it('blames long work only when it has nearly filled the heap', () => {
    expect([400, 460].map((bytes) => culpritOf(IDLE, [[7, bytes]], true))).to.deep.equal([NO_WORK, 7]);
  });

  it('blames work that nearly fills the machine beside a small heap', () => {
    expect(culpritOf({ ...IDLE, bytes: 700 }, [[7, 860]])).to.equal(7);
  });

  it('blames no ordinary work in a crowded server', () => {
    expect([7, DOCUMENT].map((work) => culpritOf(CROWDED, [[work, 901]]))).to.deep.equal([NO_WORK, NO_WORK]);
  });

  it('blames an ordinary document there in a crash loop', () => {
    const culprits = [7, DOCUMENT].map((work) => culpritOf({ ...CROWDED, isCrashLoop: true }, [[work, 901]]));
    expect(culprits).to.deep.equal([NO_WORK, DOCUMENT]);
  });

  it('blames the work that took the memory, not what runs after it', () => {
    expect(
      culpritOf(IDLE, [
        [6, 110],
        [7, 250],
        [7, 420],
        [8, 440],
        [NO_WORK, 500],
      ]),
    ).to.equal(7);
  });

  it('withdraws the blame when the main loop has turned', () => {
    const watch = new MemoryWatch(LIMITS);
    watch.look({ work: 7, bytes: 500, baseline: IDLE, isLate: true });
    watch.look({ work: NO_WORK, bytes: 500, baseline: { ...IDLE, number: 2, bytes: 500 }, isLate: false });
    expect(watch.culprit).to.equal(NO_WORK);
  });
});
