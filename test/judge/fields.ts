/**
 * Fields of hashes that expire. The judge takes each for a key of its own, `{f}0#a`, so one that was seen gone never shows again,
 * and none goes before its time.
 *
 *     HSETEX {f}0 PX 50 FIELDS 1 a v7 → 1        is judged as        SET {f}0#a v7 PX 50 → OK
 */
import { below, type Prng } from '../../src/common/util/prng.ts';
import type { Answer, Operation } from './history.ts';

type Command = readonly string[];

const FIELDS = ['a', 'b', 'c'];

/** `hash` has a tag, so these keys are in its slot. */
export const fieldKeysOf = (hash: string): readonly string[] => FIELDS.map((field) => `${hash}#${field}`);

/** How such a key is read; undefined if it is another. */
export const lookAtField = (name: string): Command | undefined =>
  name.includes('#') ? ['HGET', ...name.split('#')] : undefined;

export interface FieldWishes {
  readonly random: Prng;
  readonly value: () => string;
  /** In milliseconds. */
  readonly life: () => string;
}

/** Nobody reads the copy: it is there for the sweep to find. */
export function onFields(hash: string, { random, value, life }: FieldWishes): Command {
  const field = FIELDS[below(random, FIELDS.length)] ?? '';
  const named = ['FIELDS', '1', field];
  const dice = below(random, 100);
  if (dice < 62) return ['HGET', hash, field];
  if (dice < 80) return ['HSETEX', hash, 'PX', life(), ...named, value()];
  if (dice < 85) return ['HPEXPIRE', hash, life(), ...named];
  if (dice < 89) return ['HSETEX', hash, ...(dice < 87 ? ['KEEPTTL'] : []), ...named, value()];
  if (dice < 92) return ['HPERSIST', hash, ...named];
  return dice < 96 ? ['HGETDEL', hash, ...named] : ['COPY', hash, `${hash}-copy`, 'REPLACE'];
}

/** The operation as it is judged. Those on other things stay as they are. */
export function asOnKeys(operation: Operation): readonly Operation[] {
  const [name, hash, ...rest] = operation.command;
  const at = rest.indexOf('FIELDS');
  const options = rest.slice(0, at);
  const [field, ...value] = at < 0 ? rest : rest.slice(at + 2);
  const key = `${hash}#${field}`;
  const as = (command: Command, replyOf: (reply: Answer) => Answer): readonly Operation[] => {
    const { reply } = operation;
    const only = Array.isArray(reply) ? (reply[0] as Answer) : reply;
    return [{ ...operation, command, reply: only === undefined ? undefined : replyOf(only) }];
  };
  switch (name) {
    case 'HGET':
      return as(['GET', key], same);
    case 'HGETDEL':
      return as(['GETDEL', key], same);
    case 'HSETEX':
      return as(['SET', key, ...value, ...options], (reply) => (reply === 1 ? 'OK' : reply));
    case 'HPEXPIRE':
      return as(['PEXPIRE', key, ...options], oneOrZero);
    case 'HPERSIST':
      return as(['PERSIST', key], oneOrZero);
    default:
      return name === 'COPY' ? [] : [operation];
  }
}

const same = (reply: Answer): Answer => reply;

const oneOrZero = (reply: Answer): Answer => (typeof reply === 'number' ? Math.max(0, reply) : reply);
