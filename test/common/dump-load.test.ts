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

  it('go by the offset within one history, and are undecided between two, since one may be of a deposed master', () => {
    expect(newestOf(offered({ a: aged(9, 'x', 1), b: aged(2, 'x', 5) }))).to.equal('b');
    expect(newestOf(offered({ a: aged(9, 'x', 9), b: aged(2, 'y', 5) }))).to.equal(undefined);
    expect(newestOf(offered({ a: aged(9), b: aged(2, 'y', 5) }))).to.equal(undefined);
    expect(newestOf(offered({ a: aged(1), b: aged(2, 'y', 5) }))).to.equal(undefined);
  });

  it('go by the offset also if the dumps have the same size and end', () => {
    expect(
      newestOf(offered({ a: { ...aged(1, 'x', 1), print: 7 }, b: { ...aged(1, 'x', 9), print: 7 } })),
    ).to.equal('b');
  });

  it('never prefer the files of a Redis that has had no key, unless its master has deleted them', () => {
    const full = { ...aged(1, 'x', 1), bytes: 100 };
    const blank = { ...aged(9), bytes: 0 };
    expect(newestOf(offered({ a: blank, b: { ...aged(1), bytes: 100 } }))).to.equal('b');
    for (const a of [blank, { ...aged(0), bytes: 0 }])
      expect(newestOf(offered({ a, b: full })), 'it may be the master of that').to.equal(undefined);
    expect(newestOf(offered({ a: { ...aged(9, 'x', 2), bytes: 0 }, b: full }))).to.equal('a');
  });

  it('do not prefer append-only data to an empty dump, which may be of their emptied master', () => {
    const stale = { ...aged(1), bytes: 100, commands: { print: 1, tail: [2], isRepeated: false } };
    expect(newestOf(offered({ a: { ...aged(9), bytes: 0 }, b: stale }))).to.equal(undefined);
    expect(newestOf(offered({ a: { ...aged(9), bytes: 0, isRewritten: true }, b: stale }))).to.equal('b');
  });

  describe('of append-only data', () => {
    const run = (first: number): number[] => Array.from({ length: 16 }, (_, at) => 2 * (first + at));
    const ending = (tail: readonly number[], print = tail.length, isRepeated = false) => ({
      commands: { tail, print, isRepeated },
    });
    const covers = [aged(1).print];
    const winner = (later: Partial<Age>, earlier: Partial<Age> = ending(run(1))) =>
      newestOf(
        offered({ a: { ...aged(1), bytes: 100, ...earlier }, b: { ...aged(9), bytes: 100, ...later } }),
      );

    it('prefer later commands only if they continue the earlier ones', () => {
      expect(winner({ bytes: 10, ...ending(run(1)) })).to.equal('b');
      expect(winner({ bytes: 10, covers, ...ending(run(5)) })).to.equal('b');
      expect(winner(ending(run(5), 1))).to.equal(undefined);
      expect(winner({ covers, ...ending([...run(5).slice(1), 7], 1) }), 'an expiry').to.equal(undefined);
      expect(winner({ isRewritten: true })).to.equal(undefined);
      expect(winner({}), 'a dump').to.equal(undefined);
      expect(winner(ending(run(1)), { isRewritten: true })).to.equal(undefined);
    });

    it('take few shared commands for proof only if the sizes fit, and not all are deletions', () => {
      expect(winner(ending([8]), ending([2, 8]))).to.equal('b');
      expect(winner({ changedAt: 5_000, ...ending([8]) }, ending([2, 8]))).to.equal(undefined);
      expect(winner({ bytes: 49, ...ending([8]) }, ending([2, 8]))).to.equal(undefined);
      expect(winner({ covers, ...ending([8, 4]) }, ending([8]))).to.equal('b');
      expect(winner({ covers, ...ending([8, 7]) }, ending([8]))).to.equal(undefined);
      expect(winner(ending([2, 7]), ending([7]))).to.equal(undefined);
    });

    it('take no run of deletions for proof, and none that has come before', () => {
      const deletions = run(1).map((one) => one + 1);
      expect(winner(ending(deletions, 1), ending(deletions, 2))).to.equal(undefined);
      expect(winner({ covers, ...ending(run(5), 1) }, ending(run(1), 2, true))).to.equal(undefined);
    });

    it('take the commands of a health check for proof only if all before them are the same', () => {
      const probes = run(0).map((one) => one % 4);
      expect(winner(ending(probes, 1), ending(probes, 1))).to.equal('b');
      expect(winner({ covers, ...ending(probes, 1) }, ending(probes, 2))).to.equal(undefined);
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
