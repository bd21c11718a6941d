/**
 * The catalog of index schemas, aliases, dictionaries and settings: the only search data that is persisted (protocol,
 * Q1). Its records are in the hidden database `INDEXES`, so they are logged, copied and checked like keys. A record's
 * value is the command that would recreate it, in RESP. The last three are decimal numbers instead.
 *
 *     i NAME    FT.CREATE NAME …
 *     a ALIAS   FT.ALIASUPDATE ALIAS NAME
 *     d P NAME  FT.DICTADD NAME WORD …, for the part P of a dictionary (`spelling/dictionaries.ts`)
 *     c         FT.CONFIG SET OPTION VALUE …
 *     n NAME    the serial number of an index, which is higher for a newer one; 0 if the record is missing
 *     l         the last serial number
 *     w         the weight of all but the settings, an estimate of their memory use
 */
import { shareOfMemory } from '../../common/memory/limits.ts';
import { fault } from '../../common/fault.ts';
import { databaseOf, INDEXES, type Key, keyElsewhere, nameOf } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { AllKeys, Entry } from '../keyspace/entry.ts';
import { CommandError } from '../keyspace/command-error.ts';
import type { WriteSet } from '../keyspace/write-set.ts';
import { decodeReply } from '../resp/decoder.ts';
import { encodeCommand } from '../resp/writer.ts';
import { SYNONYMS, withInitialScan, withoutSynonyms } from './schema/create-command.ts';

export type CatalogRecord = readonly [key: Key, entry: Pick<Entry, 'value'>];

const keyOf = (text: string): Key => keyElsewhere(INDEXES, text as Key); // Any bytes can be a key.

export const schemaKeyOf = (name: string): Key => keyOf(`i${name}`);
export const aliasKeyOf = (alias: string): Key => keyOf(`a${alias}`);
export const dictionaryKeyOf = (name: string, part: number): Key =>
  keyOf(`d${String.fromCharCode(part)}${name}`);
export const SETTINGS_KEY = keyOf('c');
export const serialKeyOf = (name: string): Key => keyOf(`n${name}`);
const LAST_SERIAL_KEY = keyOf('l');
const WEIGHT_KEY = keyOf('w');

export const isSchemaKey = (key: Key): boolean => key.startsWith(schemaKeyOf(''));
export const isAliasKey = (key: Key): boolean => key.startsWith(aliasKeyOf(''));
const isDictionaryKey = (key: Key): boolean => key.startsWith(keyOf('d'));
export const isSerialKey = (key: Key): boolean => key.startsWith(serialKeyOf(''));

/** The name of the index or alias that has this key. */
export const nameIn = (key: Key): string => nameOf(key).slice(1);

export const NAME_BYTES_MAX = 1_000;

/**
 * The maximum total weight of the catalog, enough for about 10,000 indexes of eight fields. Every replica keeps all
 * schemas parsed, with an empty index for each field. That does not count towards --index-memory, so on a small
 * server the catalog is limited to a share of the memory.
 */
export const WEIGHT_MAX = 32 << 20;
export const BYTES_A_WEIGHT = 8;
const RECORD_WEIGHT = 1_024;
const FIELD_WEIGHT = 256;
/** The part of a dictionary is kept only as bytes. */
const PART_WEIGHT = 128;
/** A compiled FILTER is much larger than its text. */
const FILTER_FACTOR = 32;
/** So are parsed synonyms. */
const SYNONYMS_FACTOR = 4;
const FIELD_TYPE = /\n(?:TAG|TEXT|NUMERIC|GEO|VECTOR)\r/gi;

const FULL = new CommandError(
  fault('LIMIT', 'there are too many indexes, aliases and dictionaries: drop some'),
);
const LONG_NAME = new CommandError(
  fault('LIMIT', `the name of an index or alias has at most ${NAME_BYTES_MAX} bytes`),
);

export const commandIn = (value: Buffer): readonly Buffer[] => decodeReply(value) as readonly Buffer[]; // See `store`.

/** The *layout* of an index is its stored schema without the synonyms. Schemas of one layout index the same values. */
export const layoutOf = (record: Buffer): Buffer =>
  record.includes(SYNONYMS) ? encodeCommand(withoutSynonyms(commandIn(record))) : record;

export const numberIn = (value: Buffer | undefined): number => Number(value?.toString() ?? 0);

/** The values of a map from the names of indexes, sorted by serial number, and then by name. */
export function oldestFirst<Value>(
  byName: ReadonlyMap<string, Value>,
  serials: ReadonlyMap<string, number>,
): Value[] {
  return [...byName]
    .map(([name, value]) => ({ name, value, serial: serials.get(name) ?? 0 }))
    .sort((a, b) => a.serial - b.serial || (a.name < b.name ? -1 : 1))
    .map(({ value }) => value);
}

