/**
 * Invariants of the writes that owners evaluate (`evaluations.ts`).
 *
 *     W1   a reply leaves only when the log on which the write was evaluated is committed, and its own entry too
 *     W4   a write takes absolute times by the wall clock, however far the partition's clock is ahead
 *
 * Errors are left out, since a write may be refused or given up at any time.
 */
import { invariant } from '../../src/common/invariant.ts';
import { Failure } from '../../src/common/reply.ts';
import { DedupTable } from '../../src/slave/log/dedup-table.ts';
import { EffectReader } from '../../src/slave/log/entry.ts';
import type { Effect, Input, State } from '../../src/slave/state.ts';
import { DedupInvariants } from './dedup-invariants.ts';
import { type Evaluation, observedInput } from './evaluations.ts';

/** An owner ignores a lead of the partition's clock that is below this. */
const IGNORED_LEAD_MS = 100;

export class WriteInvariants {
  /** The evaluations of the step that is running. */
  readonly #evaluations: Evaluation[] = [];
  /** By a slave's start, and then by ticket. */
  readonly #unanswered = new WeakMap<State, Map<number, Evaluation>>();
  readonly dedup = new DedupInvariants();

  /** The input that the slave must get in place of this one. */
  observed(state: State, input: Input): Input {
    // A step that has thrown, as on meeting another history (N6), may have left some.
    this.#evaluations.length = 0;
    return observedInput(state, input, this.#evaluations);
  }

  checkStep(state: State, effects: readonly Effect[]): void {
    const replies = effects.find((effect) => effect.kind === 'answer')?.replies ?? [];
    if (replies.length === 0 && this.#evaluations.length === 0) return;
    const unanswered = this.#unanswered.get(state) ?? new Map<number, Evaluation>();
    this.#unanswered.set(state, unanswered);
    const failed = new Set(replies.filter(({ reply }) => reply instanceof Failure).map((one) => one.ticket));
    for (const evaluation of this.#evaluations) {
      if (failed.has(evaluation.request.ticket)) continue;
      unanswered.set(evaluation.request.ticket, evaluation);
      checkAwaitedEntry(state, evaluation);
      checkWallTime(state, evaluation);
      this.dedup.checkAccepted(state, evaluation);
    }
    for (const { ticket } of replies) {
      const evaluation = unanswered.get(ticket);
      unanswered.delete(ticket);
      if (evaluation !== undefined && !failed.has(ticket)) checkCommitted(state, evaluation);
    }
  }
}

function checkCommitted({ host }: State, evaluation: Evaluation): void {
  const { request, writeSet, replica, logged, incarnation } = evaluation;
  const { partition, committed, table } = replica;
  // The step that has answered may have wiped the replica afterwards.
  if (table.incarnation !== incarnation) return;
  const hasEffects = writeSet.effects.length > 0;
  const needed = hasEffects ? logged + 1 : logged;
  invariant(
    committed >= needed,
    () => `W1: ${host.self.slave} answers before entry ${needed} of partition ${partition} is committed`,
  );
  // A step may log several entries. The one that has a write's effects also has its number (E3).
  const { once } = request;
  if (!hasEffects || once === undefined) return;
  invariant(
    (table.dedupTable.doneBy(once) ?? Infinity) >= once.number,
    () => `W1: ${host.self.slave} answers write ${once.number} of partition ${partition} before its commit`,
  );
}

/** The entries of one step are mostly committed together, which hides a reply that waits for the wrong one of them. */
function checkAwaitedEntry({ host }: State, { request, writeSet, replica, logged }: Evaluation): void {
  const { once, ticket } = request;
  const { log, waiting, partition } = replica;
  if (once === undefined || writeSet.effects.length === 0 || log.end.seq <= logged + 1) return;
  const held = [...waiting].findLast((one) => one.ticket === ticket);
  const entry = held && log.entryAt(held.seq);
  if (entry === undefined) return;
  const [reader, numbers] = [new EffectReader(entry), new DedupTable()];
  // The numbers lie behind the effects.
  while (reader.next());
  numbers.take(entry.buffer, reader.end, entry.offset + entry.length, entry.stamp);
  invariant(
    (numbers.doneBy(once) ?? Infinity) >= once.number,
    () =>
      `W1: at ${host.self.slave}, a write waits for entry ${entry.seq} of partition ${partition}, which lacks it`,
  );
}

function checkWallTime({ host }: State, { writeSet, replica }: Evaluation): void {
  const errorMs = writeSet.now - writeSet.aheadMs - host.wall;
  invariant(
    Math.abs(errorMs) <= IGNORED_LEAD_MS,
    () =>
      `W4: ${host.self.slave} is off by ${errorMs} ms in absolute times of partition ${replica.partition}`,
  );
}
