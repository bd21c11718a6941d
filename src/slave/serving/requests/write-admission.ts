/** Decides whether the owner may evaluate a write now: by its replicas, their votes, the disk and `maxmemory`. */
import { fault, noGoodReplicas, refusalIn } from '../../../common/fault.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { totalLength } from '../../../common/util/slices.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { oom, oomInExec } from '../../../redis/resp/errors.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { exceedsPages, takesPages } from '../../persistence/page-budget.ts';
import { TRYAGAIN } from '../../replication/history.ts';
import { type Host, isShort, type Replica } from '../../replication/replica.ts';
import type { Ballot } from '../../replication/role.ts';
import type { State } from '../../state.ts';
import { lacksGoodReplicas, refusalWithoutReplicas } from '../writes/replicas-to-write.ts';
import type { WriteBatch } from '../writes/write-batch.ts';
import { isOfRound, isSettling, type Request } from '../../request.ts';

export const NOREPLICAS = fault('NOREPLICAS');
const NOSPACE = fault('NOSPACE');

/**
 * Whether a write may be evaluated now. Evicts keys to make room under `maxmemory`. Also sets `refusalToGrow`, the
 * error that a script gets if it tries to add data while memory, disk space or replicas are lacking.
 */
export function admit(
  state: State,
  batch: WriteBatch,
  replica: Replica,
  request: Request,
): Failure | 'granted' | 'later' {
  const { host } = state;
  const permission = permissionFor(replica, request, host);
  if (isSettling(request))
    return permission instanceof Failure && refusalIn(permission.text) === undefined ? 'granted' : permission;
  const admission = permission === 'granted' ? admitByLimits(state, batch, replica, request) : permission;
  return admission === 'granted' ? admitByDisk(replica, request, host) : admission;
}

function admitByDisk(replica: Replica, request: Request, host: Host): Failure | 'granted' | 'later' {
  if (exceedsPages(host, request.keys.length)) return NOSPACE;
  if (!takesPages(host, request.keys.length) && !holdsKeys(replica, request)) return 'later';
  return takesRoom(request, host) ? 'granted' : NOSPACE;
}

function admitByLimits(
  state: State,
  batch: WriteBatch,
  replica: Replica,
  request: Request,
): Failure | 'granted' | 'later' {
  const { host } = state;
  if (lacksGoodReplicas(state, replica.partition)) {
    batch.pendingEntry(replica).readView.refusalToGrow = noGoodReplicas;
    return refusalWithoutReplicas(request.args) ?? 'granted';
  }
  const room = batch.eviction?.makeRoom(replica);
  if (room === 'later' && !holdsKeys(replica, request)) return room;
  if (room === 'full' && request.grows) return isKeyword(request.args[0] ?? EMPTY, 'exec') ? oomInExec : oom;
  const growth = room === 'full' ? oom : permissionFor(replica, { at: request.at, grows: true }, host);
  batch.pendingEntry(replica).readView.refusalToGrow = typeof growth === 'string' ? undefined : growth;
  return 'granted';
}

/**
 * Counts a write against the room on the disk, unless it does not fit. One large write, or many between two checks of
 * the disk, could otherwise use up the reserve, and then not even a delete could be logged.
 */
function takesRoom({ args, grows }: Request, host: Host): boolean {
  if (host.roomBytes === Infinity || !grows) return true;
  const bytes = host.admittedBytes + totalLength(args);
  if (bytes > host.roomBytes) return false;
  host.admittedBytes = bytes;
  return true;
}

/** Fewer bytes than this fit into the reserve, and the log may have only a patch of them. */
const UNCOUNTED_BYTES = 256 << 10;

/**
 * Like `takesRoom`, for what an evaluated write stores beyond its arguments, as COPY and scripts do. That is logged, and
 * then stored in the tables.
 */
export function refusalOfEffects(
  { host }: State,
  request: Request,
  { effects }: WriteSet,
): Failure | undefined {
  if (host.roomBytes === Infinity || isSettling(request)) return undefined;
  const storedBytes = effects.reduce(
    (sum, effect) => sum + (effect.kind === 'put' ? effect.value.length : 0),
    0,
  );
  const moreBytes = storedBytes - (request.grows ? totalLength(request.args) : 0);
  if (moreBytes <= UNCOUNTED_BYTES) return undefined;
  // The finish of a seal logs its effects again.
  const bytes = host.admittedBytes + (isOfRound(request) ? 2 : 1) * moreBytes;
  // A low disk has no room left, and must still take deletes, which may rewrite pages.
  if (bytes > (host.isLowOnSpace ? host.freeBytes / 2 : host.roomBytes)) return NOSPACE;
  host.admittedBytes = bytes;
  return undefined;
}

/** A round that waited for room would keep its held keys from the eviction that it waits for (Y3). */
const holdsKeys = ({ prepared }: Replica, request: Request): boolean =>
  isOfRound(request) && prepared.hold !== undefined;

/** Whether the replicas allow a write now. `later` means that a two-phase vote is pending. */
export function permissionFor(
  replica: Replica,
  { at, grows }: Pick<Request, 'at' | 'grows'>,
  host: Host,
): Failure | 'granted' | 'later' {
  if (isShort(replica, host)) return NOREPLICAS;
  const { voting } = host.protocol;
  if (voting === undefined && host.now < host.transferUntil && replica.peers.size > 0) return TRYAGAIN;
  if (voting === undefined) return grows && host.isLowOnSpace ? NOSPACE : 'granted';
  const ballot = voting.outcomeFor(replica, at, host);
  return ballot === undefined ? 'later' : (objectionIn(ballot, grows) ?? 'granted');
}

/** The error if a member's vote forbids the write. Only a veto forbids a write that needs no more space. */
function objectionIn({ votes }: Ballot, grows: boolean): Failure | undefined {
  for (const [slave, vote] of votes) {
    if (vote === 'veto') return fault('ABORTED', `${slave} vetoes all writes`);
    if (vote === 'no-space' && grows) return fault('ABORTED', `${slave} is low on disk space`);
  }
  return undefined;
}