/**
 * The commands that recreate these records, in dependency order, and older indexes first. Each setting gets its own
 * FT.CONFIG SET, because RediSearch accepts only one per command.
 */
export function commandsIn(records: Iterable<CatalogRecord>): (readonly Buffer[])[] {
  const all = [...records].sort(([a], [b]) => (a < b ? -1 : 1));
  const byName = <Value>(
    isWanted: (key: Key) => boolean,
    read: (value: Buffer) => Value,
  ): Map<string, Value> =>
    new Map(all.filter(([key]) => isWanted(key)).map(([key, { value }]) => [nameIn(key), read(value)]));
  const settings = [...byName((key) => key === SETTINGS_KEY, commandIn).values()].flatMap((args) =>
    Array.from({ length: args.length / 2 - 1 }, (_, at) => [
      ...args.slice(0, 2),
      ...args.slice(2 * at + 2, 2 * at + 4),
    ]),
  );
  const indexes = oldestFirst(byName(isSchemaKey, commandIn), byName(isSerialKey, numberIn));
  const aliases = byName(isAliasKey, commandIn);
  const dictionaries = byName(isDictionaryKey, commandIn);
  return [...settings, ...indexes.map(withInitialScan), ...aliases.values(), ...dictionaries.values()];
}

/** All catalog records, including uncommitted changes. */
export function catalogOf({
  committed,
  changed,
}: Pick<AllKeys, 'committed' | 'changed'>): (readonly [Key, Entry])[] {
  const records = [...committed.entriesIn(INDEXES, 0)].filter(([key]) => !changed.has(key));
  for (const [key, entry] of changed) {
    noteProgress();
    if (entry !== undefined && databaseOf(key) === INDEXES) records.push([key, entry]);
  }
  return records;
}

function weightOf(key: Key, value: Buffer | undefined): number {
  if (value === undefined) return 0;
  if (isDictionaryKey(key)) return PART_WEIGHT + value.length;
  const text = value.toString('latin1');
  const fields = text.match(FIELD_TYPE)?.length ?? 0;
  const factor = text.includes(`\n${SYNONYMS}\r`) ? SYNONYMS_FACTOR : 1;
  return (
    RECORD_WEIGHT +
    FIELD_WEIGHT * fields +
    value.length * (text.includes('\nFILTER\r') ? FILTER_FACTOR : factor)
  );
}

/** Writes a record, or deletes it if there is no command. */
export function store(writeSet: WriteSet, key: Key, command: readonly (Buffer | string)[] | undefined): void {
  if (!isDictionaryKey(key) && nameIn(key).length > NAME_BYTES_MAX) throw LONG_NAME;
  const value = command && encodeCommand(command);
  const oldWeight = weightOf(key, writeSet.find(key)?.value);
  if (key !== SETTINGS_KEY) addWeight(writeSet, weightOf(key, value) - oldWeight);
  if (isSchemaKey(key)) {
    if (value === undefined) writeSet.delete(serialKeyOf(nameIn(key)));
    else if (oldWeight === 0) assignSerial(writeSet, nameIn(key));
  }
  if (value === undefined) writeSet.delete(key);
  else writeSet.set(key, value);
}

function assignSerial(writeSet: WriteSet, name: string): void {
  const serial = numberIn(writeSet.find(LAST_SERIAL_KEY)?.value) + 1;
  for (const key of [LAST_SERIAL_KEY, serialKeyOf(name)]) writeSet.set(key, Buffer.from(`${serial}`));
}

function addWeight(writeSet: WriteSet, more: number): void {
  const weight = numberIn(writeSet.find(WEIGHT_KEY)?.value) + more;
  if (more > 0 && weight > Math.min(WEIGHT_MAX, shareOfMemory() / BYTES_A_WEIGHT)) throw FULL;
  if (weight > 0) writeSet.set(WEIGHT_KEY, Buffer.from(`${weight}`));
  else for (const key of [WEIGHT_KEY, LAST_SERIAL_KEY]) discard(writeSet, key);
}

/** A ring never uses a serial number twice, because it tells an index from an earlier one of the same name (Q25). */
function discard(writeSet: WriteSet, key: Key): void {
  if (key !== LAST_SERIAL_KEY || writeSet.holdsAll === true) writeSet.delete(key);
}

/** A flush that includes database 0 drops all but the settings (Q2). `database` is undefined for FLUSHALL. */
export const outlastsFlush = (key: Key, database = 0): boolean => database !== 0 || key === SETTINGS_KEY;

export const outlastsFlushOfRing = (key: Key): boolean => outlastsFlush(key) || key === LAST_SERIAL_KEY;

/** Deletes the catalog records that a flush drops. Used when a flush deletes records one by one. */
export function flushCatalog(writeSet: WriteSet, isOfAll: boolean): void {
  for (const [key] of catalogOf(writeSet.partitionKeys()))
    if (!outlastsFlush(key, isOfAll ? 0 : writeSet.database)) discard(writeSet, key);
}
