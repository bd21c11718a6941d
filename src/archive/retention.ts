/**
 * Which objects an archive no longer needs (A10). The window ends at the latest time that can be restored, not now.
 *
 * It keeps the newest base backup from before the window with all its log, and for each branch that reaches into the window
 * everything back to such a base backup. So it deletes nothing that a second archiver goes on from.
 */
import type { Base, Catalog, Parts } from './catalog.ts';
import type { Segment } from './segment-tree.ts';

export interface Expired {
  /** To be deleted first. */
  readonly bases: readonly Base[];
  readonly parts: readonly Parts[];
  readonly segments: Iterable<Segment>;
}

const NOTHING: Expired = { bases: [], parts: [], segments: [] };

export function expiredIn(catalog: Catalog, keepMs: number): Expired {
  const end = catalog.intervals().at(-1)?.to;
  if (end === undefined) return NOTHING;
  const start = end - keepMs;
  const isKept = keptSegments(catalog, start);
  const isNeeded = ({ first, usableAt }: Base): boolean =>
    usableAt > start || isKept[catalog.segments.indexOf(first) ?? -1] === 1;
  const needed = new Set(catalog.bases.filter(isNeeded).map(({ id }) => id));
  return {
    bases: catalog.bases.filter(({ id }) => !needed.has(id)),
    // Those without a manifest may still be written.
    parts: [...catalog.parts.values()].filter(({ id, begunAt }) => !needed.has(id) && begunAt < start),
    segments: others(catalog, isKept),
  };
}

function keptSegments(catalog: Catalog, start: number): Uint8Array {
  const { segments } = catalog;
  const isKept = new Uint8Array(segments.size);
  const early = catalog.usable().filter(({ from }) => from <= start);
  const firsts = new Set(early.map(({ first }) => first));
  for (const leaf of segments.leaves) {
    if (segments.at(leaf).cutAt < start) continue;
    for (const index of segments.ancestorsOf(leaf)) {
      if (isKept[index] === 1) break;
      isKept[index] = 1;
      if (firsts.has(index)) break;
    }
  }
  const newest = early.at(-1);
  for (const index of newest === undefined ? [] : segments.pathFrom(newest.first)) isKept[index] = 1;
  return isKept;
}

function* others({ segments }: Catalog, isKept: Uint8Array): Generator<Segment> {
  for (const [index, kept] of isKept.entries()) if (kept === 0) yield segments.at(index);
}
