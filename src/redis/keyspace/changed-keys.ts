/**
 * All keys of a partition as a write set sees them: what is committed, and what has changed on top of that.
 *
 * From a script's first SCAN on, this view is updated incrementally. So each SCAN costs only as much as the keys that
 * it visits, however many the script has changed.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { databaseOf, isHidden, type Key, nameOf } from '../../common/ids.ts';
import { slotOf } from '../../common/slot.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { SortedMap } from '../../common/util/sorted-map.ts';
import type { DatabaseMap } from './database-map.ts';
import type { AllKeys, Changed, Committed, Effect } from './entry.ts';
import { SPREAD } from './command-error.ts';
import { maySee, type User } from './rights.ts';
import type { Underlying } from './underlying.ts';

/** A string that sorts after every store position (`Committed.placeOf`), since positions are latin1. */
const BEHIND_ALL = '\u0100';

export const placeOfKey = (committed: Committed, key: Key): string =>
  committed.placeOf(databaseOf(key), { slot: slotOf(key), after: nameOf(key) });

export class ChangedKeys {
  readonly committed: Committed;
  readonly changed: Changed;
  /** The changed keys that exist, in the order of the store. Built on demand, since only SCAN and RANDOMKEY need it. */
  #written: SortedMap<Key> | undefined;

  constructor(committed: Committed, changed: Changed) {
    this.committed = committed;
    this.changed = changed;
  }

  note(effect: Effect): void {
    const { key, kind } = effect;
    const wasWritten = this.changed.get(key) !== undefined;
    this.changed.set(key, kind === 'put' ? effect : undefined);
    if (this.#written === undefined || isHidden(key) || wasWritten === (kind === 'put')) return;
    if (wasWritten) this.#written.delete(placeOfKey(this.committed, key));
    else this.#written.set(placeOfKey(this.committed, key), key);
  }

  readonly writtenFrom = (place: string): Iterable<readonly [string, Key]> =>
    (this.#written ??= this.#sorted()).entries(place, BEHIND_ALL);

  #sorted(): SortedMap<Key> {
    const written = new SortedMap<Key>();
    for (const [key, entry] of this.changed) {
      noteWork();
      if (entry !== undefined && !isHidden(key)) written.set(placeOfKey(this.committed, key), key);
    }
    return written;
  }
}

/** @throws CommandError if the keyspace is spread over several partitions, so that this one cannot list all keys. */
export function changedKeysOf(data: Pick<Underlying, 'below'>): ChangedKeys {
  const changed: Changed = new KeyMap();
  const committed = data.below?.(changed);
  if (committed === undefined) throw SPREAD;
  return new ChangedKeys(committed, changed);
}

/** The command that looks at all keys. */
interface Viewer {
  readonly user: User | undefined;
  readonly database: number;
  readonly databaseMap: DatabaseMap;
  timer(): () => boolean;
}

export function allKeysOf({ committed, changed, writtenFrom }: ChangedKeys, viewer: Viewer): AllKeys {
  const { user } = viewer;
  const database = viewer.databaseMap.stored(viewer.database);
  const isVisible = (name: Key): boolean => user === undefined || maySee(user, name, viewer.database);
  return { committed, changed, writtenFrom, database, isVisible, isLate: viewer.timer() };
}
