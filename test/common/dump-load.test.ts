/** Whose files a new cluster takes. */
import { expect } from 'chai';

import { type Age, type DumpLoad, loadAfter, newestOf } from '../../src/common/dump-load.ts';

const aged = (savedAt: number, id?: string, offset = 0): Age => ({
  savedAt,
  changedAt: savedAt,
  print: savedAt * 100 + offset,
  history: id === undefined ? undefined : { id, offset },
});

function offered(ages: Record<string, Age | undefined>): DumpLoad {
  let load: DumpLoad | undefined;
  for (const [by, age] of Object.entries(ages))
    load = loadAfter(load, { by, stage: 'claimed', offers: [{ by, age }] });
  return load as DumpLoad;
}

describe('the offers of several machines', () => {
  it('let only the newest go on, whoever came first (S3)', () => {
    const load = offered({ a: aged(1), b: aged(2), c: undefined });
    const mayLoad = ['a', 'b', 'c'].map((by) => loadAfter(load, { by, stage: 'loading' })?.by);
    expect(mayLoad).to.deep.equal([undefined, 'b', undefined]);
  });

  it('go by the offset within one history, and are undecided if two histories disagree with their times', () => {
    expect(newestOf(offered({ a: aged(9, 'x', 1), b: aged(2, 'x', 5) }))).to.equal('b');
    expect(newestOf(offered({ a: aged(1, 'x', 1), b: aged(2, 'y', 5) }))).to.equal('b');
    expect(newestOf(offered({ a: aged(9, 'x', 1), b: aged(2, 'y', 5) }))).to.equal(undefined);
  });

  it('never prefer the files of a Redis that has had no key, unless its master has deleted them', () => {
    const full = { ...aged(1, 'x', 1), bytes: 100 };
    expect(newestOf(offered({ a: { ...aged(9), bytes: 0 }, b: full }))).to.equal('b');
    expect(newestOf(offered({ a: { ...aged(9, 'x', 2), bytes: 0 }, b: full }))).to.equal('a');
  });

  it('are undecided if the later files are much smaller or only rewritten, unless both end with the same commands', () => {
    const earlier = { ...aged(1), bytes: 1_000, tailPrint: 7 };
    const winner = (later: Partial<Age>) => newestOf(offered({ a: earlier, b: { ...aged(9), ...later } }));
    expect(winner({ bytes: 500, tailPrint: 8 })).to.equal('b');
    expect(winner({ bytes: 499, tailPrint: 8 })).to.equal(undefined);
    expect(winner({ bytes: 499, tailPrint: 7 })).to.equal('b');
    expect(winner({ bytes: 1_000, isRewritten: true })).to.equal(undefined);
  });

  it('can be taken back until one is loaded', () => {
    const back = { by: 'b', stage: 'claimed', offers: [{ by: 'b' }] } as const;
    const load = offered({ a: aged(1), b: aged(2) });
    expect(newestOf(loadAfter(load, back) as DumpLoad)).to.equal('a');
    expect(loadAfter(loadAfter(load, { by: 'b', stage: 'loading' }), back)).to.equal(undefined);
  });

  it('are not taken by a cluster that has saved a dump of its own', () => {
    const saved = loadAfter(undefined, { by: 'a', stage: 'over' });
    expect(loadAfter(saved, { by: 'a', stage: 'claimed', offers: [{ by: 'a', age: aged(1) }] })).to.equal(
      undefined,
    );
  });
});
