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
    expect(newestOf(offered({ a: aged(1, 'x', 1), b: aged(2, 'y', 5), c: aged(2, 'y', 4) }))).to.equal('b');
    expect(newestOf(offered({ a: aged(9, 'x', 1), b: aged(2, 'y', 5), c: aged(2, 'y', 4) }))).to.equal(
      undefined,
    );
  });

  it('never prefer a deposed master whose offset has gone on rising', () => {
    expect(newestOf(offered({ a: aged(9, 'x', 9), b: aged(2, 'y', 5), c: aged(2, 'y', 5) }))).to.equal(
      undefined,
    );
  });

  it('never prefer the files of a Redis that has had no key, unless its master has deleted them', () => {
    const full = { ...aged(1, 'x', 1), bytes: 100 };
    expect(newestOf(offered({ a: { ...aged(9), bytes: 0 }, b: full }))).to.equal('b');
    expect(newestOf(offered({ a: { ...aged(9, 'x', 2), bytes: 0 }, b: full }))).to.equal('a');
  });

  describe('of append-only data', () => {
    const run = (first: number): number[] => Array.from({ length: 16 }, (_, at) => first + at);
    const earlier = { ...aged(1), bytes: 1_000, tail: run(1) };
    const winner = (later: Partial<Age>, tail = earlier.tail) =>
      newestOf(offered({ a: { ...earlier, tail }, b: { ...aged(9), bytes: 100, ...later } }));

    it('prefer later commands only if they continue the earlier ones', () => {
      expect(winner({ tail: run(1) })).to.equal('b');
      expect(winner({ tail: run(5), covers: [earlier.print] })).to.equal('b');
      expect(winner({ tail: run(5), bytes: 2_000 })).to.equal(undefined);
      expect(winner({ isRewritten: true, bytes: 2_000 })).to.equal(undefined);
    });

    it('take the commands of a health check for no proof', () => {
      const probes = run(0).map((at) => at % 2);
      expect(winner({ tail: probes }, probes)).to.equal(undefined);
      expect(winner({ tail: probes, bytes: 500 }, probes)).to.equal('b');
      expect(winner({ tail: run(5), bytes: 2_000, covers: [earlier.print] }, probes)).to.equal(undefined);
    });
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
