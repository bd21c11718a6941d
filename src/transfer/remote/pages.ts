/** Reads a large value page by page, to bound this process's memory and to avoid blocking the server. */
import { type Key, keyBytes } from '../../common/ids.ts';
import { isList, type Reply } from '../../common/reply.ts';
import { doubleOf } from '../../redis/resp/parse/double.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import { typeNamed, typeWith } from '../../redis/datatypes/table.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Part } from '../parts.ts';
import { type RemoteDatabase, FIRST_CURSOR, pageIn, strange, textsOf } from './database.ts';

const PAGE_BYTES = 1 << 20;
const PAGE_ELEMENTS_MAX = 4_096;

/** HPEXPIRETIME's reply for a missing field, such as one that has expired since HSCAN returned it. */
const GONE = -2;

const READERS = { hash: hashPages, set: setPages, zset: sortedSetPages, list: listPages } as const;

type PagedType = keyof typeof READERS;

export const isPaged = (type: string): type is PagedType => Object.hasOwn(READERS, type);

interface Collection {
  readonly database: RemoteDatabase;
  readonly key: Key;
  readonly type: PagedType;
  /** The collection's approximate size. */
  readonly bytes: number;
}

interface Reading extends Collection {
  /** The number of elements when reading began, and the number per page. */
  readonly size: number;
  readonly count: number;
}

export const elementsPerPage = (size: number, bytes: number): number =>
  Math.max(1, Math.min(PAGE_ELEMENTS_MAX, Math.floor((size * PAGE_BYTES) / bytes)));

/** Yields a collection page by page. Ends early if the key changes its type. */
export async function* pagesOf(collection: Collection): AsyncGenerator<Part> {
  const { database, key, type, bytes } = collection;
  try {
    const size = Number(await database.demand(typeNamed(type).restore.count, key));
    const count = elementsPerPage(size, bytes);
    for await (const part of READERS[type]({ ...collection, size, count }))
      if (part.texts.length > 0) yield part;
  } catch (error) {
    if (!isOfOtherType(error)) throw error;
  }
}

/** Like `pagesOf`, for a string. */
export async function* chunksOf(database: RemoteDatabase, key: Key): AsyncGenerator<Buffer> {
  try {
    const length = Number(await database.demand('STRLEN', key));
    for (let from = 0; from < length; from += PAGE_BYTES) {
      const chunk = await database.demand('GETRANGE', key, `${from}`, `${from + PAGE_BYTES - 1}`);
      if (!Buffer.isBuffer(chunk)) throw strange(database.serverOf(key));
      yield chunk;
    }
  } catch (error) {
    if (!isOfOtherType(error)) throw error;
  }
}

export const isOfOtherType = (error: unknown): boolean =>
  error instanceof RefusedError && error.code === 'WRONGTYPE';

/** The expiry time in a reply to PEXPIRETIME or a similar command, capped at the largest safe integer. */
export function instantIn(reply: Reply): number | undefined {
  if (typeof reply !== 'number') return Number.MAX_SAFE_INTEGER;
  return reply < 0 ? undefined : Math.max(1, reply);
}

async function* scanned(
  command: string,
  { database, key, count }: Reading,
): AsyncGenerator<readonly Buffer[]> {
  let cursor = FIRST_CURSOR;
  do {
    const page = pageIn(
      await database.demand(command, key, cursor, 'COUNT', `${count}`),
      database.serverOf(key),
    );
    ({ cursor } = page);
    yield page.texts;
  } while (cursor !== FIRST_CURSOR);
}

const everyOther = (texts: readonly Buffer[], first: 0 | 1): readonly Buffer[] =>
  texts.filter((_, index) => index % 2 === first);

async function* hashPages(reading: Reading): AsyncGenerator<Part> {
  for await (const found of scanned('HSCAN', reading)) {
    const all = await timesOf(everyOther(found, 0), reading);
    const texts = found.filter((_, index) => all[index >> 1] !== GONE);
    const times = all.filter((time) => time !== GONE);
    const scores = times.some((time) => time !== NEVER) ? times : [];
    yield { type: typeWith('hash', scores), texts, scores };
  }
}

async function timesOf(fields: readonly Buffer[], { database, key }: Reading): Promise<readonly number[]> {
  if (!database.abilities.hasFieldTimes || fields.length === 0) return [];
  const args = ['FIELDS', `${fields.length}`, ...fields];
  const times = await database.serverOf(key).demand(['HPEXPIRETIME', keyBytes(key), ...args]);
  if (!isList(times)) throw strange(database.serverOf(key));
  return times.map((time) => (time === GONE ? GONE : (instantIn(time) ?? NEVER)));
}

async function* setPages(reading: Reading): AsyncGenerator<Part> {
  for await (const texts of scanned('SSCAN', reading)) yield { type: typeNamed('set'), texts, scores: [] };
}

async function* sortedSetPages(reading: Reading): AsyncGenerator<Part> {
  for await (const texts of scanned('ZSCAN', reading)) {
    const scores = everyOther(texts, 1).map(doubleOf);
    if (!scores.every((score) => score !== undefined)) throw strange(reading.database.serverOf(reading.key));
    yield { type: typeNamed('zset'), texts: everyOther(texts, 0), scores };
  }
}

async function* listPages({ database, key, size, count }: Reading): AsyncGenerator<Part> {
  for (let from = 0; from < size; from += count) {
    const reply = await database.demand('LRANGE', key, `${from}`, `${from + count - 1}`);
    yield { type: typeNamed('list'), texts: textsOf(reply, database.serverOf(key)), scores: [] };
  }
}
