/**
 * The fast path for the two rounds of a wide MGET (protocol, Y8): it answers a whole message from committed data,
 * without write sets. A key that needs more, such as an expired one, counts as changed, and its gateway then
 * sends ordinary reads.
 */
import type { Key } from '../../../common/ids.ts';
import type { Instant, Stamp } from '../../../common/time.ts';
import type { GetStep, Outcome, Step } from '../../../redis/keyspace/locks/steps.ts';
import { isPast, NEVER } from '../../../redis/keyspace/time.ts';
import { usesOf } from '../eviction/owners-uses.ts';
import { isAuthority, type Replica } from '../../replication/replica.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import type { State } from '../../state.ts';
import type { DataHost } from '../commands/data-commands.ts';
import { interestIn } from '../notifications/command-notifications.ts';
import { prefetch } from '../prefetch/cold-keys.ts';
import { ownersTime } from '../reads/committed-reads.ts';
import { replicaAt } from './trial.ts';

/** Longer replies go the ordinary way, on which their memory is measured. */
const VALUES_BYTES_MAX = 1 << 20;

const CHANGED: Outcome = { kind: 'changed' };

/** Returns undefined unless this slave may answer for every step both before and after `answer` (P4, P5). */
export function whileOwner<S extends Step>(
  host: DataHost,
  steps: readonly S[],
  answer: (step: S) => Outcome,
): readonly Outcome[] | undefined {
  const { replicas } = host.state;
  const ownsAll = (now: Instant): boolean =>
    steps.every(({ partition }) => {
      const replica = replicas[partition];
      return replica !== undefined && isAuthority(replica, now) && !replica.table.isDamaged;
    });
  if (!ownsAll(host.now())) return undefined;
  const outcomes = steps.map(answer);
  return ownsAll(host.now()) && host.isAwake() ? outcomes : undefined;
}

export function getAll(host: DataHost, steps: readonly GetStep[]): readonly Outcome[] {
  const { state } = host;
  if (state.host.tables.isCold && steps.filter(({ key }) => prefetch(state, key) !== undefined).length > 0)
    return steps.map(() => ({ kind: 'cold' }));
  const at = { now: host.now(), wall: host.wall() };
  let bytes = 0;
  const get = (step: GetStep): Outcome => {
    const replica = replicaAt(state, step);
    const outcome =
      bytes > VALUES_BYTES_MAX
        ? CHANGED
        : unlessBroken(state.host, replica.table, () => valueAt(state, replica, step.key, at));
    if (outcome?.kind === 'value') bytes += outcome.value?.length ?? 0;
    return outcome === undefined || bytes > VALUES_BYTES_MAX ? CHANGED : outcome;
  };
  const tellsMisses = interestIn(state.host.notifications, undefined)?.wantsMisses === true;
  return (tellsMisses ? undefined : whileOwner(host, steps, get)) ?? steps.map(() => CHANGED);
}

/** Locks and uncommitted writes are left to the check, which always follows. */
function valueAt(
  state: State,
  replica: Replica,
  key: Key,
  at: { readonly now: Instant; readonly wall: Stamp },
): Outcome {
  const { host } = state;
  const seq = replica.committed;
  const stored = host.cache.read(host.tables, replica.table, key);
  if (stored === undefined) {
    host.misses += 1;
    return { kind: 'value', seq, value: undefined };
  }
  const { isCollection, expiresAt, value } = stored;
  if (isCollection || (expiresAt !== NEVER && isPast(expiresAt, ownersTime(replica, at)))) return CHANGED;
  host.hits += 1;
  usesOf(state, replica, at.now)?.touch(key, at.now);
  return { kind: 'value', seq, value };
}
