import { expect } from 'chai';

import { storeId, type StoreId } from '../../../src/common/ids.ts';
import type { List } from '../../../src/common/metadata-log/votes.ts';
import { nextList, type Candidate, wantedVoters } from '../../../src/coordination/election/voter-choice.ts';

const store = (name: string): StoreId => storeId(Buffer.from(name).toString('hex').padStart(32, '0'));
const nameOf = (voter: StoreId): string => Buffer.from(voter, 'hex').toString().replaceAll('\0', '');

/** 'PPab': four votes, two of them P's. */
const list = (names: string): List => [...names].map(store);
const namesOf = (voters: readonly StoreId[] | undefined): string | undefined => voters?.map(nameOf).join('');

/** P is the coordination server's own directory. */
const OWN = store('P');

/** 'a1' is the directory of a slave on machine 1. */
const candidate = (text: string, more: Partial<Candidate> = {}): Candidate => {
  const [name = '', machine = ''] = text;
  return { voter: store(name), machine, zone: undefined, isServer: false, isLeaving: false, ...more };
};

const wanted = (candidates: readonly Candidate[], now = '', votersMax = 5): string | undefined =>
  namesOf(wantedVoters({ own: OWN, candidates, now: new Set(list(now)), votersMax }));

const candidatesOf = (text: string): readonly Candidate[] => text.split(' ').map((each) => candidate(each));

describe('the voters that are wanted', () => {
  it('are all directories on one machine, at most five', () => {
    expect(wanted(candidatesOf('P1 a1 b1'))).to.equal('Pab');
    expect(wanted(candidatesOf('P1 a1 b1 c1 d1 e1 f1'))).to.equal('Pabcd');
  });

  it('are on different machines if there are three', () => {
    expect(wanted(candidatesOf('P1 a1 b2 c2'))).to.equal('Pabc');
    expect(wanted(candidatesOf('P1 a1 b2 c2 d3'))).to.equal('Pbd');
  });

  it('are in different zones if possible', () => {
    const zoned = [
      candidate('P1', { zone: 'x' }),
      candidate('a2', { zone: 'x' }),
      candidate('b3', { zone: 'x' }),
      candidate('c4', { zone: 'y' }),
      candidate('d5', { zone: 'z' }),
    ];
    expect(wanted(zoned, '', 3)).to.equal('Pcd');
  });

  it('stay the same where others are no better', () => {
    expect(wanted(candidatesOf('P1 a2 b3 c4 d5'), 'Pcd', 3)).to.equal('Pcd');
  });

  it('are none that leave', () => {
    expect(wanted([...candidatesOf('P1 b3 c4'), candidate('a2', { isLeaving: true })], 'Pab', 3)).to.equal(
      'Pbc',
    );
  });

  it('are the own directory alone if one is enough', () => {
    expect(wanted(candidatesOf('P1 a2 b3'), 'Pab', 1)).to.equal('P');
  });
});

describe('the lists of votes on the way to the wanted voters', () => {
  function way(from: string, to: string): readonly (string | undefined)[] {
    const lists = [from];
    for (;;) {
      const next = namesOf(nextList(list(lists.at(-1) ?? ''), list(to), { only: OWN, away: [] }));
      if (next === undefined || lists.length > 9) return lists;
      lists.push(next);
    }
  }

  it('let one voter come at a time, and P be a majority with any one of them', () => {
    expect(way('P', 'Pabcd')).to.deep.equal(['P', 'PPa', 'Pab', 'PPabc', 'PPPabcd']);
  });

  it('let one go at a time', () => {
    expect(way('PPabc', 'P')).to.deep.equal(['PPabc', 'Pbc', 'PPc', 'P']);
  });

  it('exchange one for one', () => {
    expect(way('Pab', 'Pcd')).to.deep.equal(['Pab', 'Pbc', 'Pcd']);
  });

  it('end when all are there', () => {
    expect(way('PPabc', 'cbaP')).to.deep.equal(['PPabc']);
  });

  it('give no second vote to a newcomer before it has the metadata log', () => {
    // P has lost its directory, and has an empty one.
    expect(way('abc', 'abcP')).to.deep.equal(['abc', 'aabcP', 'PPabc']);
    expect(way('aabcd', 'abcdP')).to.deep.equal(['aabcd', 'abcdP', 'PPPabcd']);
  });
});
