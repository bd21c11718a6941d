/**
 * A *procedure* is the course of one transaction or recovery, written as a generator. It yields what it waits for, and
 * `coordinator.ts` resumes it. This file has the types and the waits that all procedures share.
 */
import { isUncertain } from '../../common/fault.ts';
import { TOO_LARGE } from '../../common/memory/root.ts';
import type { TransactionCounts } from '../../common/message/transaction-usage.ts';
import { Failure } from '../../common/reply.ts';
import { after, type Instant } from '../../common/time.ts';
import type { KeyMap } from '../../common/util/key-map.ts';
import type { NamedStep, Outcome, StepsMessage } from '../../redis/keyspace/locks/steps.ts';
import type { KeyQueues } from './key-queues.ts';

export type StepResult = Outcome | Failure;

export type Awaited =
  /** A result for each step of the message, in their order. */
  | { readonly kind: 'results'; readonly message: StepsMessage }
  | { readonly kind: 'pause'; readonly ms: number }
  /** The transaction's turn among those of this gateway (`key-queues.ts`). It gives up an earlier turn. */
  | { readonly kind: 'turn'; readonly keys: KeyMap<boolean> };

export type Procedure<Result> = Generator<Awaited, Result, readonly StepResult[]>;

/** What procedures see of the coordinator. */
export interface Context {
  readonly now: Instant;
  readonly isStopping: boolean;
  readonly requestTimeoutMs: number;
  readonly random: () => number;
  readonly counts: TransactionCounts;
  readonly queues: Pick<KeyQueues<unknown>, 'lengthAt'>;
  /** The decisions that may be forgotten. */
  readonly finished: NamedStep[];
  /** The names of the attempts with locks that this gateway is still working on. */
  readonly running: Set<string>;
  readonly newName: () => string;
}

/** A transaction has one request timeout for each of its rounds. */
const ROUNDS = 3;

export const deadlineFrom = ({ now, requestTimeoutMs }: Context, since = now): Instant =>
  after(since, ROUNDS * requestTimeoutMs);

export const isPastDeadline = ({ now, isStopping }: Context, deadline: Instant): boolean =>
  isStopping || now >= deadline;

export const resultsOf = (message: StepsMessage): Awaited => ({ kind: 'results', message });

export const isOutcome = <Kind extends Outcome['kind']>(
  result: StepResult | undefined,
  kind: Kind,
): result is Extract<Outcome, { readonly kind: Kind }> =>
  !(result instanceof Failure) && result?.kind === kind;

/** Whether the step may have taken effect, or still may. */
export const isUnknown = (result: StepResult | undefined): boolean =>
  result === undefined || (result instanceof Failure && isUncertain(result));

/** Whether the step's outcome needs more memory than it was given. */
export const isBeyondShare = (result: StepResult): boolean =>
  result instanceof Failure && result.text === TOO_LARGE.text;
