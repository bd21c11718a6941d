/** The requests with which a ring's gateway reads the catalog in partition 0, empties it, and deletes documents. */
import { INDEXES, key, partition as partitionAt } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { encoded } from '../../../common/wire/layout.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { partitionIn } from '../../../redis/resp/parse/partition-args.ts';
import {
  aliasKeyOf,
  commandIn,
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
import { Segment } from '../../../redis/search/index/segment.ts';
import { CATALOG } from '../../../redis/search/ring/messages.ts';
import { parseStoredSchema } from '../../../redis/search/schema/parser.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import type { Replica } from '../../replication/replica.ts';
import { committedOf } from '../../serving/reads/scan.ts';
import { type ClientCommand, partitionWrite } from '../../serving/requests/request.ts';
import type { State } from '../../state.ts';
import { checkComplete, lookup } from '../../tables/tables.ts';
import { searchStateOf } from '../index-source.ts';

export const CATALOG_PARTITION = partitionAt(0);

const DROP = Buffer.from('DROPPART');

/** `PIAZZA INDEXES [name]`, where the name may be an alias. */
export function catalogRead(state: State, [wanted]: readonly Buffer[]): ClientCommand {
  const name = wanted?.toString('latin1', 0, NAME_BYTES_MAX + 1);
  const look = (): Reply => {
    const replica = state.replicas[CATALOG_PARTITION];
    return replica === undefined ? CLUSTERDOWN : catalogAt(state, replica, name);
  };
  return { ...partitionWrite(state, CATALOG_PARTITION, () => OK), run: { kind: 'look', look } };
}

function catalogAt(state: State, replica: Replica, wanted: string | undefined): Buffer {
  const { table } = replica;
  checkComplete(table);
  const valueOf = (name: Parameters<typeof lookup>[2]): Buffer | undefined =>
    lookup(state.host.tables, table, name)?.value;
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

/** `PIAZZA FLUSHINDEXES` */
export const catalogFlush = (state: State): ClientCommand =>
  partitionWrite(state, CATALOG_PARTITION, (_, writeSet) => {
    flushCatalog(writeSet, true);
    return OK;
  });

/** `PIAZZA DROPPART partition schema key …`. A key may have been given another value since a search has found it. */
export function documentsDeletion(
  state: State,
  [index, ...args]: readonly Buffer[],
): ClientCommand | Failure {
  const partition = partitionIn(index, state.view?.settings.partitions);
  if (partition instanceof Failure) return partition;
  const write = ([, record = EMPTY, ...names]: readonly Buffer[], writeSet: WriteSet): Reply => {
    const segment = new Segment(parseStoredSchema('', commandIn(record)), searchStateOf(state).pool);
    try {
      for (const name of names.map(key)) {
        noteWork();
        if (segment.accepts(name, writeSet.entry(name), writeSet)) writeSet.delete(name);
      }
      return OK;
    } finally {
      segment.close();
    }
  };
  return { ...partitionWrite(state, partition, write), args: [DROP, ...args] };
}
