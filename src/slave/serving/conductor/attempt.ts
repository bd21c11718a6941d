/**
 * One round up to its decision (protocol, Y4, Y5 and Y8).
 *
 *     tangled jobs run here ─► the last step: effects and plain commands ─┬─► sealed
 *                                                                         └─► not all reads are sealed ─► confirmed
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
function* end(context: RoundContext, { tangled, plain, results }: Work): Task<readonly Partition[]> {
  const { owners, round } = context;
  const written: ReadonlyMap<Partition, TangledWork> =
    tangled === undefined ? new Map() : yield* tangled.handOver();
  const mayWrite = written.size > 0 || plain.mayWrite;
  // A round seals what it has read, unless that is all keys, or it writes nothing. It then has its holds confirmed.
  const sealsReads = mayWrite && tangled?.holdsAllKeys !== true;
  const named = [...written.keys(), ...plain.pieces.keys()];
  const sealed = new Set(sealsReads ? [...round.steps.keys(), ...named] : mayWrite ? named : []);
  const orders = new Map<Partition, Order>();
  for (const partition of new Set([...sealed, ...unsettledOf(tangled), ...named]))
    orders.set(partition, lastStepOf({ tangled, plain, results }, partition, { sealed, written }));
  plain.gather(yield* owners.ask(round, orders, plain.bytes + (tangled?.writtenBytes ?? 0)), results);
  if (!sealsReads) yield* confirm(context, tangled, sealed);
  return [...sealed];
}

const unsettledOf = (tangled: Work['tangled']): Iterable<Partition> => tangled?.unsettled ?? [];

function lastStepOf(
  { tangled, plain }: Work,
  partition: Partition,
  {
    sealed,
    written,
  }: { readonly sealed: ReadonlySet<Partition>; readonly written: ReadonlyMap<Partition, TangledWork> },
): Run {
  const isSealed = sealed.has(partition);
  const uses = isSealed ? usesIn(tangled, partition) : [];
  return {
    kind: 'run',
    isSealed,
    tangled: written.get(partition),
    uses,
    pieces: plain.pieces.get(partition) ?? [],
  };
}

/** Every owner says that its hold has lasted until now, when all seals are committed. */
function* confirm(
  { owners, round }: RoundContext,
  tangled: Work['tangled'],
  sealed: ReadonlySet<Partition>,
): Task {
  const orders = new Map<Partition, Order>();
  for (const partition of round.steps.keys())
    orders.set(partition, { kind: 'confirm', uses: sealed.has(partition) ? [] : usesIn(tangled, partition) });
  yield* owners.ask(round, orders);
  for (const partition of orders.keys()) if (!sealed.has(partition)) round.steps.delete(partition);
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
