import { expect } from 'chai';

import { contradictsOpenings } from '../../../src/coordination/reconfiguration/past-openings.ts';
import {
  isOfOtherHistory,
  pastAfter,
  type Removals,
  removalsAfter,
} from '../../../src/coordination/reconfiguration/removals.ts';
import { configuration, P, storeOf } from '../../support/fakes/slave-bench.ts';

const held = (epoch: number, members: string, committed: number, owner?: string) => ({
  partition: P,
  configuration: configuration(epoch, members, owner),
  committed,
});

const removalOf = (name: string, epoch: number) => ({
  store: storeOf(name),
  epoch,
  known: 5,
  size: 3,
  endSeq: 100,
});

describe('a member that a fence has removed', () => {
  const founded = removalsAfter(undefined, configuration(5, 'abc'), []);
  const removals = removalsAfter(founded, configuration(8, 'ac'), [removalOf('b', 8)]);
  const isOther = (claim, name = 'b', list = removals) => isOfOtherHistory(claim, storeOf(name), list);

  it('is of this history if it has no more than the others had, or a member more', () => {
    expect(
      [held(5, 'abc', 100), held(3, 'ab', 7), held(6, 'abcd', 100)].map((one) => isOther(one)),
    ).not.to.include(true);
  });

  it('is of another if it has more entries, or a configuration that nobody knew, whatever its epoch', () => {
    const claims = [held(5, 'abc', 101), ...[6, 8, 9].map((epoch) => held(epoch, 'ab', 0))];
    expect(claims.map((one) => isOther(one))).not.to.include(false);
  });

  it('is of another if this one never had it, as far back as the list is complete', () => {
    expect([held(7, 'abd', 0), held(4, 'abd', 0)].map((one) => isOther(one, 'd'))).to.deep.equal([
      true,
      false,
    ]);
  });

  it('is not judged after a forfeit, or when the list has dropped it', () => {
    const forfeited = removalsAfter(removals, { ...configuration(9, 'd'), since: 9 }, []);
    const others = [...'ABCDEFGHIJKLMNOP'].map((name) => ({ ...removalOf('b', 9), store: name }));
    const long = removalsAfter(removals, configuration(9, 'a'), others);
    expect([forfeited, long].map((list) => isOther(held(5, 'abc', 101), 'b', list))).to.deep.equal([
      false,
      false,
    ]);
  });
});

describe('the openings of fences', () => {
  /** From epoch 5, each fence has the next epoch, and finds a log of that length. */
  function pastOf(ends: readonly (number | undefined)[]) {
    const starts = new Map([...'abc'].map((name) => [storeOf(name), `${name}.1`]));
    let past = removalsAfter(undefined, configuration(5, 'abc'), []);
    for (const [at, endSeq] of ends.entries()) {
      const [before, result] = [5, 6].map((epoch) => configuration(epoch + at, 'abc'));
      const best = { epoch: before.epoch, seq: endSeq ?? 0 };
      past = pastAfter(
        past,
        { partition: P, asked: before.members, before, result, endSeq, best, at: 0 },
        starts,
        1,
      );
    }
    return past;
  }

  it('keep the one that follows a start, and few others, however long the log becomes', () => {
    const past = pastOf(Array.from({ length: 100 }, (_, at) => 6 + 100 * at));
    const verdicts = [6, 7].map((committed) => contradictsOpenings(held(5, 'abc', committed), past));
    expect([past.elections.length, verdicts]).to.deep.equal([2, [false, true]]);
  });

  it('outlast a grow, but not a forfeit', () => {
    const results = [configuration(7, 'abcd'), { ...configuration(7, 'd'), since: 7 }];
    const pasts = results.map((result) => removalsAfter(pastOf([6]), result, []));
    expect(pasts.map((past) => contradictsOpenings(held(5, 'abc', 7), past))).to.deep.equal([true, false]);
  });

  it('are not held against what came before a fence that may have lost entries', () => {
    const past = pastOf([undefined, 50]);
    const verdicts = [5, 6].map((epoch) => contradictsOpenings(held(epoch, 'abc', 100), past));
    expect(verdicts).to.deep.equal([false, true]);
  });
});

for (const partitions of [1, 256, 4_096])
  describe(`the past of one of ${partitions} partitions`, () => {
    /** Those that are here have started anew before this fence. `end`: of the best log, or only its length. */
    function fenced(
      past: Removals | undefined,
      epoch: number,
      [were, stay, here = stay]: readonly string[],
      end: number | { readonly epoch: number; readonly seq: number },
    ): Removals {
      const before = configuration(epoch - 1, were, `a.${epoch - 1}`);
      const result = configuration(epoch, stay, `a.${epoch}`);
      const starts = new Map([...here].map((name) => [storeOf(name), `${name}.${epoch}`]));
      const best = typeof end === 'number' ? { epoch: before.epoch, seq: end } : end;
      const outcome = { partition: P, asked: before.members, before, result, endSeq: best.seq, best, at: 0 };
      return pastAfter(past, outcome, starts, partitions);
    }

    function afterRestarts(first: Removals): Removals {
      let past = first;
      for (let epoch = 8; epoch < 50; epoch += 1) past = fenced(past, epoch, ['ac', 'ac'], 100 * epoch);
      return past;
    }

    it('keeps the opening that a member has missed after it had returned by a grow', () => {
      const grown = removalsAfter(fenced(undefined, 5, ['abc', 'ac'], 10), configuration(6, 'acb'), []);
      const past = afterRestarts(fenced(grown, 7, ['acb', 'ac'], 50));
      const verdicts = [50, 100].map((seq) => contradictsOpenings(held(6, 'acb', seq, 'a.5'), past));
      expect(verdicts).to.deep.equal([false, true]);
    });

    it('keeps the opening of members that were put back while another was away', () => {
      const past = afterRestarts(fenced(fenced(undefined, 6, ['abc', 'ac'], 100), 7, ['ac', 'ac'], 50));
      const verdicts = [50, 100].map((seq) => contradictsOpenings(held(5, 'abc', seq, 'a.5'), past));
      expect(verdicts).to.deep.equal([false, true]);
    });

    it('keeps that opening also if the other was still registered when it was removed', () => {
      const removed = fenced(undefined, 6, ['abc', 'ac', 'abc'], 100);
      const past = afterRestarts(fenced(removed, 7, ['ac', 'ac'], { epoch: 5, seq: 50 }));
      const verdicts = [50, 100].map((seq) => contradictsOpenings(held(5, 'abc', seq, 'a.5'), past));
      expect(verdicts).to.deep.equal([false, true]);
    });

    it('convicts a committed entry of a later epoch than the log had, although that log was longer', () => {
      const past = afterRestarts(fenced(undefined, 7, ['ab', 'a'], { epoch: 4, seq: 60 }));
      const claims = [4, 5].map((epoch) => ({ ...held(6, 'ba', 55), last: { epoch, seq: 55, stamp: 1 } }));
      expect(claims.map((claim) => contradictsOpenings(claim, past))).to.deep.equal([false, true]);
    });

    it('is the shorter the more partitions a failover has to write', () => {
      const { elections, owners } = afterRestarts(fenced(undefined, 7, ['ac', 'ac'], 50));
      const kept = { 1: [16, 32], 256: [2, 4], 4_096: [1, 2] }[partitions];
      expect([elections.length, owners.list.length]).to.deep.equal(kept);
    });
  });
