/**
 * The steps of cross-partition transactions, as gateways send them (protocol, Y1). One message has a step for each of
 * a slave's partitions.
 *
 *     PIAZZA STEPS piece …     ─►     a list with an encoded `Outcome`, or an error, for each step
 *                                     or, from the fast path, all `OUTCOMES` in one string
 */
import { fault } from '../../../common/fault.ts';
import type { Key, Partition } from '../../../common/ids.ts';
import {
  bytes,
  f64,
  flag,
  latin1,
  type Layout,
  listOf,
  maybe,
  oneOf,
  partitionIndex,
  qualifiedKey,
  struct,
} from '../../../common/wire/layout.ts';
import type { Entry } from '../entry.ts';
import { COPIED_WRITES, type CopiedWrites, DECISION, type DecisionRecord, ENTRY_FIELDS } from './records.ts';

/** The most that one transaction copies to its host, and the most that it copies back. */
export const COPIES_BYTES_MAX = 16 << 20;

/** An owner's refusal of a gateway's command that has reached into another partition (Y15). */
export const spansPartitions = fault('TRYAGAIN', 'the command needs keys of other partitions');

/** What all steps of an attempt have in common. */
export interface Attempt {
  readonly name: string;
  /** A name that stays the same in all attempts of the transaction. */
  readonly transaction: string;
  /** The lowest number goes first (Y14). Undefined until the transaction has been refused. */
  readonly priority: number | undefined;
  /** The attempt before, if this one takes over its locks (Y16). It has no decision, and never will. */
  readonly predecessor: string | undefined;
  /** Whether the host locks its own keys if the commands need further ones (Y16). */
  readonly locksHost: boolean;
  readonly host: Partition;
  readonly ttlMs: number;
  /** A larger value is withheld instead of copied. */
  readonly copyBytesMax: number;
  /** How many bytes of replies the gateway can take for all steps of a message. */
  readonly replyBytesMax: number;
  readonly isResp3: boolean;
  /** Whether the client has sent EXEC, which words some errors differently. */
  readonly isExec: boolean;
  /** Whether the commands are the parts of one command, which has no effect if a part fails. */
  readonly isOneCommand: boolean;
}

/** A key of another partition, as the host gets it. A value is one record, with its times by the wall clock. */
export type Copy =
  | ({ readonly kind: 'value'; readonly key: Key } & Entry)
  | { readonly kind: 'absent'; readonly key: Key }
  /** The value is too large, so the host may only overwrite it. */
  | { readonly kind: 'withheld'; readonly key: Key };

export interface Step {
  readonly partition: Partition;
}

/** One partition's share of an attempt. */
export interface Share extends Step {
  /** The packed commands that run here, in pieces. */
  readonly commands: readonly Buffer[];
  readonly watches: readonly number[];
  /** The keys that this partition copies for the host. */
  readonly wanted: readonly Key[];
  /** For the host, the copies of all other partitions. */
  readonly copies: readonly Copy[];
}

export interface Check extends Step {
  /** The log position at which the keys were read. */
  readonly seq: number;
  readonly keys: readonly Key[];
}

export interface GetStep extends Step {
  readonly key: Key;
}

export interface NamedStep extends Step {
  readonly name: string;
}

export interface FinishStep extends NamedStep {
  readonly isCommitted: boolean;
  readonly writes: CopiedWrites | undefined;
}

export type RunMessage =
  | { readonly kind: 'read'; readonly attempt: Attempt; readonly steps: readonly Share[] }
  | { readonly kind: 'lock'; readonly attempt: Attempt; readonly steps: readonly Share[] }
  | {
      readonly kind: 'decide';
      readonly attempt: Attempt;
      readonly others: readonly Partition[];
      /** The error for a command that needs space, if a partition with copies has none. */
      readonly refusalToGrow: string | undefined;
      readonly steps: readonly Share[];
    };

export type StepsMessage =
  | RunMessage
  | { readonly kind: 'get'; readonly steps: readonly GetStep[] }
  | { readonly kind: 'check'; readonly steps: readonly Check[] }
  | { readonly kind: 'finish'; readonly steps: readonly FinishStep[] }
  | { readonly kind: 'close'; readonly steps: readonly NamedStep[] }
  /** `isHeard`: the attempt's own gateway knows the decision. */
  | { readonly kind: 'forget'; readonly isHeard: boolean; readonly steps: readonly NamedStep[] }
  | { readonly kind: 'unclaim'; readonly transaction: string; readonly steps: readonly Step[] };

