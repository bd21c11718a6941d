/**
 * The commands by which a client reads some keys and appends its transaction's id to others, all at once. A value is a
 * string of ids of equal width, so that the reply to APPEND tells how many came before.
 */
import type { Answer } from '../../judge/history.ts';
import type { Transaction } from '../../judge/serializability.ts';
import { type Command, multi, outcomeOf } from './clients.ts';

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
  /** It can be refused in a sound cluster, so it may be missing in the prefix of a pipeline. */
  readonly mayBeRefused?: boolean;
  /** What the reply to the last command, or all replies, say of the keys. */
  readsIn(answer: Answer, all: readonly Answer[]): Transaction['reads'];
}

export type Form = (intent: Intent) => Encoding;

export const valuesIn = (keys: readonly string[], values: Answer): Transaction['reads'] =>
  keys.map((key, at) => [key, listOf(values[at])]);

export const foundIn = (answer: Answer): readonly number[] | number =>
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

/** If EXEC runs, the values that were read behind WATCH still hold at that moment. */
export const watching: Form = ({ id, keys, appends }) => ({
  commands: [
    ['WATCH', ...keys],
    ['MGET', ...keys],
    ...multi(...appends.map((key) => ['APPEND', key, tokenOf(id)])),
  ],
  appends,
  mayBeRefused: true,
  readsIn: (_, [watch, values]) =>
    watch === 'OK' && outcomeOf(values) === 'done' ? valuesIn(keys, values) : [],
});

const beyondLimit = (key: string): Command => ['BF.RESERVE', `{${key}}huge`, '0.000000001', 1 << 30];

/** A limit undoes no other command of the pipeline. */
export const tooLarge: Form = ({ keys: [key] }) => ({
  commands: [beyondLimit(key)],
  appends: [],
  readsIn: () => [[key, NaN]],
});

/** A limit at one owner undoes the transaction at all. */
export const tooLargeInParts: Form = ({ id, keys }) => ({
  commands: multi(...keys.map((key) => ['APPEND', key, tokenOf(id)]), beyondLimit(keys[0])),
  appends: keys,
  mayBeRefused: true,
  readsIn: () => [[keys[0], NaN]],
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

/** No gateway knows its text, so it is sent to the owner of its first key, and is found there to need others. */
export const strayingScript: Form = (intent) =>
  scriptDeclaring(intent.keys.slice(0, 1), intent, `${SCRIPT} -- ${intent.id}`);

const FAILING_SCRIPT = SCRIPT.replace('return found', "error({err = 'ERR on purpose'})");

/** The simulated cluster undoes a script that fails. */
export const failingScript: Form = (intent) => ({
  ...scriptDeclaring(intent.keys.slice(0, 1 + (intent.id % 2)), intent, FAILING_SCRIPT),
  mayBeRefused: true,
});

const CHOOSING_SCRIPT = [
  "local first = redis.call('APPEND', KEYS[1], ARGV[1])",
  'local other = ARGV[2 + first % (#ARGV - 1)]',
  "return {first, other, redis.call('GET', other)}",
].join(' ');

/** The value of its first key decides which other key it reads. */
export const choosingScript: Form = ({ id, keys: [key, ...others] }) => ({
  commands: [['EVAL', CHOOSING_SCRIPT, 1, key, tokenOf(id), ...others]],
  appends: [key],
  readsIn: (answer) => [
    [key, foundIn(answer[0])],
    [answer[1], listOf(answer[2])],
  ],
});

const TIMED_SCRIPT = `redis.call('EXISTS', table.concat(redis.call('TIME'))) ${SCRIPT}`;

/** Also needs a key that differs from run to run, which no rehearsal can foresee. */
export const timedScript: Form = (intent) =>
  scriptDeclaring(intent.keys.slice(0, 1 + (intent.id % 2)), intent, TIMED_SCRIPT);
