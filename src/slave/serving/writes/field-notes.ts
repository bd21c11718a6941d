/**
 * Lets the expiry sweep find expired hash fields. A hash with expiring fields has a *note*: a hidden key that expires
 * at the same time as the hash's earliest field.
 *
 * Notes are derived from each write's effects. If commands maintained them, RENAME, COPY, MOVE or RESTORE could miss
 * one (H2).
 *
 * Invariant: a key has a note if and only if one of its fields has an expiry time.
 */
import { isLimit } from '../../../common/fault.ts';
import { databaseOf, fieldNoteOf, hashOfNote, isHidden, type Key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { runOn } from '../../../redis/commands/run.ts';
import type { WriteSet, Effect, Entry } from '../../../redis/keyspace/write-set.ts';
import { lifetimeOf, timedFieldsIn } from '../../../redis/keyspace/field-times.ts';
import { NEVER } from '../../../redis/keyspace/time.ts';
import { Hash } from '../../../redis/datatypes/hash/hash.ts';
import { TimedHash } from '../../../redis/datatypes/hash/timed-hash.ts';
import { FIELDS_MAX, withFields } from '../../../common/key-change.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { isLarge, largeIn, sizeOfLarge, timesOf } from '../../../redis/keyspace/pages/large.ts';
import { nameIn } from '../../../redis/keyspace/pages/names.ts';

/**
 * Returns the writes that bring the notes up to date with a command's writes, `effects`. `before` must return a key's
 * old value if that value had expiring fields.
 */
export function notesFor(effects: readonly Effect[], before: (key: Key) => Entry | undefined): Effect[] {
  const notes: Effect[] = [];
  for (const effect of effects) {
    noteProgress();
    if (isHidden(effect.key)) continue;
    const { first } = lifetimeOf(effect.kind === 'put' ? effect : undefined);
    if (first === lifetimeOf(before(effect.key)).first) continue;
    const key = fieldNoteOf(effect.key);
    if (first === NEVER) notes.push({ kind: 'delete', key });
    else notes.push({ kind: 'put', key, value: EMPTY, isCollection: false, expiresAt: first });
  }
  return notes;
}

/**
 * Removes expired fields from the hash of an expired note, up to a cost of `budget`. Returns the cost. `namesFields`
 * says whether the keyspace event names them.
 */
export function removeFields(writeSet: WriteSet, note: Key, budget: number, namesFields = false): number {
  const name = writeSet.databaseMap.nameFor(hashOfNote(note));
  const write = (): number => {
    const hash = new TimedHash(writeSet.open(name, Hash), writeSet);
    const cost = hash.removeExpired(budget);
    if (hash.expired > 0 && !writeSet.databaseMap.isDiscarded(databaseOf(hashOfNote(note))))
      writeSet.tell(
        name,
        withFields({ key: name, events: ['hexpired'] }, () => (namesFields ? hash.expiredNames : [])).events,
      );
    writeSet.expiredFields += hash.expired;
    return cost;
  };
  const cost = runOn(writeSet, { kind: 'write', write }, []);
  if (cost instanceof Failure && isLimit(cost) && budget > 1)
    return removeFields(writeSet, note, 1, namesFields);
  if (cost instanceof Failure && cost.kind === 'shortage') return 1;
  // The note of a damaged hash is removed like any key that has expired, or the sweep would come back to it for ever.
  if (cost instanceof Failure || cost === 0) writeSet.find(note);
  return typeof cost === 'number' ? Math.max(1, cost) : 1;
}

/** The names of the fields of a hash that has expired as a whole. None if they are too many for a keyspace event. */
export function timedNamesIn({ value }: Entry, { typeOfRecord, pages }: WriteSet): readonly Buffer[] {
  if (!isLarge(value)) return timedFieldsIn(value)?.texts.filter((_, at) => at % 2 === 0) ?? [];
  const count = sizeOfLarge(value);
  if (count > FIELDS_MAX) return [];
  try {
    return (
      timesOf(largeIn(typeOfRecord(value), value, pages))
        ?.earliest(count)
        .map(nameIn) ?? []
    );
  } catch (error) {
    // The key must be removed even if its pages are damaged, or memory is short.
    if (error instanceof CommandError) return [];
    throw error;
  }
}
