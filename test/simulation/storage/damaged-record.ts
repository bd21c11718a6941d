/**
 * What a simulated LMDB gives when a record in its file is damaged. Its pages keep what was written, so the invariants go on seeing
 * that.
 *
 *                  a point read        a range
 *     lost         throws              lacks it, and says nothing: only counts and digests tell
 *     changed      has the wrong bit   has the wrong bit: only the record's checksum tells
 *     unreadable   throws              throws when it gets there
 *
 * The damage ends when the record is replaced or deleted.
 */
import type { StoredRecord } from '../../../src/common/store/ordered-store.ts';
import { BrokenStore } from '../../../src/common/store/sealed.ts';
import type { Reader } from './records.ts';

export const RECORD_DAMAGES = ['lost', 'changed', 'unreadable'] as const;

export interface DamagedRecord extends StoredRecord {
  readonly how: (typeof RECORD_DAMAGES)[number];
  /** What is read if it is changed. */
  readonly wrong: Buffer;
}

/** A store keeps the buffer that it was given last, so a record that was written again is another one. */
export const isStillIn = (store: Reader, { key, value }: DamagedRecord): boolean => store.get(key) === value;

function fail({ key, how }: DamagedRecord): never {
  throw new BrokenStore(`the record ${key.toString('hex')} is ${how}`);
}

export function valueAsRead(
  value: Buffer | undefined,
  damaged: DamagedRecord | undefined,
): Buffer | undefined {
  if (damaged === undefined || value !== damaged.value) return value;
  return damaged.how === 'changed' ? damaged.wrong : fail(damaged);
}

/** With `onDamage`, an unreadable record is passed over. */
export function* recordsAsRead(
  records: Iterable<StoredRecord>,
  damaged: DamagedRecord | undefined,
  onDamage: (damaged: DamagedRecord) => void = fail,
): IterableIterator<StoredRecord> {
  for (const record of records) {
    if (record.value !== damaged?.value) yield record;
    else if (damaged.how === 'changed') yield { key: record.key, value: damaged.wrong };
    else if (damaged.how === 'unreadable') onDamage(damaged);
  }
}
