/**
 * Parses the error replies of slaves, and encodes the gateway's own errors, as RESP bytes.
 *
 * A "refusal" is MOVED, TRYAGAIN, CLUSTERDOWN or NOREPLICAS. It guarantees that the command has had no effect and never
 * will (W2), so the gateway waits and retries. A write may also be retried after UNCERTAIN, because its sequence number
 * prevents duplicates (E1). Any other error is passed to the client.
 */
import {
  causeOf,
  fault,
  type RefusalCode,
  refusalIn,
  type UncertainCause,
  type UncertainReason,
  uncertain,
  withCause,
} from '../common/fault.ts';
import type { Failure } from '../common/reply.ts';
import { spansPartitions } from '../redis/rounds/batches.ts';
import { crossSlot } from '../redis/resp/errors.ts';

const MINUS = 0x2d;
const LONGEST_WORD = 'CLUSTERDOWN'.length;
/** The number of leading bytes of an error that suffice to recognize a refusal. */
const TELLING_BYTES = 32;
const UNCERTAIN = Buffer.from('-UNCERTAIN ', 'latin1');

export const isError = (raw: Buffer): boolean => raw[0] === MINUS;

export const isUncertain = (raw: Buffer): boolean => raw.subarray(0, UNCERTAIN.length).equals(UNCERTAIN);

export function refusalOf(raw: Buffer, write: boolean): RefusalCode | undefined {
  const refusal = isError(raw) ? refusalIn(raw.toString('latin1', 1, 1 + TELLING_BYTES)) : undefined;
  return refusal === 'NOREPLICAS' && !write ? undefined : refusal;
}

const errorReply = ({ text }: Failure): Buffer => Buffer.from(`-${text}\r\n`, 'latin1');

/**
 * Encodes an error that guarantees that the command had no effect. Without a cause, the code's default text is used.
 */
export const failure = (...of: Parameters<typeof fault>): Buffer => errorReply(fault(...of));

export const CROSS_SLOT = errorReply(crossSlot);

export const SPANNING = errorReply(spansPartitions);

/** Whether the command was refused because it needs keys of other partitions (Y1). */
export const isSpanning = (raw: Buffer): boolean => raw.length === SPANNING.length && raw.equals(SPANNING);

/** The error reply to a write whose outcome is not known. */
export const unknown = (cause: UncertainCause): Buffer => errorReply(uncertain(cause));

/** The cause named in an UNCERTAIN error. Undefined for any other reply. */
export const causeIn = (raw: Buffer): UncertainReason | undefined =>
  isUncertain(raw) ? causeOf(textIn(raw)) : undefined;

const textIn = (raw: Buffer): string => raw.toString('latin1', 1).trimEnd();

const isLost = (raw: Buffer): boolean => causeIn(raw) === 'answer-lost';

/** Whether the slave may know the outcome of a write later, if it is asked again. */
export const isOpenQuestion = (raw: Buffer): boolean => isError(raw) && isUncertain(raw) && !isLost(raw);

/** Adds the cause's name to an UNCERTAIN error for a client. Slaves omit it in one case (`LOST` in `fault.ts`). */
export const namingCause = (raw: Buffer): Buffer =>
  isUncertain(raw) ? Buffer.from(`-${withCause(textIn(raw))}\r\n`, 'latin1') : raw;

const LOST = unknown('answer-lost');

/**
 * Gives the UNCERTAIN error for a lost reply (`answer-lost`) its documented text, without the cause's name. Clients
 * that number their own writes for safe retries (`PIAZZA ONCE`) may match on that text.
 */
export const forNumbering = (raw: Buffer): Buffer => (isLost(raw) ? LOST : raw);

/**
 * The refusal that a client gets when its command times out. MOVED becomes TRYAGAIN, so that the client stays at the
 * gateway.
 */
export const refusalForClient = (raw: Buffer): Buffer =>
  refusalOf(raw, true) === 'MOVED' || isSpanning(raw) ? failure('TRYAGAIN') : raw;

/** The name under which an error reply is counted: its code and, for UNCERTAIN, the cause. */
export function codeOf(raw: Buffer): string {
  const cause = causeIn(raw);
  if (cause !== undefined) return `UNCERTAIN ${cause}`;
  return /^[A-Z]+/.exec(raw.toString('latin1', 1, 1 + LONGEST_WORD))?.[0] ?? 'ERR';
}

export const TOO_MANY = 'the gateway has too many unanswered commands';
