/**
 * Runs scatter-gather commands (`redis/commands/scatter-gather.ts`) at a slave, which answers their subrequests
 * (`Question`) itself, for the partitions that it owns. Reads are answered at once, unless they must wait for the disk.
 * Deletions take the normal write path.
 */
import { flush } from '../../../redis/commands/generic/flush-command.ts';
import { contextIn, DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import type { ScatterGather, Question } from '../../../redis/commands/scatter-gather.ts';
import { commandOf, runOf } from '../../../redis/commands/registry.ts';
import { fault, refusalIn } from '../../../common/fault.ts';
import { key, keyIn } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { slotOf } from '../../../common/slot.ts';
import type { Instant } from '../../../common/time.ts';
import { isOwnerNow } from '../guards/authority.ts';
import { clientHearing } from '../links/client.ts';
import { unlessDamaged } from '../guards/damage-replies.ts';
import type { DataCommands } from '../commands/data-commands.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import { clockOf } from '../../replication/replica.ts';
import type { ColdCommands } from '../prefetch/cold-commands.ts';
import { prefetchPage } from '../prefetch/cold-scans.ts';
import type { ClientCommand } from '../../request.ts';
import { emptyingWrite } from '../writes/flush.ts';
import type { SlaveClient } from './piazza-commands.ts';
import { cursorPageOf, pageAtCursor } from '../scans/cursors.ts';
import { isElsewhere, KeysListing, type WantedKeys } from '../scans/keys-listing.ts';
import { databasesIn, keysPageOf } from '../scans/scan.ts';
import { catalogFlush } from '../search/catalog-commands.ts';
import type { State } from '../../state.ts';
import { SuspendedCommand } from '../../../redis/resp/suspension/suspended-command.ts';

interface Looking extends ScatterGatherDeps {
  readonly cold: ColdCommands;
  readonly scatterGather: ScatterGather;
  /** Set only for KEYS, the only one of these commands whose reply must reflect a single moment. */
  readonly keys: WantedKeys | undefined;
  /** Set once a KEYS has had to wait for the disk. */
  readonly listing?: KeysListing | undefined;
  /** The number of times that the command has started over. */
  readonly restarts: number;
  answer(reply: Reply): void;
}

/**
 * KEYS restarts if a partition changes owner, or a flush or SWAPDB runs, while it waits for the disk. It is refused
 * after this many restarts, since it might never finish.
 */
const RESTARTS_MAX = 8;

const restless = fault(
  'TRYAGAIN',
  'partitions or databases keep changing while KEYS reads them from the disk',
);

/** Runs SCAN, KEYS or RANDOMKEY after the client's earlier commands. Later commands wait until it is answered. */
export function lookAtOwned(
  client: SlaveClient,
  deps: Omit<Looking, 'since' | 'answer' | 'restarts'>,
  onEnd: () => void,
): void {
  const { connection } = client;
  const ticket = connection.defer();
  const command = new SuspendedCommand(connection, (why) => {
    if (why === 'closed') onEnd();
  });
  const answer = (reply: Reply): void => {
    ticket.answer(reply);
    onEnd();
    command.resume();
  };
  deps.data.behindAll(client, (since) => lookThrough({ since, answer, restarts: 0, ...deps }, []));
  command.suspend();
}

/**
 * Runs the command's subrequests. Data in memory is read in one turn, and so is consistent. For pages on disk, the
 * command waits while other clients are served. `arrived` are the subrequests whose pages it has just waited for.
 */
function lookThrough(looking: Looking, arrived: readonly Question[]): void {
  const { state, scatterGather, since } = looking;
  const now = looking.now();
  const repliesTo = (questions: readonly Question[]): readonly Reply[] =>
    questions.map((question) => replyOf(state, question, now, since));
  for (let replies = repliesTo(arrived); ;) {
    const { done, value } = scatterGather.next(replies);
    if (done === true) return looking.answer(looking.listing?.corrected(value) ?? value);
    if (awaitsDisk(looking, value)) return;
    replies = repliesTo(value);
  }
}

function awaitsDisk(looking: Looking, questions: readonly Question[]): boolean {
  const { state, data, cold, keys } = looking;
  if (!state.host.tables.isCold) return false;
  const open = questions.flatMap((one) => {
    if (one.kind !== 'keys' && one.kind !== 'cursor') return [];
    return prefetchPage(state, one.kind === 'keys' ? one : pageAtCursor(state, one)) ?? [];
  });
  if (open.length === 0) return false;
  const listing = looking.listing ?? (keys && new KeysListing(state, keys));
  // Leases may have run out meanwhile.
  const resume = (): void => data.whenSure((since) => lookAgain({ ...looking, listing, since }, questions));
  cold.awaitAll(open, resume);
  return true;
}

function lookAgain(looking: Looking, arrived: readonly Question[]): void {
  const { keys, listing, restarts } = looking;
  if (keys === undefined || listing?.catchUp(looking.now()) !== false) return lookThrough(looking, arrived);
  if (restarts === RESTARTS_MAX) return looking.answer(restless);
  lookThrough(
    { ...looking, scatterGather: keys.beginAgain(), listing: undefined, restarts: restarts + 1 },
    [],
  );
}

/** Answers a subrequest that reads. Partitions owned by other slaves count as empty. */
function replyOf(state: State, question: Question, now: Instant, since: Instant): Reply {
  const replica = state.replicas[question.partition];
  if (isWriting(question) || isElsewhere(state, question.partition))
    return question.kind === 'databases' ? [] : [undefined, 0, []];
  if (replica === undefined || !isOwnerNow(replica, now, since)) return CLUSTERDOWN;
  const time = { now: clockOf(replica, now) };
  return unlessDamaged(state, replica, () => {
    if (question.kind === 'databases') return databasesIn(state, question.partition);
    return question.kind === 'keys'
      ? keysPageOf(state, question, time)
      : cursorPageOf(state, pageAtCursor(state, question), time);
  });
}

interface ScatterGatherDeps {
  readonly state: State;
  readonly data: DataCommands;
  now(): Instant;
  /** When the command asked the other members to confirm ownership. */
  readonly since: Instant;
}

/** FLUSHALL or FLUSHDB at a slave: deletes the keys that the slave owns, and passes the reply to `then`. */
export function flushOwned(
  deps: ScatterGatherDeps,
  { partitions, database }: { readonly partitions: number; readonly database: number | undefined },
  then: (reply: Reply) => void,
): void {
  const scatterGather = flush(partitions, database);
  const goOn = (replies: readonly Reply[]): void => {
    const { done, value } = scatterGather.next(replies);
    if (done === true) {
      deps.data.noteOutcome(value);
      return then(value);
    }
    const heard: Reply[] = [];
    let left = value.length;
    if (left === 0) return goOn(heard);
    for (const [place, question] of value.entries())
      ask(deps, question, (reply) => {
        heard[place] = reply;
        left -= 1;
        if (left === 0) goOn(heard);
      });
  };
  goOn([]);
}

function ask(deps: ScatterGatherDeps, question: Question, hear: (reply: Reply) => void): void {
  const { state, data } = deps;
  if (!isWriting(question) || (question.kind === 'indexes' && isElsewhere(state, question.partition)))
    return hear(replyOf(state, question, deps.now(), deps.since));
  // If another slave owns the partition by now, there is nothing left to delete here.
  const answer = (reply: Reply): void => hear(isMoved(reply) ? Number(question.kind === 'flush') : reply);
  const client = clientHearing(answer);
  if (question.kind === 'indexes') return data.write(client, catalogFlush(state));
  data.write(client, question.kind === 'flush' ? emptyingWrite(state, question) : deletionOf(question));
}

function deletionOf({ partition, database, keys }: Question & { readonly kind: 'delete' }): ClientCommand {
  const [first] = keys;
  const run = spec && runOf(spec);
  invariant(first !== undefined && run !== undefined, 'a deletion names a key');
  const names = keys.map((name) => keyIn(database, key(name)));
  return {
    args: [DEL, ...keys],
    context: contextIn(DEFAULT_CONTEXT, database),
    run,
    grows: false,
    partition,
    slot: slotOf(key(first)),
    keys: names,
  };
}

const isWriting = (
  question: Question,
): question is Question & { readonly kind: 'delete' | 'flush' | 'indexes' } =>
  question.kind === 'delete' || question.kind === 'flush' || question.kind === 'indexes';

const isMoved = (reply: Reply): boolean => reply instanceof Failure && refusalIn(reply.text) === 'MOVED';

const DEL = Buffer.from('DEL');
const spec = commandOf(DEL);
