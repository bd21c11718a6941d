/**
 * The catalog of index definitions, aliases and settings: the only search data that is persisted (protocol, Q1). Its
 * records are in the hidden database `INDEXES`, so they are logged, copied and checked like keys. A record's value is
 * the command that would recreate it, in RESP. The exception is the weight, an estimate of memory use.
 *
 *     i NAME    FT.CREATE NAME …
 *     a ALIAS   FT.ALIASUPDATE ALIAS NAME
 *     c         FT.CONFIG SET OPTION VALUE …
 *     w         the weight of all indexes and aliases, as a decimal number
 */
import { fault } from '../../common/fault.ts';
import { databaseOf, INDEXES, type Key, keyElsewhere, nameOf } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { AllKeys, Entry } from '../keyspace/entry.ts';
import { Refusal, tooEarly } from '../keyspace/refusal.ts';
import type { WriteSet } from '../keyspace/write-set.ts';
import { decodeReply } from '../protocol/decoder.ts';
import { encodeCommand } from '../protocol/writer.ts';

export type CatalogRecord = readonly [key: Key, entry: Pick<Entry, 'value'>];

const keyOf = (text: string): Key => keyElsewhere(INDEXES, text as Key); // Any bytes can be a key.

export const definitionKeyOf = (name: string): Key => keyOf(`i${name}`);
export const aliasKeyOf = (alias: string): Key => keyOf(`a${alias}`);
export const SETTINGS_KEY = keyOf('c');
const WEIGHT_KEY = keyOf('w');

export const isDefinitionKey = (key: Key): boolean => key.startsWith(definitionKeyOf(''));
export const isAliasKey = (key: Key): boolean => key.startsWith(aliasKeyOf(''));

/** The name of the index or alias that has this key. */
export const nameIn = (key: Key): string => nameOf(key).slice(1);

export const NAME_BYTES_MAX = 1_000;

/**
 * The maximum total weight of the catalog, enough for about 10,000 indexes of eight fields. Every replica keeps all
 * definitions parsed, with an empty index for each field. This takes up to six times their weight in bytes, which does
 * not count towards --index-memory.
 */
const WEIGHT_MAX = 32 << 20;
const RECORD_WEIGHT = 1_024;
const FIELD_WEIGHT = 256;
/** A compiled FILTER is much larger than its text. */
const FILTER_FACTOR = 32;
const FIELD_TYPE = /\n(?:TAG|TEXT|NUMERIC|GEO|VECTOR)\r/gi;

const FULL = new Refusal(fault('LIMIT', 'there are too many indexes and aliases: drop some'));
const LONG_NAME = new Refusal(
  fault('LIMIT', `the name of an index or alias has at most ${NAME_BYTES_MAX} bytes`),
);

export const commandIn = (value: Buffer): readonly Buffer[] => decodeReply(value) as readonly Buffer[]; // See `store`.

/**
 * The commands that recreate these records, in dependency order. Each setting gets its own FT.CONFIG SET, because
 * RediSearch accepts only one per command.
 */
export function commandsIn(records: Iterable<CatalogRecord>): (readonly Buffer[])[] {
  const all = [...records].sort(([a], [b]) => (a < b ? -1 : 1));
  const commandsOf = (isWanted: (key: Key) => boolean): (readonly Buffer[])[] =>
    all.filter(([key]) => isWanted(key)).map(([, { value }]) => commandIn(value));
  const settings = commandsOf((key) => key === SETTINGS_KEY).flatMap((words) =>
    Array.from({ length: words.length / 2 - 1 }, (_, at) => [
      ...words.slice(0, 2),
      ...words.slice(2 * at + 2, 2 * at + 4),
    ]),
  );
  return [...settings, ...commandsOf(isDefinitionKey), ...commandsOf(isAliasKey)];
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

function weightOf(value: Buffer | undefined): number {
  if (value === undefined) return 0;
  const text = value.toString('latin1');
  const fields = text.match(FIELD_TYPE)?.length ?? 0;
  return (
    RECORD_WEIGHT + FIELD_WEIGHT * fields + value.length * (text.includes('\nFILTER\r') ? FILTER_FACTOR : 1)
  );
}

/** Writes a record, or deletes it if there is no command. */
export function store(writeSet: WriteSet, key: Key, command: readonly (Buffer | string)[] | undefined): void {
  if (!writeSet.supports('search')) throw tooEarly('search index');
  if (nameIn(key).length > NAME_BYTES_MAX) throw LONG_NAME;
  const value = command && encodeCommand(command);
  if (key !== SETTINGS_KEY) addWeight(writeSet, weightOf(value) - weightOf(writeSet.find(key)?.value));
  if (value === undefined) writeSet.delete(key);
  else writeSet.set(key, value);
}

function addWeight(writeSet: WriteSet, more: number): void {
  const weight = Number(writeSet.find(WEIGHT_KEY)?.value.toString() ?? 0) + more;
  if (more > 0 && weight > WEIGHT_MAX) throw FULL;
  if (weight > 0) writeSet.set(WEIGHT_KEY, Buffer.from(`${weight}`));
  else writeSet.delete(WEIGHT_KEY);
}

/** A flush that includes database 0 drops indexes and aliases (Q2). `database` is undefined for FLUSHALL. */
export const outlastsFlush = (key: Key, database = 0): boolean => database !== 0 || key === SETTINGS_KEY;

/** Deletes the catalog records that a flush drops. Used when a flush deletes records one by one. */
export function flushCatalog(writeSet: WriteSet, isOfAll: boolean): void {
  for (const [key] of catalogOf(writeSet.allKeys()))
    if (!outlastsFlush(key, isOfAll ? 0 : writeSet.database)) writeSet.delete(key);
}
