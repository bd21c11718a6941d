/**
 * Which objects an archive no longer needs (A10). The retention window ends at the latest time that can be restored,
 * not now.
 *
 * Retention keeps the newest base backup from before the window, with all log segments since then. If a second archiver
 * writes to the same archive, its segments form a separate branch of the log. Each branch that reaches into the window
 * is kept back to its own base backup from before the window, so nothing that another archiver depends on is deleted.
 */
import type { Base, Catalog, Parts } from './catalog.ts';
import type { ArchiveSegment } from './segment-tree.ts';

export interface Expired {
  /** The manifests of expired base backups. Delete these before the parts and segments. */
  readonly bases: readonly Base[];
  readonly parts: readonly Parts[];
  readonly segments: Iterable<ArchiveSegment>;
}

/**
 * At least `basesMin` base backups are kept whatever their age. Otherwise a forward jump of all clocks would make
 * recent backups look expired.
 */
export function expiredIn(catalog: Catalog, keepMs: number, basesMin = 1): Expired {
  const { segments } = catalog;
  const usable = catalog.usableBackups();
  const end = catalog.intervals().at(-1)?.to ?? -Infinity;
  const start = Math.min(end - keepMs, usable.at(-basesMin)?.from ?? usable[0]?.from ?? -Infinity);
  const isKept = keptSegments(catalog, start);
  const isNeeded = ({ first, usableAt }: Base): boolean =>
    usableAt > start || isKept[segments.indexOf(first) ?? -1] === 1;
  const needed = new Set(catalog.bases.filter(isNeeded).map(({ id }) => id));
  // Parts without a manifest may belong to a base backup in progress.
  const abandonedAt = segments.at(segments.size - 1).cutAt - keepMs;
  return {
    bases: catalog.bases.filter(({ id }) => !needed.has(id)),
    parts: [...catalog.parts.values()].filter(({ id, begunAt }) => !needed.has(id) && begunAt < abandonedAt),
    segments: others(catalog, isKept),
  };
}

function keptSegments(catalog: Catalog, start: number): Uint8Array {
  const { segments } = catalog;
  const isKept = new Uint8Array(segments.size);
  const early = catalog.usableBackups().filter(({ from }) => from <= start);
  const firsts = new Set(early.map(({ first }) => first));
  for (const leaf of segments.leaves) {
    if (segments.at(leaf).cutAt < start) continue;
    for (const index of segments.ancestorsOf(leaf)) {
      if (isKept[index] === 1) break;
      isKept[index] = 1;
      if (firsts.has(index)) break;
    }
  }
  const newest = early.findLast(({ to }) => to >= start) ?? early.at(-1);
  for (const index of newest === undefined ? [] : segments.pathFrom(newest.first)) isKept[index] = 1;
  return isKept;
}

function* others({ segments }: Catalog, isKept: Uint8Array): Generator<ArchiveSegment> {
  for (const [index, kept] of isKept.entries()) if (kept === 0) yield segments.at(index);
}
