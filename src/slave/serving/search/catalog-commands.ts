/** The requests with which a ring's gateway reads the catalog in partition 0, empties it, and deletes documents. */
import { INDEXES, type Key, key, partition as partitionAt } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { encoded } from '../../../common/wire/layout.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import {
  aliasKeyOf,
  flushCatalog,
  isSchemaKey,
  NAME_BYTES_MAX,
  nameIn,
  numberIn,
  schemaKeyOf,
  serialKeyOf,
  SETTINGS_KEY,
} from '../../../redis/search/catalog.ts';
import { settingsWith } from '../../../redis/search/commands/config.ts';
import { aliasedIn } from '../../../redis/search/commands/target.ts';
import { CATALOG } from '../../../redis/search/ring/messages.ts';
import { partsOf } from '../../../redis/search/spelling/dictionaries.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import type { Replica } from '../../replication/replica.ts';
import { badNumber, numberIn as numberArgOf } from '../links/greeting.ts';
import { keysWrittenSince } from '../rounds/written-keys.ts';
import { committedOf } from '../scans/scan.ts';
import { type ClientCommand, partitionWrite } from '../../request.ts';
import type { State } from '../../state.ts';
import { checkComplete, lookup } from '../../tables/tables.ts';

export const CATALOG_PARTITION = partitionAt(0);

/** A deletion that would have to search more of the log than this spares all its keys. */
const SEARCHED_BYTES_MAX = 16 << 20;

const DROP = Buffer.from('DROPPART');

/** `PIAZZA INDEXES [name]`, where the name may be an alias. */
export function catalogRead(state: State, [wanted]: readonly Buffer[]): ClientCommand {
  const name = wanted?.toString('latin1', 0, NAME_BYTES_MAX + 1);
  return lookAtCatalog(state, (replica) => catalogAt(state, replica, name));
}

/** `PIAZZA DICTIONARY name` */
export function dictionaryRead(state: State, [wanted]: readonly Buffer[]): ClientCommand {
  const name = wanted?.toString('latin1', 0, NAME_BYTES_MAX + 1) ?? '';
  return lookAtCatalog(state, ({ table }) => {
    checkComplete(table);
    return partsOf(name, (part) => lookup(state.host.tables, table, part)?.value);
  });
}

function lookAtCatalog(state: State, read: (replica: Replica) => Reply): ClientCommand {
  const look = (): Reply => {
    const replica = state.replicas[CATALOG_PARTITION];
    return replica === undefined ? CLUSTERDOWN : read(replica);
  };
  return { ...partitionWrite(state, CATALOG_PARTITION, () => OK), run: { kind: 'look', look } };
}

function catalogAt(state: State, replica: Replica, wanted: string | undefined): Buffer {
  const { table } = replica;
  checkComplete(table);
  const valueOf = (name: Key): Buffer | undefined => lookup(state.host.tables, table, name)?.value;
  const resolved = (name: string): string => {
    const alias = valueOf(schemaKeyOf(name)) === undefined ? valueOf(aliasKeyOf(name)) : undefined;
    return alias === undefined ? name : aliasedIn(alias);
  };
  const names = wanted === undefined ? namesAt(state, replica) : [resolved(wanted)];
  const definitions = names.flatMap((name) => {
    const serial = numberIn(valueOf(serialKeyOf(name)));
    const record = valueOf(schemaKeyOf(name));
    return record === undefined ? [] : [{ name, serial, record: Buffer.from(record) }];
  });
  const { epoch, seq } = table.applied;
  return encoded(CATALOG, {
    epoch,
    seq,
    definitions,
    settings: settingsWith(valueOf(SETTINGS_KEY), state.configured),
  });
}

const namesAt = (state: State, replica: Replica): readonly string[] =>
  [...committedOf(state, replica).entriesIn(INDEXES, 0)].flatMap(([name]) =>
    isSchemaKey(name) ? [nameIn(name)] : [],
  );

/** Drops the indexes for a flush at the owner of partition 0. */
export const catalogFlush = (state: State): ClientCommand =>
  partitionWrite(state, CATALOG_PARTITION, (_, writeSet) => {
    flushCatalog(writeSet, true);
    return OK;
  });

/**
 * `PIAZZA DROPPART partition seq key …` deletes the documents that a search has found at that log position. It spares
 * and returns the keys that may have been written since: they may hold no document now, or their index may be gone.
 */
export function documentsDeletion(
  state: State,
  [index, ...args]: readonly Buffer[],
): ClientCommand | Failure {
  const partition = partitionIn(index, state.view?.settings.partitions);
  if (partition instanceof Failure) return partition;
  const seq = numberArgOf(args[0]);
  if (seq === undefined) return badNumber;
  const write = ([, , ...names]: readonly Buffer[], writeSet: WriteSet): Reply => {
    const replica = state.replicas[partition];
    if (replica === undefined) return CLUSTERDOWN;
    const written = keysWrittenSince(replica, seq, SEARCHED_BYTES_MAX);
    const spared: Buffer[] = [];
    for (const name of names) {
      noteWork();
      const stored = writeSet.keyOf(key(name));
      if (written?.has(stored) === false && isCommitted(state, replica, stored, writeSet))
        writeSet.delete(key(name));
      else spared.push(Buffer.from(name));
    }
    return spared;
  };
  return { ...partitionWrite(state, partition, write), args: [DROP, ...args] };
}

/** Whether the write set sees the key as it is committed. An earlier write of the same batch is not in `prepared` yet. */
function isCommitted({ host }: State, { prepared, table }: Replica, name: Key, writeSet: WriteSet): boolean {
  const seen = writeSet.find(name);
  const stored = lookup(host.tables, table, name);
  return !prepared.has(name) && (seen === undefined || stored?.value.equals(seen.value) === true);
}
