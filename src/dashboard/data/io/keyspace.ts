/** Lists the keys of a database with their types, sizes and TTLs, using ordinary Redis commands. */
import { type ConsoleReply, type Command, COMMANDS_MAX } from '../../../common/message/console.ts';
import { errorIn, isPartial, listOf, textsOf, startOf, argOf } from '../../replies.ts';
import { type Options, run, runOne } from '../../io/commands.ts';
import { KINDS } from '../kinds.ts';
import { fieldsOf, MODULE_TYPES } from '../module-types.ts';
import { secondsIn } from '../typed-numbers.ts';

/** The number of keys that are scanned before the list is shown as incomplete. */
const LOOKED_AT = 20_000;
export const PER_SCAN = 1_000;

export const TOO_LARGE = 'This is too large to be shown here.';

export interface Counted {
  readonly reply: ConsoleReply;
  readonly count: number;
}

/** Requests `count` items, and retries with fewer while the reply is truncated or refused as too large. */
export async function askFitting(
  commandFor: (count: number) => Command,
  count: number,
  options: Options,
): Promise<Counted> {
  const [reply = []] = await run([commandFor(count)], options);
  const error = errorIn(reply);
  if (error !== undefined && !error.startsWith('LIMIT ')) throw new Error(error);
  if (error === undefined && !isPartial(reply)) return { reply, count };
  if (count === 1) throw new Error(TOO_LARGE);
  return askFitting(commandFor, Math.ceil(count / 8), options);
}

export interface FoundKeys {
  readonly keys: readonly string[];
  /** The SCAN cursor at which to continue; undefined if the scan is complete. */
  readonly cursor: string | undefined;
}

/** `name`: a key that matches the pattern. If it exists, it is found also where the scan stops before it. */
export async function findKeys(database: number, pattern: string, from = '0', name = ''): Promise<FoundKeys> {
  const keys = new Set<string>();
  let cursor = from;
  for (let looked = 0; looked < LOOKED_AT; looked += PER_SCAN) {
    const scan = (count: number): Command => ['SCAN', cursor, 'MATCH', pattern, 'COUNT', `${count}`];
    const [next, some] = listOf((await askFitting(scan, PER_SCAN, { database })).reply);
    // Keys are never long enough to be truncated, so `startOf` returns the whole key.
    for (const key of textsOf(some)) keys.add(startOf(key));
    cursor = argOf(next);
    if (cursor === '0') return { keys: [...keys], cursor: undefined };
  }
  if (name !== '' && (await run([['EXISTS', name]], { database }))[0] === 1) keys.add(name);
  return { keys: [...keys], cursor };
}

export interface Facts {
  /** The reply to TYPE. */
  readonly type: string;
  /** The number of elements, or the size in bytes of a string or JSON document. */
  readonly size: number;
  readonly ttlMs: number;
}

export const STRING = 'string';
export const DOCUMENT = 'ReJSON-RL';

const sizeCommand = (type: string, key: string): Command =>
  type === DOCUMENT
    ? ['JSON.DEBUG', 'MEMORY', key]
    : [KINDS.get(type)?.count ?? MODULE_TYPES.get(type)?.info ?? 'STRLEN', key];

function sizeIn(type: string, reply: ConsoleReply | undefined): number {
  const field = MODULE_TYPES.get(type)?.count;
  return Number(argOf(field === undefined ? reply : fieldsOf(reply).get(field)));
}

/** What users call the type that TYPE returns. */
export const typeNameOf = (type: string): string =>
  type === DOCUMENT ? 'JSON' : (MODULE_TYPES.get(type)?.name ?? type);

/** What the size of a key counts. Undefined for bytes. */
export const unitsOf = (type: string): readonly [one: string, many: string] | undefined =>
  (KINDS.get(type) ?? MODULE_TYPES.get(type))?.units;

/** The type, size and TTL of each key; or an error message; or undefined if the key no longer exists. */
export async function factsOf(
  database: number,
  keys: readonly string[],
): Promise<readonly (Facts | string | undefined)[]> {
  const types = await runAll(
    keys.map((key) => ['TYPE', key]),
    { database },
  );
  const replies = await runAll(
    keys.flatMap((key, at) => [sizeCommand(argOf(types[at]), key), ['PTTL', key]]),
    { database },
  );
  return types.map((type, at) => {
    const size = replies[2 * at];
    const ttlMs = replies[2 * at + 1];
    const error = errorIn(type) ?? errorIn(size) ?? errorIn(ttlMs);
    if (error !== undefined) return error;
    if (ttlMs === GONE || argOf(type) === 'none') return undefined;
    return { type: argOf(type), size: sizeIn(argOf(type), size), ttlMs: Number(argOf(ttlMs)) };
  });
}

/** The reply of PTTL for a missing key. */
const GONE = -2;

/** The most command bytes per request. JSON may need six characters for a byte, and a request has at most 8 MiB. */
const REQUEST_BYTES = 1024 * 1024;

/** Runs the commands, split into as many requests as needed. */
export async function runAll(
  commands: readonly Command[],
  options: Options,
): Promise<readonly ConsoleReply[]> {
  if (commands.length === 0) return [];
  const bytes = commands.flat().reduce((sum, arg) => sum + arg.length, 0);
  if (commands.length === 1 || (commands.length <= COMMANDS_MAX && bytes <= REQUEST_BYTES))
    return run(commands, options);
  const half = Math.ceil(commands.length / 2);
  return [
    ...(await runAll(commands.slice(0, half), options)),
    ...(await runAll(commands.slice(half), options)),
  ];
}

/** A key and its database. */
export interface Located {
  readonly database: number;
  readonly key: string;
}

/** `seconds` is the user's input. If it is empty, the key never expires. */
export async function setExpiry({ database, key }: Located, seconds: string): Promise<void> {
  await runOne(seconds === '' ? ['PERSIST', key] : ['EXPIRE', key, secondsIn(seconds)], { database });
}

export async function deleteKey({ database, key }: Located): Promise<void> {
  await runOne(['DEL', key], { database });
}
