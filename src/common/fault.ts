/**
 * All errors that Piazza adds to those of Redis.
 *
 * An error is "definite" if the command has had no effect and never will, so that it can always be retried. After any
 * other error, only idempotent commands may be retried, and a linearizability check must treat the operation as still
 * pending.
 *
 * A code on which gateways and clients act is always a server's, also on the wire, because `usersError` keeps users
 * from choosing one (protocol, L3). Only this file reads an error's text to decide something.
 *
 * The table of errors in docs/guarantees.md is generated from `faults` below.
 */
import { Failure, type FailureKind } from './reply.ts';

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

/** The text of a definite error without its promise that nothing was done. Undefined for any other error. */
export const withoutPromise = ({ text, origin }: Failure): string | undefined =>
  origin === 'server' && text.endsWith(NOTHING_DONE) ? text.slice(0, -NOTHING_DONE.length) : undefined;

/** Builds a definite error for which Piazza has no code of its own. */
export const definiteError = (cause: string): Failure => new Failure(`ERR ${refused(cause)}`, 'definite');

/**
 * Whether a server has begun the error with these words. They must be its first words only: what follows may quote a
 * user.
 */
export const beginsWith = ({ text, origin }: Failure, words: string): boolean =>
  origin === 'server' && text.startsWith(words);

/** The codes after which a gateway or a client sends a command again, or elsewhere, or doubts its outcome. */
const RESERVED = /^(?:MOVED|ASK|TRYAGAIN|CLUSTERDOWN|NOREPLICAS|UNCERTAIN|NOTONCE)(?!\S)/;

/** Prefixes `ERR` to a text that begins with a reserved code. */
export const unreserved = (text: string): string => (RESERVED.test(text) ? `ERR ${text}` : text);

/** Builds an error whose first words a user has chosen. */
export const usersError = (text: string, kind: FailureKind = 'ordinary'): Failure =>
  new Failure(unreserved(text), kind, 'user');

/**
 * Builds a definite error. Its text is the code, the cause, and "nothing was done". `LIMIT` is for an input that is too
 * large; see `shortage` for a state that passes.
 */
export const fault = (code: Exclude<FaultCode, 'UNCERTAIN'>, cause?: string): Failure =>
  new Failure(
    `${code} ${cause === undefined ? faults[code].text : refused(cause)}`,
    code === 'LIMIT' ? 'limit' : 'definite',
  );

/** Clients tell a shortage from an input that is too large by these first words, so they must not change. */
const SHORTAGE = 'LIMIT temporary: ';

/** Builds the error for a state that passes, such as memory that other commands hold, or an index that is being built. */
export const shortage = (cause: string): Failure => new Failure(`${SHORTAGE}${refused(cause)}`, 'shortage');

/** Whether a received error is a shortage. */
export const isShortage = (error: string): boolean => error.startsWith(SHORTAGE);

/** Whether the error is a limit or a shortage. Redis would have run the command, so either undoes a transaction. */
export const isLimit = ({ kind }: Failure): boolean => kind === 'limit' || kind === 'shortage';

/**
 * The reasons why the outcome of a write can be unknown. Each key appears as the second word of the UNCERTAIN error,
 * and also in logs, in /metrics and in the client library. docs/troubleshooting.md says what to do about each. The
 * values are explanations for people, and may change.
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

/** The cause in a received error. `other` stands for a cause that this version does not know. */
export type UncertainReason = UncertainCause | 'other';

/** Describes an UNCERTAIN error that was returned to a client. */
export interface Uncertainty {
  readonly cause: UncertainReason;
  /** Undefined if the command concerned several partitions. */
  readonly partition?: number | undefined;
  readonly epoch?: number | undefined;
}

/**
 * The error text for `answer-lost`, the only cause after which clients with idempotent retries stop retrying. Earlier
 * client libraries recognize this error only by its exact text, and would otherwise retry until their timeout. So this
 * text lacks the word `answer-lost`; the gateway inserts the word for all other clients (`withCause`).
 */
const LOST =
  'UNCERTAIN the outcome of this write is not known: it was sent twice, and the first answer is not known any more';

export const uncertain = (cause: UncertainCause, why: string = uncertainCauses[cause]): Failure =>
  new Failure(cause === 'answer-lost' ? LOST : `UNCERTAIN ${cause} ${unknown(why)}`, 'uncertain');

export const isUncertain = (failure: Failure): boolean => beginsWith(failure, 'UNCERTAIN ');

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

const REFUSAL = /^(?:CLUSTERDOWN|TRYAGAIN|MOVED|ASK|NOREPLICAS(?! Not enough good))(?=[ \r]|$)/;

export type RefusalCode = 'CLUSTERDOWN' | 'TRYAGAIN' | 'MOVED' | 'NOREPLICAS';

/**
 * If the error is a refusal, returns its code. A refused command had no effect (protocol W2), and the gateway retries
 * it. Slaves use this function too: after a refusal they refuse the gateway's later commands for that partition.
 * ASK, the redirect for a key under a slot rule, counts as MOVED.
 */
export const refusalIn = (error: string): RefusalCode | undefined =>
  REFUSAL.exec(error)?.[0].replace('ASK', 'MOVED') as RefusalCode | undefined; // The pattern matches only these words.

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
