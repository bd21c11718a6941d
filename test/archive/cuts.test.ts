/** The cuts of a ring in an archive (A13). */
import { expect } from 'chai';

import { cutFor, Cuts } from '../../src/archive/cuts.ts';
import type { RingCut, Track } from '../../src/archive/objects.ts';
import { Replay } from '../../src/archive/replay.ts';
import { MemoryScratch } from '../support/archive/memory-scratch.ts';
import { ACCOUNT, bytesOf, put } from '../support/archive/transfer-logs.ts';

const tracksOf = (seqs: readonly number[], complete: number, time = complete): readonly Track[] =>
  seqs.map((seq) => ({ epoch: 1, seq, since: 0, complete, time, aheadMs: 0 }));

describe("an archiver's cuts", () => {
  const FIRST = { time: 90, seqs: [1, 1] };
  let cuts: Cuts;

  beforeEach(() => {
    cuts = new Cuts({ cut: FIRST, complete: 100 });
  });

  it('are not asked for while no log grows, and the archive stays complete', () => {
    const idle = tracksOf([1, 1], 900, 90);
    expect([cuts.isWanted(idle), cuts.upTo(idle), cuts.take(idle)]).to.deep.equal([false, 900, [FIRST]]);
    expect(new Cuts().isWanted(idle), 'a new log needs its first').to.equal(true);
  });

  it('make the archive complete only up to the time at which the last was asked for', () => {
    const grown = tracksOf([5, 3], 400);
    expect([cuts.isWanted(grown), cuts.upTo(grown)]).to.deep.equal([true, 100]);
    cuts.add({ seqs: [4, 3], askedAt: 300, heardAt: 310 });
    expect(cuts.upTo(grown)).to.equal(300);
    expect([cuts.reaches([4, 2], grown), cuts.reaches([5, 2], grown)]).to.deep.equal([true, false]);
    const second = { time: 310, seqs: [4, 3] };
    expect([cuts.take(grown), cuts.take(grown)]).to.deep.equal([[FIRST, second], [second]]);
  });

  it('count only once every owner has confirmed its log, since a partition may have begun anew', () => {
    cuts.add({ seqs: [5, 0], askedAt: 300, heardAt: 310 });
    const [late] = tracksOf([5], 400);
    const tracks = [late, ...tracksOf([3], 200)];
    expect([cuts.upTo(tracks), cuts.take(tracks)]).to.deep.equal([100, [FIRST]]);
  });

  it('are dated by their last entry if nothing was written since', () => {
    cuts.add({ seqs: [2, 1], askedAt: 300, heardAt: 310 });
    expect(cuts.take(tracksOf([2, 1], 400, 150)).at(-1)?.time).to.equal(150);
  });
});

describe('a dump of a ring', () => {
  const CUTS = [1, 2, 3].map((seq) => ({ time: 1_000 * seq, seqs: [seq, seq] }));

  it('is of the last cut before its time that has all of the base backup', () => {
    expect([cutFor(CUTS, 2_999, [0, 2]), cutFor(CUTS, 2_999, [0, 3])]).to.deep.equal([CUTS[1], undefined]);
  });

  /** Each partition has an entry each second, but the second one's clock is behind by 800 ms. */
  function replayTo(at: number, cut: RingCut | undefined): Replay {
    const head = { cluster: '', level: 1 };
    const manifest = { ...head, tracks: tracksOf([0, 0], 0), highest: [0, 0], settings: { time: 0 } };
    const replay = new Replay(new MemoryScratch(), manifest, at, cut);
    for (const partition of [0, 1]) {
      const effects = [put(ACCOUNT, Buffer.from('x'))];
      const payload = Buffer.concat(
        [1, 2, 3].map((seq) => bytesOf(partition, seq, { time: 1_000 * seq, effects })),
      );
      const frames = [{ partition, bytes: payload.length, shiftMs: 800 * -partition, from: 0, to: Infinity }];
      replay.takeSegment({ ...head, tracks: manifest.tracks, frames, cuts: CUTS }, payload);
    }
    replay.end();
    return replay;
  }

  const outcomeOf = ({ tables, isByClocks, isBehind }: Replay) => [
    tables.map(({ position }) => position.seq),
    { isByClocks, isBehind },
  ];

  it('ends each log at the cut, whatever the clocks say', () => {
    expect(outcomeOf(replayTo(2_500, CUTS[1]))).to.deep.equal([
      [2, 2],
      { isByClocks: false, isBehind: false },
    ]);
    expect(outcomeOf(replayTo(2_500, undefined))).to.deep.equal([
      [2, 3],
      { isByClocks: true, isBehind: false },
    ]);
  });

  it('tells if the cut lacks writes from more than a second before its time', () => {
    expect(outcomeOf(replayTo(2_500, CUTS[0]))).to.deep.equal([
      [1, 1],
      { isByClocks: false, isBehind: true },
    ]);
  });

  it('is refused if a log ends before the cut', () => {
    expect(() => replayTo(9_000, { time: 0, seqs: [3, 4] })).to.throw('partition 1 ends before its cut');
  });
});
