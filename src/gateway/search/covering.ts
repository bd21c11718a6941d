/**
 * Asks the owners for their shares of a query, until each partition is covered exactly once (protocol, Q22).
 *
 *     the partitions that are left, by owner ─► a share of some of them, step by step ─► a pause, if any are left
 *     the last share has its snapshot ─► a round has touched the index? ─► all shares anew (`whole-rounds.ts`)
 *
 * Invariant: a partition is left, or is in exactly one complete share. The rows of an incomplete share are dropped.
 */
import { fault, isLostPartition, refusalIn } from '../../common/fault.ts';
import { type Partition, partition as partitionAt, type SlaveId } from '../../common/ids.ts';
import type { MemoryAccount } from '../../common/memory/account.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { until } from '../../common/task.ts';
import { addTo } from '../../common/util/add-to.ts';
import { totalLength } from '../../common/util/slices.ts';
import { ownerOf } from '../../common/view.ts';
import { decoded, encoded } from '../../common/wire/layout.ts';
import { invalidReply } from '../../redis/commands/scatter-gather.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import type { Share } from '../../redis/search/ring/gathered.ts';
import {
  type Catalog,
  type Question,
  SEARCH_MESSAGE,
  type SearchMessage,
  SHARE_STEP,
  type ShareStep,
  SUMMARY,
} from '../../redis/search/ring/messages.ts';
import type { IndexSchema } from '../../redis/search/schema/index-schema.ts';
import { ask, type Search } from './context.ts';
import type { SearchTask } from './search-task.ts';
import { areUntouched, pauseRounds, release } from './whole-rounds.ts';

/** Thrown if a slave knows of a later change of the index. The command then begins anew. */
export const CHANGED_INDEX = new CommandError(
  fault('TRYAGAIN', 'the index keeps changing while it is searched'),
);

const TOUCHED = new CommandError(
  fault('TRYAGAIN', 'commands over several partitions keep changing the documents while they are searched'),
);

/** The pauses of rounds for a search's further tries. A slow ring needs longer ones. After the last, the search fails. */
const PAUSES_MS = [50, 100, 200, 400, 800, 1_000, 1_000, 1_000];

export interface Asking {
  readonly search: Search;
  readonly schema: IndexSchema;
  readonly catalog: Catalog;
  /** The command, with the index's own name. */
  readonly args: readonly Buffer[];
  readonly memory: MemoryAccount;
  /** @throws CommandError if the user has lost the right to the index's keys. */
  checkAccess(): void;
}

/** Why an owner has not given a share. */
type Setback = Exclude<ShareStep['kind'], 'rows'> | Failure;

interface Reading {
  readonly slave: SlaveId | undefined;
  readonly wanted: readonly Partition[];
  covered: readonly Partition[];
  seqs: readonly number[];
  count: number;
  readonly chunks: Buffer[];
}

/** One try at covering all partitions. */
interface Coverage {
  readonly question: Question;
  readonly left: Set<Partition>;
  readonly shares: Share[];
  /** Lets the rounds go on, if they are paused for this try. */
  readonly unpause: () => void;
}

/** A reading with its latest step. */
interface Begun {
  readonly reading: Reading;
  readonly step: ShareStep & { readonly kind: 'rows' };
}

interface Heard {
  readonly reading: Reading;
  readonly reply: Reply;
}

const unserved = (partition: number): Failure =>
  fault('CLUSTERDOWN', `no slave can answer for partition ${partition} right now`);

/** The shares come in the order of their partitions. */
export function* cover(asking: Asking, question: Question): SearchTask<readonly Share[]> {
  const { search, memory } = asking;
  const { bytes } = memory;
  const partitions = search.gateway.view()?.configurations.length ?? 1;
  for (const pauseMs of [0, ...PAUSES_MS]) {
    const left = new Set(Array.from({ length: partitions }, (_, index) => partitionAt(index)));
    const unpause = pauseMs === 0 ? () => undefined : yield* pauseRounds(search, pauseMs);
    try {
      const shares = yield* coverOnce(asking, { question, left, shares: [], unpause });
      if (shares !== undefined) return shares;
    } finally {
      unpause();
    }
    memory.release(memory.bytes - bytes);
  }
  throw TOUCHED;
}

