/**
 * The commands with which a backup takes its snapshots between cross-partition transactions (`lock-barrier.ts`). They
 * come between FILL and the first READ (`snapshots.ts`), each only when all slaves have finished the one before.
 *
 *     PIAZZA SNAPSHOT QUIESCE partition name ms [lost …]   QUIET: no lock is left, and none is granted for that long
 *     PIAZZA SNAPSHOT CAPTURE partition name               TAKEN: the snapshot has all that was logged before
 *     PIAZZA SNAPSHOT RELEASE partition name               RELEASED: no owner has granted a lock until now
 *
 * Each is idempotent, and may also answer WAIT, GONE, or why it has failed. An exact backup sends HOLD after QUIESCE.
 */
import type { Partition } from '../../../common/ids.ts';
import { type Reply, Simple } from '../../../common/reply.ts';
import { after } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { syntaxError, textOf } from '../../../redis/resp/errors.ts';
import { countOf } from '../../../redis/resp/parse/count.ts';
import { isAuthority } from '../../replication/replica.ts';
import { GONE, WAIT } from '../reads/scan.ts';
import { BARRIER_MS_MAX, hasLocks, type LockBarrier, whyBarrierIsBroken } from './lock-barrier.ts';
import { checkpointAll, no, type Part, type Snapshot, type SnapshotHost, TAKEN } from './open-snapshot.ts';
import { StoredSnapshot } from './stored-snapshot.ts';

const QUIET = new Simple('QUIET');
const RELEASED = new Simple('RELEASED');

export function quiesce(
  host: SnapshotHost,
  snapshot: Snapshot | undefined,
  [duration = EMPTY, ...lost]: readonly Buffer[],
): Reply {
  const ms = countOf(duration, 1);
  if (ms === undefined || ms > BARRIER_MS_MAX) return syntaxError;
  if (snapshot !== undefined && snapshot.barrier === undefined) {
    const until = after(host.now(), ms);
    snapshot.barrier = { until, lost: new Set(lost.map((one) => Number(textOf(one)))), stage: 'raised' };
    host.submit({ kind: 'refuse-locks', name: snapshot.name, until });
  }
  return whileQuiet(host, snapshot, () => QUIET);
}

export const capture = (host: SnapshotHost, asked: Snapshot | undefined): Reply =>
  whileQuiet(host, asked, (snapshot, barrier, parts) => {
    if (barrier.stage === 'raised') {
      // A host may have logged a decision after its own slave was quiet, so only now is the end of its log far enough.
      for (const part of parts.values()) part.seq = part.replica.log.end.seq;
      snapshot.stored?.store.close();
      snapshot.stored = undefined;
      barrier.stage = 'capturing';
    }
    if (!checkpointAll(host, parts)) return WAIT;
    snapshot.stored ??= new StoredSnapshot(host.state.host.tables, parts.values());
    return TAKEN;
  });

export function release(host: SnapshotHost, asked: Snapshot | undefined): Reply {
  if (asked?.barrier?.stage === 'released') return RELEASED;
  return whileQuiet(host, asked, ({ name, stored }, barrier, parts) => {
    if (barrier.stage !== 'capturing' || stored === undefined) return GONE;
    const now = host.now();
    // The leases prove that no other owner has granted a lock meanwhile (P4).
    const isSure = [...parts.values()].every(({ replica }) => isAuthority(replica, now)) && host.isAwake();
    if (!isSure) return WAIT;
    barrier.stage = 'released';
    host.submit({ kind: 'resume', name });
    return RELEASED;
  });
}

/** Lifts a broken barrier, since the backup's CLOSE may be routed to a new owner. */
export function liftIfBroken(host: SnapshotHost, { name, barrier, parts }: Snapshot): void {
  if (barrier === undefined || !host.state.lockBarriers.has(name)) return;
  const why = whyBarrierIsBroken(barrier, [...(parts?.values() ?? [])], host.now());
  if (why !== undefined) host.submit({ kind: 'resume', name });
}

/** Runs `then` if the barrier stands unbroken, and no lock is left. */
function whileQuiet(
  host: SnapshotHost,
  snapshot: Snapshot | undefined,
  then: (snapshot: Snapshot, barrier: LockBarrier, parts: Map<Partition, Part>) => Reply,
): Reply {
  if (snapshot?.barrier === undefined || snapshot.parts?.size !== snapshot.size) return GONE;
  const { name, barrier, parts } = snapshot;
  const { state } = host;
  if (state.host.damage !== undefined) return GONE;
  const now = (snapshot.usedAt = host.now());
  const all = [...parts.values()];
  const why = whyBarrierIsBroken(barrier, all, now);
  if (why !== undefined) return no(state, why);
  host.tellUse(now);
  const isLocked = all.some(({ replica }) => hasLocks(replica, barrier.lost));
  return state.lockBarriers.has(name) && !isLocked ? then(snapshot, barrier, parts) : WAIT;
}
