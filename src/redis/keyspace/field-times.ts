/** Reads the expiry times of a hash's fields from its record, without opening the hash. */
import { noteWork } from '../../common/memory/drawing.ts';
import type { Stamp } from '../../common/time.ts';
import { addAll } from '../../common/util/add-to.ts';
import type { Entry } from './entry.ts';
import { isLarge, lifetimeOfLarge, sizeOfLarge } from './pages/large.ts';
import type { Lifetime } from './pages/time-index.ts';
import {
  forEachTime,
  hasTimes,
  type RecordContents,
  decodeContents,
  encodeContents,
  HASH_CODE,
  hasKnownForm,
  isOutgrown,
  PAIRS,
  TIMED_PAIRS,
} from './record.ts';
import { isPast, NEVER } from './time.ts';

const FOR_EVER: Lifetime = { first: NEVER, last: NEVER };

const WITH_TIMES = { code: HASH_CODE, layout: TIMED_PAIRS, hasTimes: true } as const;
const WITHOUT_TIMES = { code: HASH_CODE, layout: PAIRS };

/** Decodes a record that has times. Returns undefined if it is damaged, or comes from a later version. */
export const timedFieldsIn = (record: Buffer): RecordContents | undefined =>
  record[0] === HASH_CODE && hasKnownForm(record) ? decodeContents(TIMED_PAIRS, record) : undefined;

export const isTimed = (entry: Pick<Entry, 'isCollection' | 'value'>): boolean =>
  entry.isCollection && hasTimes(entry.value);

/** Whether the key has expired, or all its fields have. */
export const isGone = (entry: Entry, now: Stamp): boolean =>
  isPast(entry.expiresAt, now) || (isTimed(entry) && isPast(lifetimeOf(entry).last, now));

/** If a hash is gone because all its fields have expired, returns the number of those fields; otherwise 0. */
export function expiredFieldsIn(entry: Entry | undefined, now: Stamp): number {
  if (entry === undefined || isPast(entry.expiresAt, now) || !isGone(entry, now)) return 0;
  return isLarge(entry.value) ? sizeOfLarge(entry.value) : (timedFieldsIn(entry.value)?.scores.length ?? 0);
}

export function lifetimeOf(entry: Entry | undefined): Lifetime {
  if (entry === undefined || !isTimed(entry)) return FOR_EVER;
  return isLarge(entry.value) ? lifetimeOfLarge(entry.value) : lifetimeOfRecord(entry.value);
}

function lifetimeOfRecord(record: Buffer): Lifetime {
  let first = Infinity;
  let last = 0;
  forEachTime(record, (at) => {
    const time = record.readDoubleBE(at) || Infinity;
    first = Math.min(first, time);
    last = Math.max(last, time);
  });
  return { first: first === Infinity ? NEVER : first, last: last === Infinity ? NEVER : last };
}

/**
 * Removes the expired fields from a record, which may leave it empty. The result stores times only if a remaining field
 * has one.
 */
export function withoutExpired(record: Buffer, now: Stamp): Buffer {
  if (!hasTimes(record)) return record;
  const { first } = lifetimeOfRecord(record);
  const hash = first === NEVER || first <= now ? timedFieldsIn(record) : undefined;
  if (hash === undefined) return record;
  const texts: Buffer[] = [];
  const times: number[] = [];
  for (const [index, time] of hash.scores.entries()) {
    noteWork();
    if (isPast(time, now)) continue;
    addAll(texts, hash.texts.slice(2 * index, 2 * index + 2));
    times.push(time);
  }
  const scores = times.some((time) => time !== NEVER) ? times : [];
  return encodeContents(scores.length > 0 ? WITH_TIMES : WITHOUT_TIMES, isOutgrown(record), {
    texts,
    scores,
  });
}