/** Returns undefined if the shares might have a part of a round. */
function* coverOnce(asking: Asking, coverage: Coverage): SearchTask<readonly Share[] | undefined> {
  const { search } = asking;
  const { left, shares } = coverage;
  const { clock, requestTimeoutMs } = search.gateway;
  let servedAt = clock.now();
  while (true) {
    const results = yield* readAll(asking, coverage);
    if (results === undefined) return undefined;
    asking.checkAccess();
    for (const share of results.filter(isShare)) {
      if (!share.partitions.every((partition) => left.delete(partition)))
        throw new CommandError(invalidReply);
      shares.push(share);
    }
    const [first] = left;
    if (first === undefined) return shares.sort(byFirstPartition);
    if (results.some((result) => isShare(result) || ALIVE.has(result))) servedAt = clock.now();
    if (clock.now() - servedAt > requestTimeoutMs) throw new CommandError(unserved(first));
    yield* pauseAfter(search, results);
  }
}

/** The setbacks which show that an owner is there. */
const ALIVE: ReadonlySet<Setback> = new Set(['again', 'indexing', 'queued']);

const isShare = (result: Share | Setback): result is Share =>
  typeof result === 'object' && !(result instanceof Failure);

const byFirstPartition = (a: Share, b: Share): number => (a.partitions[0] ?? 0) - (b.partitions[0] ?? 0);

function* pauseAfter(search: Search, results: readonly (Share | Setback)[]): SearchTask<void> {
  if (results.includes('changed')) throw CHANGED_INDEX;
  const isReady = results.every((result) => isShare(result) || result === 'again');
  const waiting = results.includes('queued') ? 'poll' : 'backoff';
  const error = yield* until<Failure | undefined>((then) => search.pause(isReady ? 'turn' : waiting, then));
  if (error !== undefined) throw new CommandError(error);
}

/** Asks all owners at once, and then each for its next step as soon as it has answered. */
function* readAll(asking: Asking, coverage: Coverage): SearchTask<readonly (Share | Setback)[] | undefined> {
  const { search, memory } = asking;
  const inbox = new Inbox(search);
  const results: (Share | Setback)[] = [];
  const begun: Begun[] = [];
  const owners = beginAll(asking, coverage, inbox);
  const hear = ({ reading, reply }: Heard): Begun | undefined => {
    const step = stepIn(reply);
    if (step instanceof Failure || step.kind !== 'rows') {
      memory.release(totalLength(reading.chunks));
      results.push(step instanceof Failure ? step : step.kind);
      return undefined;
    }
    take(reading, step, memory);
    return { reading, step };
  };
  const goOn = ({ reading, step }: Begun): void => {
    if (step.job === undefined) results.push(shareOf(reading, step.summary, memory));
    else inbox.send(reading, { kind: 'resume', job: step.job, partition: firstOf(reading) });
  };
  while (begun.length + results.length < owners) {
    const one = hear(yield* inbox.next());
    if (one !== undefined) begun.push(one);
  }
  if (!(yield* mayGoOn(asking, coverage, begun))) return undefined;
  for (const one of begun) goOn(one);
  while (results.length < owners) {
    const one = hear(yield* inbox.next());
    if (one !== undefined) goOn(one);
  }
  return results;
}

/** Checks all snapshots once the last is taken. If they are in vain, their jobs are dropped. */
function* mayGoOn(
  { search, schema }: Asking,
  { question, left, shares, unpause }: Coverage,
  begun: readonly Begun[],
): SearchTask<boolean> {
  // Counts of terms are older than the results anyway, and hide no document.
  if (question.kind !== 'results') return true;
  const taken = begun.map(({ reading: { covered, seqs } }) => ({ partitions: covered, seqs }));
  if (taken.reduce((sum, { partitions }) => sum + partitions.length, 0) < left.size) return true;
  const isWhole = yield* areUntouched(search, schema.prefixes, [...shares, ...taken]);
  unpause();
  for (const { reading, step } of begun)
    if (!isWhole && step.job !== undefined)
      release(search, firstOf(reading), { kind: 'drop', job: step.job });
  return isWhole;
}

