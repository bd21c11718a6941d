/**
 * One round up to its decision (protocol, Y4, Y5 and Y8).
 *
 *     tangled jobs run here ─► the last step: effects and plain commands ─┬─► sealed
 *                                                                         └─► if nothing writes: held ─► confirmed
 */
import { fault } from '../../../common/fault.ts';
import type { Partition } from '../../../common/ids.ts';
import { VALUE_BYTES_MAX } from '../../../common/limits.ts';
import type { Task } from '../../../common/task.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { replyTooLarge } from '../../../redis/keyspace/reply-size.ts';
import { REPLY_BYTES_MAX } from '../../../redis/resp/scanner.ts';
import type { KeyUse, Order, Run, TangledWork } from '../../../redis/rounds/steps.ts';
import type { TakenJob } from './jobs.ts';
import { Setback } from './owners.ts';
import { RECALLED } from './recalls.ts';
import { PlainJobs } from './plain-jobs.ts';
import type { Results, RoundContext } from './round-context.ts';
import { TangledJobs } from './tangled-jobs.ts';

export interface Attempt extends Results {
  readonly sealed: readonly Partition[];
  /** Puts back the variables of functions (L9). */
  undo(): void;
}

export const NOTHING_DONE: Attempt = {
  results: new Map(),
  changes: [],
  messages: [],
  sealed: [],
  undo: () => undefined,
};

const loggedTooLarge = fault('LIMIT', 'the replies to writes over several partitions have at most 128 MiB');

/** @throws Setback, and then the round must be abandoned. */
export function* attempt(context: RoundContext, open: readonly TakenJob[]): Task<Attempt> {
  const jobs = withoutRecalled(open);
  if (jobs.length === 0) return NOTHING_DONE;
  const results: Results = { results: new Map(), changes: [], messages: [] };
  const others = jobs.filter(({ job }) => job.form !== 'plain');
  const tangled = others.length > 0 ? new TangledJobs(context, results) : undefined;
  const undo = (): void => tangled?.undoVariables();
  try {
    if (tangled !== undefined) yield* tangled.run(others);
    const plain = new PlainJobs(
      context,
      // The tangled jobs may have taken long.
      withoutRecalled(jobs.filter(({ job }) => job.form === 'plain')),
    );
    const sealed = yield* end(context, { tangled, plain, results });
    checkSizes(results);
    checkRecalls(results);
    return { sealed, undo, ...results };
  } catch (error) {
    undo();
    throw error;
  }
}

/** Gives the recalled jobs their result, and returns the others. */
function withoutRecalled(jobs: readonly TakenJob[]): readonly TakenJob[] {
  for (const job of jobs) if (job.isRecalled()) job.result = RECALLED;
  return jobs.filter(({ result }) => result === undefined);
}

/** Once all seals are committed, later writes wait for the round. One that came before may have passed it. */
function checkRecalls({ results }: Results): void {
  for (const [job, { kind }] of results)
    if (kind === 'done' && job.isRecalled()) throw new Setback({ kind: 'voided' });
}

interface Work {
  readonly tangled: TangledJobs | undefined;
  readonly plain: PlainJobs;
  readonly results: Results;
}

const usesIn = (tangled: Work['tangled'], partition: Partition): readonly KeyUse[] =>
  tangled?.usesIn(partition) ?? [];

/** Returns the partitions that have a seal. */
function* end(context: RoundContext, work: Work): Task<readonly Partition[]> {
  const { owners, round } = context;
  const { tangled, plain, results } = work;
  const written: ReadonlyMap<Partition, TangledWork> =
    tangled === undefined ? new Map() : yield* tangled.handOver();
  const mayWrite = written.size > 0 || plain.mayWrite;
  const orders = new Map<Partition, Run>();
  const held = mayWrite ? round.steps.keys() : (tangled?.unsettled ?? []);
  for (const partition of new Set([...held, ...written.keys(), ...plain.pieces.keys()]))
    orders.set(partition, lastStepOf(work, partition, { mayWrite, written: written.get(partition) }));
  plain.gather(yield* owners.ask(round, orders, plain.bytes + (tangled?.writtenBytes ?? 0)), results);
  if (!mayWrite) yield* confirm(context, tangled);
  return [...orders.keys()].filter((partition) => orders.get(partition)?.isSealed);
}

function lastStepOf(
  { tangled, plain }: Work,
  partition: Partition,
  { mayWrite, written }: { readonly mayWrite: boolean; readonly written: TangledWork | undefined },
): Run {
  const uses = mayWrite ? usesIn(tangled, partition) : [];
  const pieces = plain.pieces.get(partition) ?? [];
  // While all keys are held, this step takes no new lock. So a partition that was only counted just confirms its hold.
  const isNamed = written !== undefined || pieces.length + uses.length > 0;
  const isSealed = mayWrite && (isNamed || tangled?.holdsAllKeys !== true);
  return { kind: 'run', isSealed, tangled: written, uses, pieces };
}

/** Ends a round that has only read: every owner says that its hold has lasted. */
function* confirm({ owners, round }: RoundContext, tangled: Work['tangled']): Task {
  const orders = new Map<Partition, Order>();
  for (const partition of round.steps.keys())
    orders.set(partition, { kind: 'confirm', uses: usesIn(tangled, partition) });
  yield* owners.ask(round, orders);
  round.steps.clear();
}

function checkSizes({ results }: Results): void {
  let all = 0;
  let logged = 0;
  for (const [{ job }, result] of results) {
    const bytes = result.kind === 'done' ? totalLength(result.replies) + 4 * result.replies.length : 0;
    all += bytes;
    logged += job.isRead ? 0 : bytes;
  }
  if (all > REPLY_BYTES_MAX - (1 << 19)) throw new Setback({ kind: 'refused', failure: replyTooLarge });
  if (logged > VALUE_BYTES_MAX + (1 << 19)) throw new Setback({ kind: 'refused', failure: loggedTooLarge });
}
