/**
 * RENAME, RENAMENX, COPY and MOVE: a value gets another key, or the same key in another database, and keeps its time
 * to live. Under `--together-database`, the key in the other database may be in another partition.
 */
import { key, type Key, keyElsewhere, keyIn } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { databaseFrom, DATABASES_PRESET } from '../../keyspace/database.ts';
import { type Row, write } from '../../datatypes/row.ts';
import type { DataType } from '../../datatypes/data-type.ts';
import { DATA_TYPES } from '../../datatypes/table.ts';
import { type Entry, isOfType } from '../../keyspace/entry.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { argument } from '../../keyspace/data.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { crossSlot } from '../../resp/errors.ts';

const noSuchKey = new Failure('ERR no such key');
const sameKey = new Failure('ERR source and destination objects are the same');

const rename: Write = (args, writeSet) => renamed(args, writeSet, { isNew: false, done: OK });

const renamenx: Write = (args, writeSet) => renamed(args, writeSet, { isNew: true, done: 1 });

function renamed(
  args: readonly Buffer[],
  writeSet: WriteSet,
  { isNew, done }: { readonly isNew: boolean; readonly done: Reply },
): Reply {
  const from = key(argument(args, 1));
  const to = key(argument(args, 2));
  const existing = writeSet.entry(from);
  if (existing === undefined) return noSuchKey;
  if (from === to) return isNew ? 0 : done;
  if (isNew && writeSet.entry(to) !== undefined) return 0;
  const beforeRename = typeOf(existing)?.beforeRename;
  beforeRename?.(from, to, writeSet);
  const moved = (beforeRename && writeSet.entry(from)) ?? existing;
  writeSet.delete(from);
  writeSet.put(to, moved);
  return done;
}

const typeOf = (entry: Entry): DataType<string> | undefined =>
  DATA_TYPES.find(({ descriptor }) => descriptor !== undefined && isOfType(entry, descriptor));

const copy: Write = (args, writeSet) => {
  const options = copyOptionsOf(args.slice(3), writeSet);
  if (options instanceof Failure) return options;
  const { replaces, database } = options;
  const from = key(argument(args, 1));
  const to = keyFor(database, key(argument(args, 2)), writeSet);
  if (from === to) return sameKey;
  if (!writeSet.holds(keyIn(writeSet.database, to))) return crossSlot;
  const existing = writeSet.entry(from);
  if (existing === undefined || (!replaces && writeSet.entry(to) !== undefined)) return 0;
  writeSet.put(to, writeSet.copyOf(existing));
  typeOf(existing)?.afterCopy?.(to, writeSet);
  return 1;
};

const move: Write = (args, writeSet) => {
  const database = databaseFrom(argument(args, 2), writeSet.databases ?? DATABASES_PRESET);
  if (database instanceof Failure) return database;
  const from = key(argument(args, 1));
  const to = keyFor(database, from, writeSet);
  if (from === to) return sameKey;
  if (!writeSet.holds(keyIn(writeSet.database, to))) return crossSlot;
  const existing = writeSet.entry(from);
  if (existing === undefined || writeSet.entry(to) !== undefined) return 0;
  writeSet.delete(from);
  writeSet.put(to, existing);
  return 1;
};

/** The key for `name` in `database`, which may be the command's own database. */
const keyFor = (database: number, name: Key, writeSet: WriteSet): Key =>
  database === writeSet.database ? name : keyElsewhere(database, name);

interface CopyOptions {
  readonly replaces: boolean;
  readonly database: number;
}

/** `[DB database] [REPLACE]`, in any order. */
function copyOptionsOf(options: readonly Buffer[], writeSet: WriteSet): CopyOptions | Failure {
  let replaces = false;
  let { database } = writeSet;
  const parser = new ArgumentParser(options);
  while (parser.hasMore) {
    if (parser.take('replace')) replaces = true;
    else if (parser.take('db', 1))
      database =
        parser.check(databaseFrom(parser.bytes(), writeSet.databases ?? DATABASES_PRESET)) ?? database;
    else parser.fail();
  }
  return parser.finish({ replaces, database });
}

export const moving: readonly Row[] = [
  write('rename', rename, 'Rename a key', {
    event: 'rename_to',
    deletion: 'rename_from',
  }),
  write('renamenx', renamenx, 'Rename a key, unless the new name exists', {
    event: 'rename_to',
    deletion: 'rename_from',
  }),
  write('copy', copy, 'Copy a value to another key', {
    event: 'copy_to',
  }),
  write('move', move, 'Move a key to another database, unless it exists there', {
    event: 'move_to',
    deletion: 'move_from',
  }),
];