/** Returns the number of owners that are asked. */
function beginAll({ search, catalog, args }: Asking, { question, left }: Coverage, inbox: Inbox): number {
  const view = search.gateway.view();
  const byOwner = new Map<SlaveId | undefined, Partition[]>();
  for (const partition of left) addTo(byOwner, view && ownerOf(view, partition)?.slave, partition);
  for (const [slave, wanted] of byOwner) {
    const request = {
      kind: 'begin',
      partitions: wanted,
      catalog,
      question,
      isResp3: search.protocol === 3,
    } as const;
    inbox.send({ slave, wanted, covered: [], seqs: [], count: 0, chunks: [] }, request, args);
  }
  return byOwner.size;
}

const firstOf = ({ covered, wanted }: Reading): Partition => covered[0] ?? wanted[0] ?? partitionAt(0);

/** @throws CommandError unless the reply is a step, or a refusal after which the partitions may be asked again. */
function stepIn(reply: Reply): ShareStep | Failure {
  if (reply instanceof Failure) {
    if (refusalIn(reply.text) === undefined || isLostPartition(reply.text)) throw new CommandError(reply);
    return reply;
  }
  const step = Buffer.isBuffer(reply) ? decoded(SHARE_STEP, reply) : undefined;
  if (step === undefined) throw new CommandError(invalidReply);
  return step;
}

function take(
  reading: Reading,
  { covered, seqs, count, chunk }: ShareStep & { readonly kind: 'rows' },
  memory: MemoryAccount,
): void {
  if (covered.length > 0) Object.assign(reading, { covered, seqs });
  memory.take(chunk.length);
  reading.count += count;
  if (chunk.length > 0) reading.chunks.push(chunk);
}

function shareOf(
  { slave, covered, seqs, count, chunks }: Reading,
  bytes: Buffer | undefined,
  memory: MemoryAccount,
): Share {
  memory.take(SUMMARY_FACTOR * (bytes?.length ?? 0));
  const summary = bytes && decoded(SUMMARY, bytes);
  if (summary === undefined || covered.length === 0) throw new CommandError(invalidReply);
  return { slave, partitions: covered, seqs, count, chunks, summary };
}

/** The memory of a decoded summary, for each of its bytes. */
const SUMMARY_FACTOR = 8;

/** Sends requests, and hands out their replies as they come. */
class Inbox {
  readonly #search: Search;
  readonly #unsent: (() => void)[] = [];
  readonly #heard: Heard[] = [];
  #onHeard: (() => void) | undefined;

  constructor(search: Search) {
    this.#search = search;
  }

  /** The request goes to the owner of the reading's first partition, when the task next waits. */
  send(reading: Reading, message: SearchMessage, args: readonly Buffer[] = []): void {
    const bytes = encodeCommand(['PIAZZA', 'SEARCHPART', encoded(SEARCH_MESSAGE, message), ...args]);
    const hear = (reply: Reply): void => {
      const onHeard = this.#onHeard;
      this.#onHeard = undefined;
      // The reply may be part of a link's input buffer.
      this.#heard.push({ reading, reply: Buffer.isBuffer(reply) ? Buffer.from(reply) : reply });
      onHeard?.();
    };
    this.#unsent.push(() =>
      ask(this.#search, { kind: 'snapshot', partition: firstOf(reading), bytes }, hear),
    );
  }

  *next(): SearchTask<Heard> {
    yield* until((resume) => {
      for (const send of this.#unsent.splice(0)) send();
      if (this.#heard.length > 0) resume();
      else this.#onHeard = resume;
    });
    return this.#heard.shift() as Heard; // The wait has ended with a reply.
  }
}