export type Outcome =
  | { readonly kind: 'ok' }
  /** A read or a lock has succeeded. `replies` are encoded for the client. */
  | {
      readonly kind: 'ran';
      readonly seq: number;
      readonly replies: readonly Buffer[];
      readonly copies: readonly Copy[];
      readonly refusalToGrow: string | undefined;
    }
  | { readonly kind: 'value'; readonly seq: number; readonly value: Buffer | undefined }
  /** The keys are being read from the disk. */
  | { readonly kind: 'cold' }
  | { readonly kind: 'decided'; readonly decision: DecisionRecord }
  /** The attempt has no decision, and never will. */
  | { readonly kind: 'barred' }
  /** The attempt holds no lock that must be finished, but may have committed. */
  | { readonly kind: 'forgotten' }
  /** `isAtBarrier`: a backup is taking its snapshots (Y9). */
  | { readonly kind: 'busy'; readonly priority: number; readonly isAtBarrier: boolean }
  /** A key that is watched or checked has changed. */
  | { readonly kind: 'changed' }
  /** The commands need these keys of other partitions, in the order of their first use. */
  | { readonly kind: 'needs'; readonly keys: readonly Key[] };

const keys = listOf(qualifiedKey);
const partition = partitionIndex;

const attempt = struct<Attempt>({
  name: latin1,
  transaction: latin1,
  priority: maybe(f64),
  predecessor: maybe(latin1),
  locksHost: flag,
  host: partition,
  ttlMs: f64,
  copyBytesMax: f64,
  replyBytesMax: f64,
  isResp3: flag,
  isExec: flag,
  isOneCommand: flag,
});

const copies = listOf(
  oneOf<Copy>({
    value: { key: qualifiedKey, ...ENTRY_FIELDS },
    absent: { key: qualifiedKey },
    withheld: { key: qualifiedKey },
  }),
);

const shares = listOf(
  struct<Share>({ partition, commands: listOf(bytes), watches: listOf(f64), wanted: keys, copies }),
);
const named = listOf(struct<NamedStep>({ partition, name: latin1 }));

// A wide MGET has a step and an outcome of these kinds for each key. Written out, they are faster than with `struct`.
const getStep: Layout<GetStep> = {
  sizeOf: (step) => partition.sizeOf(step.partition) + qualifiedKey.sizeOf(step.key),
  write(writer, step) {
    partition.write(writer, step.partition);
    qualifiedKey.write(writer, step.key);
  },
  read: (reader) => ({ partition: partition.read(reader), key: qualifiedKey.read(reader) }),
};

const check: Layout<Check> = {
  sizeOf: (step) => partition.sizeOf(step.partition) + f64.sizeOf(step.seq) + keys.sizeOf(step.keys),
  write(writer, step) {
    partition.write(writer, step.partition);
    f64.write(writer, step.seq);
    keys.write(writer, step.keys);
  },
  read: (reader) => ({ partition: partition.read(reader), seq: f64.read(reader), keys: keys.read(reader) }),
};

const maybeBytes = maybe(bytes);

const valueOutcome: Layout<Outcome & { readonly kind: 'value' }> = {
  sizeOf: ({ seq, value }) => f64.sizeOf(seq) + maybeBytes.sizeOf(value),
  write(writer, { seq, value }) {
    f64.write(writer, seq);
    maybeBytes.write(writer, value);
  },
  read: (reader) => ({ kind: 'value', seq: f64.read(reader), value: maybeBytes.read(reader) }),
};

export const STEPS = oneOf<StepsMessage>({
  read: { attempt, steps: shares },
  lock: { attempt, steps: shares },
  decide: { attempt, others: listOf(partition), refusalToGrow: maybe(latin1), steps: shares },
  check: { steps: listOf(check) },
  finish: {
    steps: listOf(
      struct<FinishStep>({ partition, name: latin1, isCommitted: flag, writes: maybe(COPIED_WRITES) }),
    ),
  },
  close: { steps: named },
  forget: { isHeard: flag, steps: named },
  unclaim: { transaction: latin1, steps: listOf(struct<Step>({ partition })) },
  get: { steps: listOf(getStep) },
});

export const OUTCOME = oneOf<Outcome>({
  ok: {},
  ran: { seq: f64, replies: listOf(bytes), copies, refusalToGrow: maybe(latin1) },
  decided: { decision: DECISION },
  barred: {},
  forgotten: {},
  busy: { priority: f64, isAtBarrier: flag },
  changed: {},
  needs: { keys },
  value: valueOutcome,
  cold: {},
});

export const OUTCOMES = listOf(OUTCOME);

/** An attempt whose gateway seems to have given it up (Y7). */
export interface Orphan {
  readonly name: string;
  readonly host: Partition;
  /** The reporting slave's partitions with a lock of the attempt. Empty if its decision is reported. */
  readonly locked: readonly Partition[];
}

export const ORPHANS = listOf(struct<Orphan>({ name: latin1, host: partition, locked: listOf(partition) }));
