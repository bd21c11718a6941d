/**
 * The data under the commands of a cross-partition transaction: one partition, and the copies of other partitions'
 * keys. The view notes which keys the commands use. A foreign key without a copy seems absent, so that one run finds
 * many such keys; the result of that run must be dropped. Such a run is cut short, since a script may loop for ever
 * on keys that only seem absent.
 */
import { isHidden, type Key } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Interpreter } from '../../../redis/frontend/scripting/interpreter.ts';
import type { Copy } from '../../../redis/keyspace/locks/steps.ts';
import type { Entry, ReadView, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { imported } from './copies.ts';

export interface StepView extends ReadView {
  /** The partition's own keys that were looked up. */
  readonly used: KeyMap<Key>;
  /** The foreign keys that were looked up, and have no value here. */
  readonly needed: KeyMap<Key>;
  readonly copies: KeyMap<Copy>;
}

/** What a step may choose for its commands, in place of what the partition has. */
export type Environment = Pick<ReadView, 'scripts' | 'random' | 'repetition'>;

/** How long a run goes on once it lacks a key. The time grows with the keys found so far, so that few runs find all. */
const SEARCH_MS = 20;
const SEARCH_MS_PER_COPY = 0.02;

export const isForeign = (key: Key, base: WriteSet): boolean => !isHidden(key) && !base.holds(key);

export function stepViewOf(
  base: WriteSet,
  given: readonly Copy[],
  { scripts, random, repetition }: Environment,
  timers: Pick<Interpreter, 'timer'>,
): StepView {
  const used = new KeyMap<Key>();
  const needed = new KeyMap<Key>();
  const copies = new KeyMap<Copy>();
  for (const copy of given) {
    noteWork();
    copies.set(copy.key, copy.kind === 'value' ? { ...copy, ...imported(copy, base) } : copy);
  }
  let isSearchOver: (() => boolean) | undefined;
  const findForeign = (key: Key): Entry | undefined => {
    const copy = copies.get(key);
    if (copy?.kind === 'value') return copy;
    if (copy?.kind === 'absent') return undefined;
    needed.set(key, key);
    isSearchOver ??= timers.timer(SEARCH_MS + SEARCH_MS_PER_COPY * copies.size);
    return undefined;
  };
  return {
    used,
    needed,
    copies,
    scripts,
    find(key) {
      if (isHidden(key) || used.has(key)) return base.find(key);
      if (!base.holds(key)) return findForeign(key);
      used.set(key, key);
      return base.find(key);
    },
    now: base.now,
    aheadMs: base.aheadMs,
    repetition,
    random,
    typeOfRecord: base.typeOfRecord,
    databases: base.databases,
    recordBytes: base.recordBytes,
    stringBytesMax: base.stringBytesMax,
    encodingLimits: base.encodingLimits,
    configured: base.configured,
    layouts: base.layouts,
    noteLapse: (time) => base.noteLapse(time),
    dumpedKeys: (begins) => base.dumpedKeys(begins),
    stray: () => base.stray(),
    timer() {
      const isLate = base.timer();
      return () => isSearchOver?.() === true || isLate();
    },
  };
}
