import { expect } from 'chai';

import { below, prng } from '../../src/common/util/prng.ts';
import { anomalyIn, type Transaction } from './serializability.ts';

type Values = Record<string, readonly number[]>;

/** A transaction that is done, and runs at the same time as all others, unless it says otherwise. Keys are letters. */
interface Sketch extends Partial<Omit<Transaction, 'reads' | 'appends'>> {
  readonly reads?: Record<string, readonly number[] | number>;
  readonly appends?: string;
}

const historyOf = (sketches: readonly Sketch[]): readonly Transaction[] =>
  sketches.map(({ reads = {}, appends = '', ...rest }, id) => ({
    id,
    text: 'text',
    began: 0,
    ended: 9,
    outcome: 'done',
    reads: Object.entries(reads),
    appends: [...appends],
    ...rest,
  }));

const judged = (values: Values, ...sketches: readonly Sketch[]): string =>
  anomalyIn(historyOf(sketches), new Map(Object.entries(values)))?.kind ?? 'sound';

describe('the checker of strict serializability', () => {
  it('lets a concurrent read see all of a transaction or nothing, but not half', () => {
    const seeing = (reads: Sketch['reads']): string =>
      judged({ a: [0], b: [0] }, { appends: 'ab' }, { reads });
    expect(seeing({ a: [0], b: [0] })).to.equal('sound');
    expect(seeing({ a: [], b: 0 })).to.equal('sound');
    expect(seeing({ a: [0], b: [] })).to.equal('cycle');
    expect(seeing({ a: 0, b: 1 })).to.equal('cycle');
  });

  it('finds half a transaction that two reads see in turn', () => {
    const reads = [
      { reads: { a: 1 }, ended: 1 },
      { reads: { b: 0 }, began: 2 },
    ];
    expect(judged({ a: [0], b: [0] }, { appends: 'ab' }, ...reads)).to.equal('cycle');
  });

  it('finds writes in two orders, write skew, and a lost update', () => {
    expect(judged({ a: [0, 1], b: [1, 0] }, { appends: 'ab' }, { appends: 'ab' })).to.equal('cycle');
    const reads = { a: 0, b: 0 };
    expect(judged({ a: [0], b: [1] }, { reads, appends: 'a' }, { reads, appends: 'b' })).to.equal('cycle');
    expect(judged({ a: [0, 1] }, { reads, appends: 'a' }, { reads, appends: 'a' })).to.equal('cycle');
  });

  it('lets a transaction with an unknown outcome happen late or never, but not in part', () => {
    const unknown = { appends: 'ab', outcome: 'unknown', ended: 1 } as const;
    expect(judged({}, unknown)).to.equal('sound');
    expect(judged({ a: [0], b: [0] }, unknown, { reads: { a: 0 }, began: 2 })).to.equal('sound');
    expect(judged({ a: [0] }, unknown)).to.equal('half a transaction');
  });

  it('finds writes that are lost, refused, repeated or made up', () => {
    expect(judged({}, { appends: 'a' })).to.equal('lost write');
    expect(judged({ a: [0] }, { appends: 'a', outcome: 'refused' })).to.equal('refused write done');
    expect(judged({ a: [0, 0] }, { appends: 'a' })).to.equal('write done twice');
    expect(judged({ a: [0], b: [0] }, { appends: 'a' })).to.equal('write of nobody');
  });

  it('finds a read of what did not stay', () => {
    for (const a of [[0], 1, NaN])
      expect(judged({}, { appends: 'a', outcome: 'unknown' }, { reads: { a } })).to.equal(
        'read of a lost value',
      );
  });

  it('keeps the order of a pipeline', () => {
    expect(judged({ a: [1, 0] }, { appends: 'a' }, { appends: 'a', follows: [0] })).to.equal('cycle');
  });

  it('wants a prefix, in order, of a pipeline whose connection has closed', () => {
    const first = { appends: 'a', outcome: 'unknown', isCutOff: true } as const;
    const second = { ...first, appends: 'b', follows: [0] };
    for (const values of [{}, { a: [0] }, { a: [0], b: [1] }])
      expect(judged(values, first, second)).to.equal('sound');
    expect(judged({ b: [1] }, first, second)).to.equal('hole in a pipeline');
    expect(judged({ a: [0], b: [1] }, first, second, { reads: { a: 0, b: 1 } })).to.equal('cycle');
  });

  it('lets a pipeline go on behind a command that has got an error', () => {
    for (const outcome of ['refused', 'unknown'] as const)
      expect(judged({ b: [1] }, { appends: 'a', outcome }, { appends: 'b', follows: [0] })).to.equal('sound');
  });

  it('explains a stale read', () => {
    const history = historyOf([
      { appends: 'a', ended: 1 },
      { reads: { a: 0 }, began: 2 },
    ]);
    expect(anomalyIn(history, new Map([['a', [0]]])).evidence).to.deep.equal([
      '1 (2.0 … 9.0, done): text',
      '  reads a without the write of',
      '0 (0.0 … 1.0, done): text',
      '  ends before the start of',
      '1 (2.0 … 9.0, done): text',
    ]);
  });

  it('agrees with a search through all orders', () => {
    const verdicts = new Set<boolean>();
    for (let seed = 1; seed <= 1_000; seed += 1) {
      const { sketches, values } = randomHistory(seed);
      const isSound = hasOrder(historyOf(sketches), [], values);
      expect(judged(values, ...sketches) === 'sound', `seed ${seed}`).to.equal(isSound);
      verdicts.add(isSound);
    }
    expect(verdicts.size).to.equal(2);
  });
});

/** Five transactions that run in turn, with some stale reads, and times that may contradict that order. */
function randomHistory(seed: number): { sketches: readonly Sketch[]; values: Values } {
  const random = prng(seed);
  const values = { a: [], b: [] };
  const sketches = [0, 1, 2, 3, 4].map((id): Sketch => {
    const [read, appends] = ['ab'[below(random, 2)], ['', 'a', 'b', 'ab'][below(random, 4)]];
    const reads = { [read]: values[read].slice(below(random, 6) === 0 ? 1 : 0).length };
    for (const key of appends) values[key].push(id);
    const began = id + below(random, 6);
    return { reads, appends, began, ended: began + below(random, 4) };
  });
  return { sketches, values };
}

function hasOrder(left: readonly Transaction[], done: readonly Transaction[], values: Values): boolean {
  const lengthOf = (key: string): number => done.filter(({ appends }) => appends.includes(key)).length;
  const mayBeNext = ({ id, began, reads, appends }: Transaction): boolean =>
    left.every(({ ended }) => ended >= began) &&
    reads.every(([key, length]) => length === lengthOf(key)) &&
    appends.every((key) => values[key][lengthOf(key)] === id);
  return (
    left.length === 0 ||
    left.some((next, at) => mayBeNext(next) && hasOrder(left.toSpliced(at, 1), [...done, next], values))
  );
}
