/**
 * The commands by which a client reads some keys and appends its transaction's id to others, all at once. A value is a
 * string of ids of equal width, so that the reply to APPEND tells how many came before.
 */
import type { Answer } from '../../judge/history.ts';
import type { Transaction } from '../../judge/serializability.ts';
import { type Command, multi } from './clients.ts';

const WIDTH = 5;

export const tokenOf = (id: number): string => `${id},`.padStart(WIDTH, '0');

/** A reply that is no value gives an id that nobody has. */
export function listOf(value: Answer): readonly number[] {
  if (value === null) return [];
  return typeof value === 'string' ? value.slice(0, -1).split(',').map(Number) : [NaN];
}

export interface Intent {
  readonly id: number;
  readonly keys: readonly string[];
  /** Some of the keys. */
  readonly appends: readonly string[];
}

export interface Encoding {
  readonly commands: readonly Command[];
  readonly appends: readonly string[];
  /** The keys that the commands name, if they use others too. */
  readonly declared?: readonly string[];
  /** What the reply to the last command says of the keys. */
  readsIn(answer: Answer): Transaction['reads'];
}

export type Form = (intent: Intent) => Encoding;

export const valuesIn = (keys: readonly string[], values: Answer): Transaction['reads'] =>
  keys.map((key, at) => [key, listOf(values[at])]);

const foundIn = (answer: Answer): readonly number[] | number =>
  typeof answer === 'number' ? answer / WIDTH - 1 : listOf(answer);

export const get: Form = ({ keys: [key] }) => ({
  commands: [['GET', key]],
  appends: [],
  readsIn: (value) => [[key, listOf(value)]],
});

export const append: Form = ({ id, keys: [key] }) => ({
  commands: [['APPEND', key, tokenOf(id)]],
  appends: [key],
  readsIn: (length) => [[key, foundIn(length)]],
});

export const mget: Form = ({ keys }) => ({
  commands: [['MGET', ...keys]],
  appends: [],
  readsIn: (values) => valuesIn(keys, values),
});

/** For keys that are written once. Each is named twice as often as the one before, so the count has a bit for each. */
export const exists: Form = ({ keys }) => ({
  commands: [['EXISTS', ...keys.flatMap((key, at) => Array<string>(1 << at).fill(key))]],
  appends: [],
  readsIn: (count) => keys.map((key, at) => [key, (Number(count) >> at) & 1]),
});

/** For keys that are written once. */
export const mset: Form = ({ id, keys }) => ({
  commands: [[id % 3 === 0 ? 'MSETNX' : 'MSET', ...keys.flatMap((key) => [key, tokenOf(id)])]],
  appends: keys,
  readsIn: (answer) => (answer === 0 ? [[keys[0], 1]] : []),
});

export const inParts: Form = ({ id, keys, appends }) => ({
  commands: multi(
    ...keys.map((key) => (appends.includes(key) ? ['APPEND', key, tokenOf(id)] : ['GET', key])),
  ),
  appends,
  readsIn: (answers) => keys.map((key, at) => [key, foundIn(answers[at])]),
});

/** Each value gets its id under another name, which only transactions ever see. */
export const renaming: Form = ({ id, keys, appends }) => ({
  commands: multi(
    ['MGET', ...keys, 'aside'],
    ...appends.flatMap((key) => [
      ['RENAME', key, 'aside'],
      ['APPEND', 'aside', tokenOf(id)],
      ['RENAME', 'aside', key],
    ]),
  ),
  appends,
  readsIn: (answers) => valuesIn([...keys, 'aside'], answers[0]),
});

const SCRIPT = [
  'local found = {} for at = 1, #ARGV, 2 do',
  "found[#found + 1] = redis.call('GET', ARGV[at])",
  "if ARGV[at + 1] ~= '-' then redis.call('APPEND', ARGV[at], ARGV[at + 1]) end",
  'end return found',
].join(' ');

const scriptDeclaring = (
  declared: readonly string[],
  { id, keys, appends }: Intent,
  text = SCRIPT,
): Encoding => ({
  declared,
  commands: [
    [
      appends.length === 0 ? 'EVAL_RO' : 'EVAL',
      text,
      declared.length,
      ...declared,
      ...keys.flatMap((key) => [key, appends.includes(key) ? tokenOf(id) : '-']),
    ],
  ],
  appends,
  readsIn: (values) => valuesIn(keys, values),
});

export const script: Form = (intent) => scriptDeclaring(intent.keys, intent);

export const undeclaredScript: Form = (intent) =>
  scriptDeclaring(intent.keys.slice(0, intent.id % intent.keys.length), intent);

const TIMED_SCRIPT = `redis.call('EXISTS', table.concat(redis.call('TIME'))) ${SCRIPT}`;

/** Also needs a key that differs from run to run, so that its attempts inherit each other's locks. */
export const timedScript: Form = (intent) =>
  scriptDeclaring(intent.keys.slice(0, 1 + (intent.id % 2)), intent, TIMED_SCRIPT);
