/** Decides what follows an attempt that has had no effect: an error for the client, or another attempt (protocol, Y3). */
import { type Key, keyBytes } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { quoted } from '../../common/text/quoted.ts';
import { sooner } from '../../common/time.ts';
import { flat } from '../../common/util/add-to.ts';
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';
import { COPIES_BYTES_MAX } from '../../redis/keyspace/locks/steps.ts';
import { PAUSE } from '../state.ts';
import { causeOf, fault, isLostPartition, isUncertain, refusalIn } from '../../common/fault.ts';
import type { Plan } from './plan.ts';
import { deadlineFrom, isOutcome, isPastDeadline, type Procedure, type StepResult } from './procedure.ts';
import { mayBlock, trace, type Txn } from './txn.ts';

/** A script that fails on a missing value finds only one undeclared key in each attempt. */
export const DISCOVERIES_MAX = 128;

/** The host changes with each value that is too large, and the limit for one copy rises by this factor. */
const COPY_GROWTH = 4;
const HOSTS_MAX = 6;

/** A transaction that was under way on this many broken links may be what crashes the slaves (B4). */
const LOSSES_MAX = 2;

/** Locks last a few milliseconds. */
const BUSY_PAUSE = { firstMs: 2, maxMs: 20 };

/** A transaction waits this long for backups. One backup raises its barriers for about a minute at most (Y9). */
const BARRIERS_MS_MAX = 120_000;

const NAME_BYTES_MAX = 100;

const CURE = 'give the keys the same {tag}, or create the cluster with --together';
const contended = fault(
  'TRYAGAIN',
  'other transactions over several partitions have held its keys for too long',
);
export const unanswered = fault('CLUSTERDOWN', 'a slave did not answer a step of the transaction');

const namesOf = (keys: readonly Key[]): string =>
  [...new Set(keys)].map((key) => quoted(keyBytes(key).subarray(0, NAME_BYTES_MAX))).join(', ');

const isPassing = (failure: Failure): boolean =>
  isUncertain(failure) || (refusalIn(failure.text) !== undefined && !isLostPartition(failure.text));

/** Returns the client's error, or waits until the next attempt is due. `results` are those of the steps that failed. */
export function* afterSetback(
  txn: Txn,
  plan: Plan,
  results: readonly StepResult[],
): Procedure<Failure | undefined> {
  const failures = results.filter((result) => result instanceof Failure);
  const final = failures.find((failure) => !isPassing(failure));
  if (final !== undefined) return final;
  if (failures.some(({ text }) => causeOf(text) === 'connection-lost') && (txn.losses += 1) >= LOSSES_MAX)
    return unanswered;
  const needed = flat(results.map((result) => (isOutcome(result, 'needs') ? result.keys : [])));
  if (needed.length > 0) return provideFor(txn, plan, needed);
  return yield* pauseOrGiveUp(txn, results, failures[0]);
}

function* pauseOrGiveUp(
  txn: Txn,
  results: readonly StepResult[],
  failure: Failure | undefined,
): Procedure<Failure | undefined> {
  const isAtBarrier = results.some((result) => isOutcome(result, 'busy') && result.isAtBarrier);
  if (isAtBarrier) outlastBarrier(txn);
  else noteConflicts(txn, results);
  if (txn.isAbandoned || isPastDeadline(txn.context, sooner(txn.deadline, txn.lastTryAt)))
    return lastErrorOf(failure);
  const ms = doublingPauseMs(failure === undefined && !isAtBarrier ? BUSY_PAUSE : PAUSE, txn.pauses);
  txn.pauses += 1;
  trace(txn, isAtBarrier ? 'waited for a backup' : failure === undefined ? 'met a conflict' : 'was refused');
  yield { kind: 'pause', ms: ms * (0.5 + txn.context.random() / 2) };
  return undefined;
}

/** The attempt has no decision, so even a step with an unknown outcome has done nothing. */
function lastErrorOf(failure: Failure | undefined): Failure {
  if (failure === undefined) return contended;
  if (isUncertain(failure)) return unanswered;
  return refusalIn(failure.text) === 'MOVED' ? fault('TRYAGAIN') : failure;
}

/** A blocking command gives up instead, so that its own timeout can end it. */
function outlastBarrier(txn: Txn): void {
  if (!mayBlock(txn) && txn.context.now - txn.beganAt < BARRIERS_MS_MAX)
    txn.deadline = deadlineFrom(txn.context);
}

export function noteConflicts(txn: Txn, results: readonly StepResult[]): void {
  if (results.some((result) => isOutcome(result, 'busy') || isOutcome(result, 'changed')))
    txn.context.counts.conflicts += 1;
  for (const result of results)
    if (isOutcome(result, 'busy')) txn.priority = Math.min(result.priority, txn.priority ?? Infinity);
}

/** Changes the next attempt so that the host has the keys that it lacked. */
function provideFor(txn: Txn, { copied }: Plan, needed: readonly Key[]): Failure | undefined {
  const [first] = needed;
  txn.deadline = deadlineFrom(txn.context);
  if (first !== undefined && copied.has(first)) return moveHostTo(txn, first);
  for (const key of needed) txn.found.set(key, key);
  trace(txn, 'found undeclared keys');
  if ((txn.discoveries += 1) <= DISCOVERIES_MAX) return undefined;
  return fault(
    'LIMIT',
    `the script keeps using undeclared keys of other partitions, such as ${namesOf(needed.slice(0, 1))}: declare them, or ${CURE}`,
  );
}

function moveHostTo(txn: Txn, key: Key): Failure | undefined {
  txn.host = partitionOfKey(key, txn.sharding);
  txn.copyBytesMax *= COPY_GROWTH;
  trace(txn, 'moved to the partition of a large value');
  if (txn.tooLarge.push(key) < HOSTS_MAX) return undefined;
  txn.copies = { bytes: COPIES_BYTES_MAX, largest: key };
  return fault(
    'LIMIT',
    `more than ${COPIES_BYTES_MAX >> 20} MiB would be copied between partitions, for ${namesOf(txn.tooLarge)}: ${CURE}`,
  );
}
