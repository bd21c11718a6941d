/**
 * All errors that Piazza adds to those of Redis.
 *
 * After a definite fault, nothing was done and nothing will be, so any command may be sent again. After one that is not
 * definite, only commands that are safe to run twice may be sent again, and a test history must treat the operation as
 * still open.
 *
 * The table of errors in docs/guarantees.md is generated from this one.
 */
import { Failure } from './reply.ts';

interface FaultSpec {
  readonly definite: boolean;
  readonly advice: 'give up' | 'try again soon' | 'repeat only what is safe to do twice';
  /** The sentence for clients when no more precise cause is known. */
  readonly text: string;
}

const NOTHING_DONE = '; nothing was done';

const refused = (cause: string): string => `${cause}${NOTHING_DONE}`;
const unknown = (cause: string): string => `the outcome of this write is not known: ${cause}`;

export const faults = {
  CLUSTERDOWN: {
    definite: true,
    advice: 'try again soon',
    text: refused('no slave can answer for this partition right now'),
  },
  NOREPLICAS: {
    definite: true,
    advice: 'try again soon',
    text: refused('this partition has fewer replicas than --min-replicas requires'),
  },
  UNCERTAIN: {
    definite: false,
    advice: 'repeat only what is safe to do twice',
    text: unknown('it may or may not have taken effect'),
  },
  TRYAGAIN: {
    definite: true,
    advice: 'try again soon',
    text: refused('a failover or leadership transfer of the partition is in progress'),
  },
  NOSPACE: {
    definite: true,
    advice: 'give up',
    text: refused('a slave that must store this is low on disk space'),
  },
  DAMAGED: {
    definite: true,
    advice: 'give up',
    text: refused('the data on disk is damaged, and no sound replica can take over'),
  },
  ABORTED: {
    definite: true,
    advice: 'give up',
    text: refused('a slave that must store this refused it'),
  },
  NOTONCE: {
    definite: true,
    advice: 'give up',
    text: refused('this write cannot be made idempotent'),
  },
  LIMIT: {
    definite: true,
    advice: 'give up',
    text: refused(
      'too large: the limits are 64 KiB for a key, 128 MiB for a value, 2097152 arguments and 256 MiB for a command',
    ),
  },
} as const satisfies Record<string, FaultSpec>;

export type FaultCode = keyof typeof faults;

/** Whether this text is that of a definite error, or quotes one. */
export const saysNothingWasDone = (error: string): boolean => error.includes(NOTHING_DONE);

/** The text of a definite error: its code, the cause, and that nothing was done. */
export const fault = (code: Exclude<FaultCode, 'UNCERTAIN'>, cause?: string): Failure =>
  new Failure(`${code} ${cause === undefined ? faults[code].text : refused(cause)}`);

/**
 * Why the outcome of a write can be unknown. The name is the second word of the error, and stands for the same thing in
 * logs, in /metrics and in the client library. docs/troubleshooting.md says what to do about each. The sentence is for people
 * and may change.
 */
export const uncertainCauses = {
  'copy-slow': 'a replica did not acknowledge it in time',
  'copy-silent': 'a replica stopped responding before it had acknowledged it',
  'disk-slow': "the owner's disk did not confirm it in time",
  'changed-hands': 'the partition was reconfigured before every replica had acknowledged it',
  'slave-stopped': 'the slave stopped serving before every replica had acknowledged it',
  'slave-silent': 'the slave did not answer in time',
  'connection-lost': 'the connection to the slave broke before it answered',
  'gateway-stopped': 'the gateway stopped before the slave answered',
  overtaken: 'a later write to the same partition may have overtaken it',
  'answer-lost': 'it was sent twice, and the first answer is not known any more',
  partial: 'only some of its keys may have been changed',
  'invalid-reply': 'a slave sent an invalid reply',
  unconfirmed: 'not every server has confirmed this change of the cluster',
} as const satisfies Record<string, string>;

export type UncertainCause = keyof typeof uncertainCauses;

/** `other`: a cause that only servers of another version know. */
export type UncertainReason = UncertainCause | 'other';

/** A client was told that the outcome of a write is not known. */
export interface Uncertainty {
  readonly cause: UncertainReason;
  /** Undefined if the command concerned several partitions. */
  readonly partition?: number | undefined;
  readonly epoch?: number | undefined;
}

/**
 * The text for `answer-lost`, the only cause after which senders of numbered writes stop retrying. Earlier client
 * libraries recognize it only by its exact text, and would retry until their timeout. So senders of numbered writes get
 * it without the word for the cause; the gateway adds the word for all other clients (`withCause`).
 */
const LOST =
  'UNCERTAIN the outcome of this write is not known: it was sent twice, and the first answer is not known any more';

export const uncertain = (cause: UncertainCause, why: string = uncertainCauses[cause]): Failure =>
  new Failure(cause === 'answer-lost' ? LOST : `UNCERTAIN ${cause} ${unknown(why)}`);

export const isUncertain = ({ text }: Failure): boolean => text.startsWith('UNCERTAIN ');

const isCause = (word: string): word is UncertainCause => Object.hasOwn(uncertainCauses, word);

/** The cause that an UNCERTAIN error names. Undefined for any other error. */
export function causeOf(error: string): UncertainReason | undefined {
  const [code, word = ''] = error.split(' ', 2);
  if (code !== 'UNCERTAIN') return undefined;
  if (isCause(word)) return word;
  return error === LOST ? 'answer-lost' : 'other';
}

/** Adds the word for the cause to an UNCERTAIN error, if the word is missing and known. */
export function withCause(error: string): string {
  const cause = causeOf(error);
  const isComplete = cause === undefined || cause === 'other' || error.startsWith(`UNCERTAIN ${cause} `);
  return isComplete ? error : `UNCERTAIN ${cause}${error.slice('UNCERTAIN'.length)}`;
}

/**
 * Redis' error for `CONFIG SET min-replicas-to-write`. Unlike any other `NOREPLICAS`, the gateway does not retry it.
 */
export const noGoodReplicas = new Failure('NOREPLICAS Not enough good replicas to write.');

const REFUSAL = /^(?:CLUSTERDOWN|TRYAGAIN|MOVED|NOREPLICAS(?! Not enough good))(?=[ \r]|$)/;

export type Refusal = 'CLUSTERDOWN' | 'TRYAGAIN' | 'MOVED' | 'NOREPLICAS';

/**
 * The code of an error after which the gateway sends the command again; undefined for all others. Nothing was done
 * (protocol W2). Slaves use this, too: after such an error they refuse the gateway's later commands for that partition.
 */
export const refusalIn = (error: string): Refusal | undefined =>
  REFUSAL.exec(error)?.[0] as Refusal | undefined; // The pattern matches only these words.

/**
 * The cause of a CLUSTERDOWN error after which no retry helps. Servers of all versions recognize its first words, so do
 * not change them.
 */
export const lostPartitionCause = (partition: number): string =>
  `partition ${partition} is lost: no live slave has all of its data`;

export const isLostPartition = (error: string): boolean => /^CLUSTERDOWN partition \d+ is lost\b/.test(error);

/** Clients tell a slave from a gateway by this error, so its text must not change. */
export const askTheGateway = new Failure(
  'ERR slaves do not support this command: send it to the gateway, on the coordination server',
);
