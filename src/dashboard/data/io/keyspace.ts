/** Finds keys, and reads and changes their values, with the commands of any client. */
import { patternOf } from '../../keys.ts';
import { type Answer, errorIn, run, runOne } from '../../io/commands.ts';

/** How many keys are looked at before the list is shown as incomplete. */
const LOOKED_AT = 20_000;
const PER_COMMAND = 1_000;

export interface Found {
  readonly keys: readonly string[];
  /** Where to go on; undefined: these are all. */
  readonly cursor: string | undefined;
}

/** `typed` is a pattern, or the beginning of keys. */
export async function findKeys(typed: string, from = '0'): Promise<Found> {
  const keys = new Set<string>();
  let cursor = from;
  for (let looked = 0; looked < LOOKED_AT; looked += PER_COMMAND) {
    const page = await runOne('SCAN', cursor, 'MATCH', patternOf(typed), 'COUNT', `${PER_COMMAND}`);
    const [next, some] = page as readonly [string, readonly string[]]; // The reply to SCAN.
    for (const key of some) keys.add(key);
    cursor = next;
    if (cursor === '0') return { keys: [...keys], cursor: undefined };
  }
  return { keys: [...keys], cursor };
}

export const countKeys = async (): Promise<number> => Number(await runOne('DBSIZE'));

export interface Facts {
  /** As TYPE says it. */
  readonly type: string;
  /** Of what is no string, roughly. */
  readonly bytes: number;
  readonly ttlMs: number;
}

/** Undefined for keys that are gone, or whose partition is unavailable. */
export async function factsOf(keys: readonly string[]): Promise<readonly (Facts | undefined)[]> {
  const answers = await run(
    keys.flatMap((key) => [
      ['STRLEN', key],
      ['PTTL', key],
    ]),
  );
  const collections = await sizesOf(keys.filter((_, index) => errorIn(answers[2 * index]) !== undefined));
  return keys.map((key, index) => {
    const [bytes, ttlMs] = [answers[2 * index], answers[2 * index + 1]];
    const size = typeof bytes === 'number' ? { type: STRING, bytes } : collections.get(key);
    return size !== undefined && typeof ttlMs === 'number' && ttlMs !== GONE ? { ...size, ttlMs } : undefined;
  });
}

/** What PTTL says of a key that is not there. */
const GONE = -2;

const STRING = 'string';

/** Of keys that are no strings. Those of which it hears nothing are left out. */
async function sizesOf(keys: readonly string[]): Promise<ReadonlyMap<string, Omit<Facts, 'ttlMs'>>> {
  const found = new Map<string, Omit<Facts, 'ttlMs'>>();
  if (keys.length === 0) return found;
  const answers = await run(
    keys.flatMap((key) => [
      ['TYPE', key],
      ['MEMORY', 'USAGE', key],
    ]),
  );
  for (const [index, key] of keys.entries()) {
    const [type, bytes] = [answers[2 * index], answers[2 * index + 1]];
    if (typeof type === 'string' && typeof bytes === 'number') found.set(key, { type, bytes });
  }
  return found;
}

/** A text field with more than this is slow. */
export const EDITED_BYTES_MAX = 256 * 1024;

export const isString = ({ type }: Facts): boolean => type === STRING;

export interface Value extends Facts {
  /** The bytes of a string, or the first of them. */
  readonly start: string;
}

/** Undefined if there is no such key. */
export async function readValue(key: string): Promise<Value | undefined> {
  const [facts] = await factsOf([key]);
  if (facts !== undefined && facts.type !== STRING) return { ...facts, start: '' };
  const answers = await run([
    ['GETRANGE', key, '0', `${EDITED_BYTES_MAX - 1}`],
    ['STRLEN', key],
    ['PTTL', key],
  ]);
  const error = answers.map(errorIn).find((one) => one !== undefined);
  if (error !== undefined) throw new Error(error);
  const [start, bytes, ttlMs] = answers as readonly [string, number, number]; // Their replies, if there is no error.
  return ttlMs === GONE ? undefined : { type: STRING, start, bytes, ttlMs };
}

export interface Change {
  readonly key: string;
  readonly value: string;
  /** In seconds; `never`, or `keep` as it is. */
  readonly expiry: number | 'never' | 'keep';
  /** Whether the key must be new, or must still be there. */
  readonly isNew: boolean;
}

/** Returns false if the key is there already, or is gone. */
export async function writeValue({ key, value, expiry, isNew }: Change): Promise<boolean> {
  const expires = expiry === 'keep' ? ['KEEPTTL'] : expiry === 'never' ? [] : ['EX', `${expiry}`];
  const answer: Answer | undefined = await runOne('SET', key, value, isNew ? 'NX' : 'XX', ...expires);
  return answer !== null;
}

export const deleteKey = async (key: string): Promise<void> => {
  await runOne('DEL', key);
};
