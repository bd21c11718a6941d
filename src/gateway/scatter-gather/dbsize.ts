/**
 * `DBSIZE`: the number of keys in the whole cluster.
 *
 *     each owner is asked once, and counts what it owns ──► the sum
 *       └── an owner refuses, is unreachable, or has changed ──► each partition is counted separately ──► the sum
 *
 * While partitions change owner, asking each owner may count a partition twice, or not at all. The gateway detects
 * this: replicas refuse to count while they are fenced (`countOwned` in `slave/serving/reads/scan.ts`), and otherwise
 * the cluster view shows the change. The gateway then sends one request per partition, which waits for the new owner
 * like any other command. This costs more, but works even if owners keep changing. If a partition is lost, the reply
 * is an error (W6).
 *
 * A gateway in the leading coordination server learns of a new owner before any slave does. Other gateways may learn of
 * it later, so their sum may be wrong if partitions change owner at the moment of the request.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { uncertainCauses } from '../../common/fault.ts';
import type { Instant } from '../../common/time.ts';
import type { View } from '../../common/view.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { commandOf } from './subrequests.ts';
import { answer, lostPartition, reenter, send } from '../lane.ts';
import { newMerge } from './merge.ts';
import { failure, isError, refusalOf, TOO_MANY } from '../refusal.ts';
import { type Forward, type Link, newForward, type State } from '../state.ts';

export const DBSIZE = encodeCommand(['DBSIZE']);

interface Asker {
  readonly request: number;
  readonly client: number;
  readonly deadline: Instant;
  /** The encoded command that is sent to each owner. */
  readonly bytes: Buffer;
  readonly database?: number;
}

export function enterDbsize(state: State, { database = 0, ...asker }: Asker, now: Instant): void {
  const whole = newForward({ write: false, ...asker }, undefined, undefined);
  state.live += 1;
  const [lost] = state.unavailable;
  const links = ownerLinks(state);
  if (lost !== undefined) answer(state, whole, lostPartition(lost));
  else if (links !== undefined) askOwners(state, whole, database, links);
  else countEach(state, whole, database, now);
}

function askOwners(state: State, whole: Forward, database: number, links: readonly Link[]): void {
  if (!hasRoom(state, whole, links.length)) return;
  const merge = newMerge(whole, { kind: 'dbsize', database, moves: state.moves }, links.length);
  const { request, client, deadline, bytes } = whole;
  for (const link of links)
    send(state, link, newForward({ request, client, write: false, deadline, bytes }, undefined, merge));
}

/** Sends one count subrequest per partition, through that partition's command queue (lane). */
function countEach(state: State, whole: Forward, database: number, now: Instant): void {
  if (!hasRoom(state, whole, state.lanes.length)) return;
  const merge = newMerge(whole, { kind: 'counts', database }, state.lanes.length);
  const { request, deadline } = whole;
  // Use a unique client id, so that no later command of the same client follows these reads, and they can always be
  // retried.
  const client = -2 - request;
  for (const lane of state.lanes) {
    const { bytes } = commandOf({ kind: 'databases', partition: lane.partition });
    reenter(state, lane, newForward({ request, client, write: false, deadline, bytes }, lane, merge), now);
  }
}

/**
 * Replaces the command by its subrequests in `state.live`, the count of unanswered commands. If that would exceed the
 * limit, refuses the command and returns false.
 */
function hasRoom(state: State, whole: Forward, questions: number): boolean {
  if (state.live - 1 + questions > state.config.commandsMax) {
    answer(state, whole, failure('TRYAGAIN', TOO_MANY));
    return false;
  }
  state.live += questions - 1;
  return true;
}

/** Whether the command is a DBSIZE subrequest to an owner. */
export const isCount = ({ merge }: Forward): boolean => merge?.form.kind === 'dbsize';

/** Handles an owner's count. After the last count, answers with the sum, or falls back to counting each partition. */
export function onCount(state: State, part: Forward, raw: Buffer, now: Instant): void {
  const { merge, answered } = part;
  if (merge?.form.kind !== 'dbsize' || answered) return;
  const { whole, form, failed } = merge;
  const error = failed ?? (isError(raw) ? raw : undefined);
  const isReply = error === undefined ? form.moves === state.moves : refusalOf(error, false) === undefined;
  if (merge.pending > 1 || isReply) return answer(state, part, raw);
  // `state.live` is not decremented: the whole command takes the place of its last subrequest among the unanswered
  // commands.
  part.answered = true;
  part.bytes = EMPTY;
  countEach(state, whole, form.database, now);
}

/** Fails the DBSIZE subrequests that were in flight on a closed link. */
export function loseCounts(state: State, { inflight }: Link, now: Instant): void {
  for (const forward of inflight) if (isCount(forward)) onCount(state, forward, LINK_BROKEN, now);
}

const LINK_BROKEN = failure('CLUSTERDOWN', uncertainCauses['connection-lost']);

/** Whether any partition has a different owner in the new view. */
export const hasMoves = (before: View | undefined, { configurations }: View): boolean =>
  configurations.some(
    ({ members }, partition) => members[0]?.slave !== before?.configurations[partition]?.members[0]?.slave,
  );

/** The open links to all owners; undefined if one of them is missing. */
function ownerLinks(state: State): readonly Link[] | undefined {
  if (state.view === undefined) return undefined;
  const found = new Set<Link>();
  for (const { members } of state.view.configurations) {
    const link = members[0] === undefined ? undefined : state.links.get(members[0].slave);
    if (link?.open !== true) return undefined;
    found.add(link);
  }
  return found.size === 0 ? undefined : [...found];
}
