/**
 * KEYS, SCAN, DBSIZE and RANDOMKEY inside a transaction or a script, when one partition has all keys. They see the
 * changes of the commands before them.
 *
 * Elsewhere they are scatter-gather commands (`../../commands/key-listing.ts`), and other clients are served between
 * their requests. SCAN and RANDOMKEY reuse that code here, with the same cursors, but its requests are answered
 * synchronously.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { databaseOf, type Key, keyBytes, nameOf } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { below } from '../../../common/util/prng.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import { scatterGatherOf } from '../key-listing.ts';
import type { ScanPosition } from '../../keyspace/cursor-table.ts';
import type { KeysQuestion, Question } from '../scatter-gather.ts';
import { placeOfKey } from '../../keyspace/changed-keys.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { isGone } from '../../keyspace/field-times.ts';
import type { AllKeys, Entry } from '../../keyspace/entry.ts';
import { TOO_MANY_KEYS } from '../../keyspace/command-error.ts';
import { typeOf } from '../../datatypes/collection.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';

type Found = readonly [Key, Entry];

const KEYS_BETWEEN_LOOKS = 256;

const RANDOM_STEPS = 2 ** 32;

/** The committed keys that have no uncommitted write. */
function* unchanged(all: AllKeys, slot: number, after?: Key): Iterable<Found> {
  let passed = 0;
  for (const found of all.committed.entriesIn(all.database, slot, after)) {
    noteWork();
    if (passed % KEYS_BETWEEN_LOOKS === 0 && all.isLate()) throw TOO_MANY_KEYS;
    passed += 1;
    if (!all.changed.has(found[0])) yield found;
  }
}

/** The keys with uncommitted writes, each with its position in the store's order. */
function* written(
  all: AllKeys,
  position: ScanPosition,
): Generator<readonly [place: string, Found], undefined> {
  const place = all.committed.placeOf(all.database, position);
  for (const [at, key] of all.writtenFrom(position.after === undefined ? place : `${place}\0`)) {
    if (databaseOf(key) !== all.database) return;
    yield [at, [key, all.changed.get(key) as Entry]]; // `writtenFrom` yields only keys that exist.
  }
}

/** Merges the unchanged and the written keys, in the order of the store. */
function* inOrder(all: AllKeys, position: ScanPosition): Iterable<Found> {
  const others = written(all, position);
  let other = others.next().value;
  for (const found of unchanged(all, position.slot, position.after)) {
    const place = other === undefined ? '' : placeOfKey(all.committed, found[0]);
    for (; other !== undefined && other[0] < place; other = others.next().value) yield other[1];
    yield found;
  }
  for (; other !== undefined; other = others.next().value) yield other[1];
}

function filterOf(
  { match, type }: Pick<KeysQuestion, 'match' | 'type'>,
  data: Data,
): (found: Found) => boolean {
  const matches = matcherOf(match);
  return ([key, entry]) =>
    !isGone(entry, data.now) && (type === undefined || typeOf(entry) === type) && matches(nameOf(key));
}

/** Returns one page of a scan: `[key to resume after (nil at the end), number of keys examined, matching keys]`. */
function pageOf(question: Question, all: AllKeys, data: Data): Reply {
  invariant(question.kind === 'keys', 'a scan with a book asks only for keys');
  const isShown = filterOf(question, data);
  const names: Buffer[] = [];
  let seen = 0;
  let last: Key | undefined;
  for (const found of inOrder(all, question.place)) {
    noteWork();
    if (last !== undefined && seen === question.count) return [keyBytes(last), seen, names];
    seen += 1;
    [last] = found;
    if (isShown(found)) names.push(keyBytes(last));
  }
  return [undefined, seen, names];
}

const answering =
  (name: 'scan' | 'randomkey'): Read =>
  (args, data) => {
    const all = data.allKeys();
    const asking = scatterGatherOf(name, args, {
      partitions: 1,
      asksOwners: false,
      database: all.database,
      cursorTable: all.committed.cursorTable,
      random: name === 'scan' ? 0 : below(data.random, RANDOM_STEPS) / RANDOM_STEPS,
      isVisible: (one) => all.isVisible(one as Key), // The argument is the name of a key.
    });
    if (asking === undefined || asking instanceof Failure) return asking;
    for (let replies: readonly Reply[] = []; ;) {
      const { done, value } = asking.next(replies);
      if (done === true) return value;
      replies = value.map((question) => pageOf(question, all, data));
    }
  };

export const scan = answering('scan');

export const randomkey = answering('randomkey');

export const keys: Read = (args, data) => {
  const all = data.allKeys();
  const isShown = filterOf({ match: argument(args, 1).toString('latin1'), type: undefined }, data);
  const names: Buffer[] = [];
  const budget = new ResultBudget();
  const look = (found: Found): void => {
    const [key] = found;
    if (!isShown(found) || !all.isVisible(nameOf(key))) return;
    budget.add(key.length, 1);
    names.push(keyBytes(key));
  };
  for (const found of unchanged(all, 0)) look(found);
  for (const [key, entry] of all.changed) {
    noteWork();
    if (entry !== undefined && databaseOf(key) === all.database) look([key, entry]);
  }
  return names;
};

export const dbsize: Read = (_, data) => {
  const { committed, changed, database, isLate } = data.allKeys();
  if (isLate()) throw TOO_MANY_KEYS;
  let count = committed.countIn(database);
  for (const [key, entry] of changed) {
    noteWork();
    if (databaseOf(key) === database) count += Number(entry !== undefined) - Number(committed.has(key));
  }
  return count;
};
