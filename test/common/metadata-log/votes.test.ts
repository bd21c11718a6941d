import { expect } from 'chai';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import {
  areMajority,
  BEGINNING,
  knownOf,
  type List,
  type VoterState,
  newestOf,
} from '../../../src/common/metadata-log/votes.ts';

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));

/** 'PPab': four votes, two of them P's. */
const list = (names: string): List => [...names].map(store);

const isIn =
  (names: string) =>
  (voter: StoreId): boolean =>
    list(names).includes(voter);

const mark = (number: number, lists: readonly string[], isWhole = true): VoterState => ({
  term: 1,
  at: { term: 1, number },
  lists: lists.map(list),
  isWhole,
});

const NEVER_KEPT: VoterState = { term: 0, at: BEGINNING, lists: [], isWhole: false };

const marks = (each: Readonly<Record<string, VoterState>>): ReadonlyMap<StoreId, VoterState> =>
  new Map(Object.entries(each).map(([name, one]) => [store(name), one]));

describe('the votes of the voters', () => {
  it('are a majority when they are more than half, and two of one voter count twice', () => {
    const majorities = ['P', 'Pa', 'ab', 'abc'].filter((names) => areMajority([list('PPabc')], isIn(names)));
    expect(majorities).to.deep.equal(['Pa', 'abc']);
  });

  it('are a majority of two lists only when they are one of each', () => {
    const lists = [list('Pac'), list('Pab')];
    const majorities = ['Pa', 'Pb', 'ac', 'Pbc'].filter((names) => areMajority(lists, isIn(names)));
    expect(majorities).to.deep.equal(['Pa', 'Pbc']);
  });

  it('are no majority where nobody has a vote', () => {
    expect(areMajority([], () => true)).to.equal(false);
  });
});

describe('the newest metadata log', () => {
  it('is found when a majority of its voters is here', () => {
    const [older, newer] = [mark(3, ['Pab']), mark(4, ['Pab'])];
    expect(newestOf(marks({ a: older, b: newer }))).to.equal(newer);
    expect(newestOf(marks({ b: newer, x: NEVER_KEPT }))).to.equal(undefined);
  });

  it('goes by its term first', () => {
    const newer = { ...mark(1, ['Pab']), at: { term: 2, number: 1 } };
    expect(newestOf(marks({ a: newer, b: mark(9, ['Pab']) }))).to.equal(newer);
  });

  it('is not found by a majority of an older list, if somebody knows a newer one', () => {
    const old = mark(3, ['abc']);
    expect(newestOf(marks({ b: old, c: old }))).to.equal(old);
    expect(newestOf(marks({ b: old, c: mark(5, ['ade'], false) }))).to.equal(undefined);
  });

  it('needs a majority of both lists while the voters change', () => {
    const [old, joint] = [mark(3, ['abc']), mark(4, ['ade', 'abc'])];
    expect(newestOf(marks({ a: joint, d: joint }))).to.equal(undefined);
    expect(newestOf(marks({ a: joint, d: joint, b: old }))).to.equal(joint);
  });

  it('is unknown where nobody ever kept one', () => {
    expect(newestOf(marks({ a: NEVER_KEPT, b: NEVER_KEPT }))).to.equal(undefined);
  });
});

describe('the voters that we know', () => {
  const stranger = mark(99, ['x']);

  it('are those of our lists, and not whoever claims to be one', () => {
    const own = mark(3, ['Pab']);
    const known = knownOf(marks({ P: own, a: mark(3, ['Pab']), x: stranger }), own);
    expect([...known.keys()]).to.deep.equal(list('Pa'));
  });

  it('are also those of whom the ones that we know have heard', () => {
    const own = mark(3, ['Pab']);
    const here = { P: own, a: mark(5, ['acd']), c: mark(6, ['cde']), e: mark(6, ['cde']), x: stranger };
    expect([...knownOf(marks(here), own).keys()]).to.deep.equal(list('Pace'));
  });

  it('are ourselves, too, when we have no vote any more', () => {
    const own = mark(3, ['abc'], false);
    expect([...knownOf(marks({ P: own, x: stranger }), own).keys()]).to.deep.equal(list('P'));
  });

  it('are all that there are if we know no metadata log', () => {
    const here = marks({ P: NEVER_KEPT, x: stranger });
    expect(knownOf(here, NEVER_KEPT)).to.equal(here);
  });
});
