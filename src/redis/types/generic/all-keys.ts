/**
 * KEYS, SCAN, DBSIZE and RANDOMKEY as parts of a transaction or a script, where one partition has all keys. They see what the parts
 * before them did. By themselves they are scatter-gather commands (`../../commands/scatter-gather.ts`), between whose questions others
 * are served.
 *
 * SCAN goes through whole slots, and its cursor is the next one. So nothing has to be remembered for it.
 */
import { databaseOf, type Key, keyBytes, nameOf, SLOTS } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { below } from '../../../common/util/prng.ts';
import { Failure } from '../../../common/reply.ts';
import { slotOf } from '../../../common/slot.ts';
import { matchesExactly } from '../../commands/glob.ts';
import { scanOptionsOf } from '../../commands/parse/scan-options.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { isGone } from '../../keyspace/field-times.ts';
import { type AllKeys, type Entry, typeOf } from '../../keyspace/entry.ts';
import { TOO_MANY_KEYS } from '../../keyspace/refusal.ts';

interface Search {
  /** The first slot. */
  readonly from: number;
  /** When so many keys were looked at, it ends with their slot. */
  readonly count: number;
  readonly match: string;
  readonly type?: string | undefined;
}

/** Each SCAN looks at all that its script has changed, so small ones would take quadratic time. */
const COUNT_MIN = 1_000;

const KEYS_BETWEEN_LOOKS = 256;

/** `end`: the first slot that was not searched. */
function search(data: Data, wanted: Search): { readonly names: readonly Buffer[]; readonly end: number } {
  const all = data.allKeys();
  const { match, type, from } = wanted;
  const names: Buffer[] = [];
  const look = (key: Key, entry: Entry | undefined): void => {
    if (entry === undefined || isGone(entry, data.now)) return;
    const name = nameOf(key);
    const isWanted = (type === undefined || typeOf(entry) === type) && matchesExactly(match, name);
    if (isWanted && all.isVisible(name)) names.push(keyBytes(key));
  };
  const end = walk(all, wanted, look);
  for (const [key, entry] of all.changed) {
    noteProgress();
    const slot = databaseOf(key) === all.database ? slotOf(key) : SLOTS;
    if (slot >= from && slot < end) look(key, entry);
  }
  return { names, end };
}

/** Shows the committed keys that have not changed, and returns the first slot that it has left out. */
function walk(all: AllKeys, { from, count }: Search, look: (key: Key, entry: Entry) => void): number {
  let seen = 0;
  let last: number | undefined;
  for (const [key, entry] of all.committed.entriesIn(all.database, from)) {
    noteProgress();
    if (seen % KEYS_BETWEEN_LOOKS === 0 && all.isLate()) throw TOO_MANY_KEYS;
    if (last !== undefined && slotOf(key) > last) return last + 1;
    seen += 1;
    if (seen === count) last = slotOf(key);
    if (!all.changed.has(key)) look(key, entry);
  }
  return SLOTS;
}

export const keys: Read = (args, data) =>
  search(data, { from: 0, count: Infinity, match: argument(args, 1).toString('latin1') }).names;

export const scan: Read = (args, data) => {
  const options = scanOptionsOf(args);
  if (options instanceof Failure) return options;
  const { cursor, count, match, type } = options;
  const from = Number(cursor % BigInt(SLOTS));
  const { names, end } = search(data, { from, count: Math.max(count, COUNT_MIN), match, type });
  return [Buffer.from(`${end % SLOTS}`), names];
};

export const dbsize: Read = (_, data) => {
  const { committed, changed, database, isLate } = data.allKeys();
  if (isLate()) throw TOO_MANY_KEYS;
  let count = committed.countIn(database);
  for (const [key, entry] of changed) {
    noteProgress();
    if (databaseOf(key) === database) count += Number(entry !== undefined) - Number(committed.has(key));
  }
  return count;
};

/** One of the first keys from a random slot on, or from the beginning if there are none. */
export const randomkey: Read = (_, data) => {
  for (const first of [below(data.random, SLOTS), 0]) {
    for (let from = first; from < SLOTS;) {
      const { names, end } = search(data, { from, count: COUNT_MIN, match: '*' });
      if (names.length > 0) return names[below(data.random, names.length)];
      from = end;
    }
  }
  return undefined;
};
