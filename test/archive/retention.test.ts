import { expect } from 'chai';
import fc from 'fast-check';

import { type Base, Catalog } from '../../src/archive/catalog.ts';
import { segmentsWithin } from '../../src/archive/change-counts.ts';
import { expiredIn } from '../../src/archive/retention.ts';
import { NO_PARENT, type ArchiveSegment } from '../../src/archive/segment-tree.ts';

type Step = readonly [archiver: 0 | 1, what: 'segment' | 'base' | 'gap' | 'join', seconds?: number];

interface Objects {
  readonly segments: readonly ArchiveSegment[];
  readonly bases: readonly Base[];
}

/** Two archivers write a segment in each step. With `join`, one goes on from the other's. */
function written(steps: readonly Step[]): Objects & { readonly tips: readonly number[] } {
  const [segments, bases, tips] = [[] as ArchiveSegment[], [] as Base[], [NO_PARENT, NO_PARENT]];
  let now = 0;
  for (const [index, [archiver, what, seconds = 1]] of steps.entries()) {
    const id = index + 1;
    now += 1_000 * seconds;
    const parent = what === 'gap' ? NO_PARENT : tips[what === 'join' ? 1 - archiver : archiver];
    segments.push({ cutAt: now, complete: now - 100, id, parent });
    if (what === 'base') bases.push({ id, first: id, usableAt: now - 100, parts: 1 });
    tips[archiver] = id;
  }
  return { segments, bases, tips };
}

function catalogOf({ segments, bases }: Objects): Catalog {
  const catalog = new Catalog();
  for (const segment of segments) catalog.segments.add(segment);
  for (const base of bases) {
    catalog.bases.push(base);
    catalog.parts.set(base.id, { id: base.id, begunAt: base.usableAt, numbers: new Set([0]) });
  }
  return catalog;
}

function pruned(objects: Objects, keepMs: number): Catalog {
  const expired = expiredIn(catalogOf(objects), keepMs);
  const gone = new Set(Array.from(expired.segments, ({ id }) => id));
  const bases = objects.bases.filter((base) => !expired.bases.includes(base));
  const catalog = catalogOf({ segments: objects.segments.filter(({ id }) => !gone.has(id)), bases });
  for (const { id } of expired.parts) catalog.parts.delete(id);
  return catalog;
}

const step = fc.tuple(
  fc.constantFrom(0, 1),
  fc.constantFrom('segment', 'segment', 'segment', 'base', 'base', 'gap', 'join'),
);

const covers = (catalog: Catalog, at: number): boolean =>
  catalog.intervals().some(({ from, to }) => from <= at && at <= to);

describe('retention', () => {
  it('keeps every time of the window, and all that either archiver goes on from', () => {
    fc.assert(
      fc.property(
        fc.array(step, { maxLength: 40, size: 'max' }),
        fc.integer({ min: 1, max: 20 }),
        (steps, seconds) => {
          const objects = written(steps);
          const [before, after] = [catalogOf(objects), pruned(objects, 1_000 * seconds)];
          const end = before.intervals().at(-1)?.to ?? 0;
          for (let at = end - 1_000 * seconds; at <= end; at += 500)
            expect(covers(after, at)).to.equal(covers(before, at));
          const live = objects.tips.filter(
            (id) => 1_000 * id >= end - 1_000 * seconds && before.baseBefore(id),
          );
          for (const id of live) expect(after.baseBefore(id), `the base of ${id}`).not.to.equal(undefined);
          expect(after.missingSegments()).to.deep.equal([]);
        },
      ),
    );
  });

  it('deletes what came before the newest base backup from before the window', () => {
    const steps = ['base', 'segment', 'base', 'segment', 'base', 'segment'].map((what) => [0, what]);
    const after = pruned(written(steps), 2_000);
    expect([after.segments.size, after.bases.length, after.parts.size]).to.deep.equal([4, 2, 2]);
  });

  it('keeps as many base backups as the window should have when all clocks jump ahead', () => {
    const catalog = catalogOf(
      written([
        [0, 'base'],
        [0, 'base'],
        [0, 'base'],
        [0, 'segment', 1e6],
      ]),
    );
    expect([1, 3].map((basesMin) => expiredIn(catalog, 3_000, basesMin).bases.length)).to.deep.equal([2, 0]);
  });

  it('keeps the old data when the archiver returns after longer than the window', () => {
    const objects = written([
      [0, 'base'],
      [0, 'segment'],
      [0, 'gap', 100],
      [0, 'base'],
    ]);
    expect(pruned(objects, 10_000).intervals()).to.have.length(2);
  });
});

describe('the log of a span of time', () => {
  it('goes on in a branch without a base backup, unless that began too late', () => {
    const logOf = (seconds: number): readonly number[] => {
      const catalog = catalogOf(
        written([
          [0, 'segment'],
          [1, 'base', seconds],
          [0, 'segment'],
        ]),
      );
      return catalog.logOf(catalog.usableBackups()[0], Infinity).map(({ id }) => id);
    };
    expect([logOf(3), logOf(1)]).to.deep.equal([[2, 1, 3], [2]]);
  });

  it('has each time from one archiver, also across gaps', () => {
    const objects = written([
      [0, 'base'],
      [1, 'join'],
      [0, 'segment'],
      [1, 'segment'],
      [0, 'gap'],
      [0, 'segment'],
    ]);
    const found = segmentsWithin(catalogOf(objects).segments, { from: 0, to: Infinity });
    expect(found.map(([{ id }, { to }]) => [id, to])).to.deep.equal([
      [1, 4_900],
      [2, 4_900],
      [4, 4_900],
      [5, Infinity],
      [6, Infinity],
    ]);
  });
});
