import { expect } from 'chai';

import { epoch as epochOf } from '../../../src/common/ids.ts';
import { ELECTIONS_MAX } from '../../../src/common/view.ts';
import {
  contradictsOpenings,
  type PastOpenings,
  withOpening,
} from '../../../src/coordination/reconfiguration/past-openings.ts';
import { configuration, P, storeOf } from '../../support/fakes/slave-bench.ts';

type Entry = readonly [epoch: number, seq: number, stamp: number];

const held = (epoch: number, members: string, committed: number, owner?: string) => ({
  partition: P,
  configuration: configuration(epoch, members, owner),
  committed,
});

/** `a` is elected while its log ends with that entry. The stamp is that of the election. */
const elected = (epoch: number, [last, seq, stamp]: Entry, owner = 'a.2') => ({
  ...held(epoch, 'abc', seq + 1, owner),
  opening: { before: { epoch: epochOf(last), seq }, stamp },
});

const claimOf = (adopted: number, [epoch, seq, stamp]: Entry) => ({
  ...held(adopted, 'abc', seq, 'a.2'),
  last: { epoch: epochOf(epoch), seq, stamp },
});

const allHere = (): string => 'first start';
const withoutB = (store: string) => (store === storeOf('b') ? undefined : allHere());

describe('a member that was away at an election', () => {
  const removals = withOpening({}, held(8, 'abc', 100, 'a.2'), allHere);

  it('is of another history if it has committed more, or knows another owner of that epoch', () => {
    const claims = [
      held(7, 'abc', 100),
      held(8, 'abc', 500, 'a.2'),
      held(7, 'abc', 101),
      held(8, 'abc', 0, 'a.1'),
    ];
    expect(claims.map((one) => contradictsOpenings(one, removals))).to.deep.equal([false, false, true, true]);
  });

  it('is not judged by an election after a forfeit', () => {
    const later = withOpening({}, held(ELECTIONS_MAX + 1, 'a', 0), allHere);
    expect(contradictsOpenings(held(7, 'abc', 101), later)).to.equal(false);
  });
});

describe('a member whose last committed entry is known', () => {
  const first = withOpening({}, elected(6, [5, 100, 60_000]), withoutB);
  const second = withOpening(first, elected(9, [6, 5_000, 90_000]), withoutB);

  it('is of another history if this one has left out that epoch, whatever the clocks say', () => {
    expect(contradictsOpenings(claimOf(8, [8, 1_000, 70_000]), second)).to.equal(true);
  });

  it('is of another history if that entry is older than an election with its epoch or a lower one', () => {
    for (const claim of [claimOf(8, [8, 1_000, 50_000]), claimOf(8, [6, 1_000, 50_000])])
      expect(contradictsOpenings(claim, first)).to.equal(true);
  });

  it('is of this history with any of its entries, also under an epoch that never opened', () => {
    const entries: Entry[] = [
      [2, 7, 10],
      [5, 100, 40_000],
      [6, 101, 60_000],
      [6, 5_000, 95_000],
    ];
    for (const entry of entries) expect(contradictsOpenings(claimOf(8, entry), second)).to.equal(false);
    expect(contradictsOpenings(claimOf(12, [11, 6_000, 99_000]), second)).to.equal(false);
  });

  it('is of this history under an epoch of which the metadata log has not heard', () => {
    const later = withOpening(first, elected(12, [9, 6_000, 99_000]), withoutB);
    expect(contradictsOpenings(claimOf(8, [8, 1_000, 70_000]), later)).to.equal(false);
  });

  it('is judged as before by the elections of an earlier version', () => {
    const past = { elections: [{ epoch: epochOf(9), ownerNonce: 'a.2', endSeq: 500 }] };
    const verdicts = [500, 501].map((seq) => contradictsOpenings(claimOf(8, [8, seq, 1]), past));
    expect(verdicts).to.deep.equal([false, true]);
    expect(withOpening(past, elected(10, [9, 600, 1]), allHere).elections).to.have.length(2);
  });
});

describe('the election that convicts a member', () => {
  const claim = claimOf(5, [5, 1_000, 50_000]);

  function afterMany(first: PastOpenings, ownerAt: (epoch: number) => string): PastOpenings {
    let past = first;
    for (let epoch = 7; epoch < 500; epoch += 1)
      past = withOpening(past, elected(epoch, [epoch - 1, 1_000 * epoch, 70_000], ownerAt(epoch)), withoutB);
    expect(past.elections.length).to.be.at.most(48);
    return past;
  }

  it('is kept as the first that it has missed, through any number of restarts', () => {
    const past = withOpening({}, elected(6, [5, 100, 60_000]), withoutB);
    const later = afterMany(past, (epoch) => `a.${epoch}`);
    expect(contradictsOpenings(claim, later)).to.equal(true);
  });

  it('is kept as one that follows a start, if the member was away when the snapshot was taken', () => {
    const snapshot = withOpening({}, elected(5, [4, 50, 10_000], 'a.1'), withoutB);
    const past = withOpening(snapshot, elected(6, [5, 100, 60_000]), withoutB);
    const later = afterMany(past, () => 'a.2');
    expect(contradictsOpenings(claimOf(7, [5, 1_000, 50_000]), later)).to.equal(true);
  });
});
