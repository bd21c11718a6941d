/** Whose files a new cluster takes. */
import { expect } from 'chai';

import { type Age, type DumpLoad, dumpLoad, loadAfter, loaderOf } from '../../src/common/dump-load.ts';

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
    const load = offered({ a: aged(1, 'x', 1), b: aged(2, 'x', 2), c: undefined });
    const mayLoad = ['a', 'b', 'c'].map((by) => loadAfter(load, { by, stage: 'loading' })?.by);
    expect(mayLoad).to.deep.equal([undefined, 'b', undefined]);
  });

  it('go by the offset within one history, and are undecided between two, since one may be of a deposed master', () => {
    expect(loaderOf(offered({ a: aged(9, 'x', 1), b: aged(2, 'x', 5) }))).to.equal('b');
    expect(loaderOf(offered({ a: aged(9, 'x', 9), b: aged(2, 'y', 5) }))).to.equal(undefined);
    expect(loaderOf(offered({ a: aged(9), b: aged(2, 'y', 5) }))).to.equal(undefined);
    expect(loaderOf(offered({ a: aged(1), b: aged(2, 'y', 5) }))).to.equal(undefined);
  });

  it('go by the offset also if the dumps have the same size and end', () => {
    expect(
      loaderOf(offered({ a: { ...aged(1, 'x', 1), print: 7 }, b: { ...aged(1, 'x', 9), print: 7 } })),
    ).to.equal('b');
  });

  it('are undecided whatever their times, sizes and ends say', () => {
    const a = { ...aged(1), bytes: 100, digest: 'one' };
    for (const other of [{}, { savedAt: 9e9 }, { bytes: 9e9 }, { bytes: 0 }, { isRewritten: true }])
      expect(loaderOf(offered({ a, b: { ...a, digest: 'other', ...other } }))).to.equal(undefined);
    expect(loaderOf(offered({ a: aged(1), b: aged(1) })), 'without digests').to.equal(undefined);
  });

  it('take the only files, or one of those with the same content', () => {
    expect(loaderOf(offered({ a: undefined, b: aged(1) }))).to.equal('b');
    for (const same of [
      { digest: 'one' },
      { bytes: 0 },
      { isEmptied: true },
      { history: { id: 'x', offset: 1 } },
    ])
      expect(loaderOf(offered({ a: { ...aged(1), ...same }, b: { ...aged(2), ...same } }))).to.equal('b');
  });

  it('take an empty dump with a higher offset, and are undecided at the same offset, where FLUSHALL saves it', () => {
    const b = { ...aged(9, 'x', 1), bytes: 100 };
    expect(loaderOf(offered({ a: { ...aged(1, 'x', 2), bytes: 0 }, b }))).to.equal('a');
    expect(loaderOf(offered({ a: { ...aged(1, 'x', 1), bytes: 0 }, b }))).to.equal(undefined);
  });

  it("follow the operator's choice against a proof, if it names one machine with files", () => {
    const load = offered({ a: aged(1, 'x', 1), b: aged(1, 'x', 2), c: undefined });
    const loaderWith = (...names: readonly string[]) =>
      loaderOf({ ...load, offers: load.offers?.map((offer, at) => ({ ...offer, loadFrom: names[at] })) });
    expect([loaderWith(), loaderWith('a'), loaderWith('a', 'a')]).to.deep.equal(['b', 'a', 'a']);
    for (const names of [['a', 'b'], ['c'], ['misspelt']]) expect(loaderWith(...names)).to.equal(undefined);
  });

  it('can be taken back until one is loaded', () => {
    const back = { by: 'b', stage: 'claimed', offers: [{ by: 'b' }] } as const;
    const load = offered({ a: aged(1, 'x', 1), b: aged(2, 'x', 2) });
    expect(loaderOf(loadAfter(load, back) as DumpLoad)).to.equal('a');
    expect(loadAfter(loadAfter(load, { by: 'b', stage: 'loading' }), back)).to.equal(undefined);
  });

  it('name the files that are loaded in the end, if the loader starts again with others', () => {
    const again = { by: 'a', stage: 'loading', offers: [{ by: 'a', age: aged(2) }] } as const;
    const loading = loadAfter(offered({ a: aged(1) }), { by: 'a', stage: 'loading' });
    expect(loadAfter(loading, again)).to.deep.equal(again);
  });

  it('are not taken by a cluster that has saved a dump of its own', () => {
    const saved = loadAfter(undefined, { by: 'a', stage: 'over' });
    expect(loadAfter(saved, { by: 'a', stage: 'claimed', offers: [{ by: 'a', age: aged(1) }] })).to.equal(
      undefined,
    );
  });

  it('are read as version 0.2.0 has stored them, without the fields that only it used', () => {
    const load = offered({
      a: { ...aged(1), commands: { print: 1, tail: [2], isRepeated: false }, covers: [3] },
    });
    expect(dumpLoad(load)).to.deep.equal(offered({ a: aged(1) }));
  });
});
