/** Which work is to blame if the process dies for lack of memory (B4). Sizes are in MiB. */
import { expect } from 'chai';

import type { Key } from '../../../src/common/ids.ts';
import { MemoryRoot } from '../../../src/common/memory/root.ts';
import { NO_WORK, type Work } from '../../../src/slave/quarantine/crash-record.ts';
import { type Baseline, MemoryWatch } from '../../../src/slave/quarantine/memory-watch.ts';

const LIMITS = { bytes: 1_000, heapBytes: 500 };
const IDLE: Baseline = { number: 1, bytes: 100, heapBytes: 50, isCrashLoop: false };
const CROWDED = { ...IDLE, bytes: 900 };
const DOCUMENT = 'd:1' as Key;

function culpritOf(baseline: Baseline, looks: readonly (readonly [Work, number])[], limits = LIMITS): Work {
  const watch = new MemoryWatch(limits);
  for (const [work, bytes] of looks) watch.look({ work, bytes, baseline });
  return watch.culprit;
}

const during = (work: Work, ...sizes: number[]): [Work, number][] => sizes.map((bytes) => [work, bytes]);

describe('the memory watch', () => {
  it('blames long work only when it has nearly filled the heap', () => {
    expect([400, 460].map((bytes) => culpritOf(IDLE, during(7, 150, bytes)))).to.deep.equal([NO_WORK, 7]);
  });

  it('blames work that nearly fills the machine beside a small heap', () => {
    expect(culpritOf({ ...IDLE, bytes: 700 }, during(7, 750, 910))).to.equal(7);
  });

  it('blames no work in a crowded server under which memory has shrunk, or hardly grown', () => {
    for (const work of [7, DOCUMENT])
      for (const bytes of [905, 910, 920])
        expect(culpritOf(CROWDED, during(work, 910, bytes))).to.equal(NO_WORK);
  });

  it('blames no work for what has grown before it was seen', () => {
    expect(culpritOf(IDLE, during(DOCUMENT, 950, 951))).to.equal(NO_WORK);
    expect(culpritOf(IDLE, [...during(NO_WORK, 150, 500), ...during(7, 950, 951)])).to.equal(NO_WORK);
  });

  it('blames no work while the memory account would grant more', () => {
    for (const bytes of [2 ** 29, 2 ** 32, 2 ** 36]) {
      const limits = { bytes, heapBytes: Math.min(bytes / 2, 2 ** 32) };
      const used = { bytes: 0, heapBytes: 0, residentBytes: bytes };
      const root = new MemoryRoot(limits, {
        read: () => used,
        collectGarbage: () => undefined,
        now: () => 0,
      });
      while (!root.fits({ bytes: 0, heapBytes: 0 })) used.residentBytes -= bytes / 1_024;
      const before = used.residentBytes - limits.heapBytes / 4;
      const culpritAt = (end: number): Work =>
        culpritOf({ ...IDLE, bytes: before }, during(7, before, end), limits);
      expect([used.residentBytes, bytes - 2 ** 20].map(culpritAt)).to.deep.equal([NO_WORK, 7]);
    }
  });

  it('blames an ordinary document of a crowded server in a crash loop, unless memory has shrunk', () => {
    const culprits = [7, DOCUMENT].map((work) => culpritOf({ ...CROWDED, isCrashLoop: true }, [[work, 901]]));
    expect(culprits).to.deep.equal([NO_WORK, DOCUMENT]);
    expect(culpritOf({ ...CROWDED, bytes: 950, isCrashLoop: true }, [[DOCUMENT, 940]])).to.equal(NO_WORK);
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
    for (const bytes of [150, 500]) watch.look({ work: 7, bytes, baseline: IDLE });
    expect(watch.culprit).to.equal(7);
    watch.look({ work: NO_WORK, bytes: 500, baseline: { ...IDLE, number: 2, bytes: 500 } });
    expect(watch.culprit).to.equal(NO_WORK);
  });
});
