/**
 * Keeps the label notes of time series (`redis/datatypes/time-series/labels/notes.ts`) up to date. Like the notes of
 * expiring fields, they are derived from each write's effects, so that no command can miss one.
 *
 * Invariant: a key has a label note if and only if it holds a series with labels, and the note has those labels.
 */
import { isHidden, type Key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { isSeries, noteFor, storedLabelsOf } from '../../../redis/datatypes/time-series/labels/notes.ts';
import type { Effect, Entry } from '../../../redis/keyspace/write-set.ts';

/** Where the pages of a series are found, before a write and after it. */
export interface PageVersions {
  readonly before: { find(key: Key): Entry | undefined };
  readonly after: { find(key: Key): Entry | undefined };
}

export const putsSeries = (effect: Effect): boolean => effect.kind === 'put' && isSeries(effect);

/**
 * The write to a key's note that an effect needs, if any. `before` is the key's old value, at least if that was a
 * series.
 */
export function labelNoteFor(
  effect: Effect,
  before: Entry | undefined,
  pages: PageVersions,
): Effect | undefined {
  if (!putsSeries(effect) && !isSeries(before)) return undefined;
  const labels = storedLabelsOf(effect.kind === 'put' ? effect : undefined, pages.after);
  return labels.equals(storedLabelsOf(before, pages.before)) ? undefined : noteFor(effect.key, labels);
}

export const labelNotesFor = (
  effects: readonly Effect[],
  before: (key: Key) => Entry | undefined,
  pages: PageVersions,
): readonly Effect[] =>
  effects.flatMap((effect) => {
    noteProgress();
    return isHidden(effect.key) ? [] : (labelNoteFor(effect, before(effect.key), pages) ?? []);
  });
