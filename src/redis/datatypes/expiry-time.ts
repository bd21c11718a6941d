/**
 * Converts a command's time argument, such as "in ten seconds", to a timestamp on the partition's clock, and such a
 * timestamp back to the time that clients see.
 *
 * Clients give absolute times by the wall clock, but entries expire by their partition's clock, which may be ahead.
 * Without correcting for the difference, a write with an expiry time in the future could delete its key.
 *
 * Redis counts milliseconds in 64 bits and refuses times that do not fit. Our timestamps are doubles, which are exact
 * up to the year 287,396. Later times are clamped to that limit.
 */
import type { Failure } from '../../common/reply.ts';
import { invalidExpire, notAnInteger } from '../resp/errors.ts';
import { type Integer, INTEGER_MAX, INTEGER_MIN, integerOf } from '../resp/parse/integer.ts';
import { NEVER, type Time } from '../keyspace/time.ts';

export interface TimeForm {
  readonly unitMs: 1 | 1000;
  /** Whether the time is counted from now, rather than from 1970. */
  readonly relative: boolean;
}

export const FORMS = {
  ex: { unitMs: 1000, relative: true },
  px: { unitMs: 1, relative: true },
  exat: { unitMs: 1000, relative: false },
  pxat: { unitMs: 1, relative: false },
} as const satisfies Record<string, TimeForm>;

export type FormName = keyof typeof FORMS;

export interface TimeContext {
  readonly form: TimeForm;
  readonly time: Time;
  /** The command's name, for the error message. */
  readonly command: string;
}

/** Parses the expiry time of SET, SETEX and GETEX, which need a number above zero. */
export function positiveInstantOf(bytes: Buffer, context: TimeContext): number | Failure {
  const count = integerOf(bytes);
  if (count === undefined) return notAnInteger;
  return count <= 0 ? invalidExpire(context.command) : instantOf(count, context);
}

/**
 * Parses the expiry time of EXPIRE and its relatives, which take any number as long as the instant fits into 64 bits.
 */
export function anyInstantOf(bytes: Buffer, context: TimeContext): number | Failure {
  const count = integerOf(bytes);
  return count === undefined ? notAnInteger : instantOf(count, context);
}

function instantOf(count: Integer, { form, time, command }: TimeContext): number | Failure {
  const base = form.relative ? Math.floor(time.now) : 0;
  const plain = Number(count) * form.unitMs + base;
  const stamp = form.relative ? plain : plain + time.aheadMs;
  if (typeof count === 'number' && Number.isSafeInteger(stamp)) return stamp;
  const ms = BigInt(count) * BigInt(form.unitMs);
  const fits = ms >= INTEGER_MIN && ms <= INTEGER_MAX - BigInt(base);
  return fits ? clamped(ms) : invalidExpire(command);
}

const clamped = (ms: bigint): number => (ms < 0n ? -Number.MAX_SAFE_INTEGER : Number.MAX_SAFE_INTEGER);

/** When an entry expires, by the wall clock. */
export const toldInstant = (expiresAt: number, { aheadMs }: Pick<Time, 'aheadMs'>): number =>
  expiresAt === NEVER ? NEVER : Math.floor(expiresAt) - aheadMs;
