import { expect } from 'chai';

import { isOfOtherHistory, removalsAfter } from '../../../src/coordination/reconfiguration/removals.ts';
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
