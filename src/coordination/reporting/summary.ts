/**
 * Aggregates bursts of per-partition events (failovers, transfers and copies) into one event each, called a sum. Below,
 * "fenced 3" means that three partitions were stopped for a failover, and s3 is a slave.
 *
 *     fenced 1, fenced 3, fenced 85 ── quiet for a moment ──► "89 partitions are failing over …"
 *     a first copy to s3 ─► "being copied to s3" ── many more ── none for a moment ──► "57 partitions copied to s3 …"
 *
 * A sum that keeps growing is still reported periodically. Sums are only informational, so they are kept in memory.
 */
import type { Epoch, Partition, SlaveId } from '../../common/ids.ts';
import { unreachable } from '../../common/invariant.ts';
import type { Instant } from '../../common/time.ts';
import { type Configuration, type Member, sameMember } from '../../common/view.ts';
import type { Sum, SumKind } from './sums.ts';
import { configurationAt, isAlive, note, type State, traitsOf } from '../state.ts';
import { joined, named, partitionsPhrase, type Phrase, phrase, variants } from '../../common/text/phrase.ts';

/** A sum is reported when nothing has been added to it for this long. */
const QUIET_MS = 500;
/** A sum is reported at this age, even if it is still growing. */
const SUM_MS_MAX = 2_000;

interface Addend {
  readonly kind: SumKind;
  readonly partitions?: number;
  readonly slave?: SlaveId | undefined;
  readonly why?: string;
  readonly previousOwner?: SlaveId;
}

function addTo(state: State, { kind, partitions = 1, slave, why = '', previousOwner }: Addend): void {
  const { sums } = state.sums;
  const { now } = state;
  const sum = sums.get(kind) ?? newSum(kind, now);
  sum.lastAt = now;
  sum.partitions += partitions;
  sum.why = why;
  sum.previousOwner ??= previousOwner;
  if (slave !== undefined) sum.bySlave.set(slave, (sum.bySlave.get(slave) ?? 0) + partitions);
  sums.set(kind, sum);
}

const newSum = (kind: SumKind, now: Instant): Sum => ({
  kind,
  since: now,
  lastAt: now,
  partitions: 0,
  bySlave: new Map(),
  why: '',
});

export const sumFenced = (state: State, partitions: number, epoch: Epoch): void =>
  addTo(state, { kind: 'fenced', partitions, why: String(epoch) });

export const sumNotCopied = (state: State, slave: SlaveId, why: string): void =>
  addTo(state, { kind: 'not-copied', slave, why });

/** Records that copies to these slaves (learners) have started. The first copy to each slave is reported at once. */
export function sumCopying(state: State, learners: readonly Member[]): void {
  const { copying } = state.sums;
  for (const { slave } of learners) {
    const known = copying.get(slave);
    if (known === undefined) {
      note(state, 'copying', `partitions are being copied to ${slave}`, { slave });
      copying.set(slave, { since: state.now, lastAt: state.now, partitions: 0 });
    } else known.lastAt = state.now;
  }
}

/**
 * Counts the new owners and new replicas in `results`, the partitions' new member lists. These lists are durable, but
 * the cluster view still has the old lists, with which they are compared.
 */
export function sumResults(state: State, results: ReadonlyMap<Partition, Configuration>): void {
  for (const [partition, { members }] of results) {
    const old = configurationAt(state, partition).members;
    const before = old[0]?.slave;
    const owner = members[0]?.slave;
    if (before !== undefined && owner !== before)
      addTo(state, {
        kind: hasAnswered(state, partition, before) ? 'handed-over' : 'promoted',
        slave: owner,
        previousOwner: before,
      });
    for (const member of members) {
      const copying = old.some((one) => sameMember(one, member))
        ? undefined
        : state.sums.copying.get(member.slave);
      if (copying === undefined) continue;
      copying.partitions += 1;
      copying.lastAt = state.now;
    }
  }
}

/**
 * Whether the previous owner took part in the change of owner, which makes it a transfer rather than a failover. The
 * owner must have answered the request to stop serving (the fence) or, with `raft`, be alive.
 */
const hasAnswered = (state: State, partition: Partition, slave: SlaveId): boolean =>
  traitsOf(state).isSelfGoverned
    ? isAlive(state, slave)
    : state.fences.get(partition)?.replies.has(slave) === true;

/** Reports the sums that have fallen quiet, or all of them if the cluster has settled. */
export function tellSums(state: State, isSettled: boolean): void {
  const { now } = state;
  const { sums, copying } = state.sums;
  for (const sum of sums.values()) {
    if (!isSettled && now - sum.lastAt < QUIET_MS && now - sum.since < SUM_MS_MAX) continue;
    sums.delete(sum.kind);
    tellSum(state, sum);
  }
  if (copying.size === 0) return;
  const learning = learnersOf(state);
  for (const [slave, episode] of copying) {
    // Report consecutive copies to a slave as one event: wait until it has received no partition for a while, since
    // another copy may be about to be scheduled.
    if (learning.has(slave) || (!isSettled && now - episode.lastAt < QUIET_MS)) continue;
    copying.delete(slave);
    const tookMs = episode.lastAt - episode.since;
    if (episode.partitions === 0) continue;
    const text = phrase`${partitionsPhrase(episode.partitions)} ${variants('copied', 'was copied')} to ${named(slave)} in ${(tookMs / 1_000).toFixed(1)} s`;
    note(state, 'copied', text, { slave });
  }
}

function tellSum(state: State, sum: Sum): void {
  const { kind, since, lastAt, bySlave, partitions, previousOwner } = sum;
  note(state, kind, textOf(sum), {
    level: kind === 'not-copied' ? 'warn' : 'info',
    since: wallAt(state, since),
    until: wallAt(state, lastAt),
    ...(bySlave.size === 0 ? {} : { shares: Object.fromEntries(bySlave) }),
    ...(partitions === 1 && previousOwner !== undefined && { previousOwner }),
  });
}

const wallAt = ({ wall, now }: State, at: Instant): number => Math.round(wall - (now - at));

function learnersOf({ intentions, membersRequests }: State): ReadonlySet<SlaveId> {
  const learners = new Set<SlaveId>();
  for (const { membersRequest } of membersRequests.values())
    if (membersRequest.comes !== undefined) learners.add(membersRequest.comes.slave);
  for (const intention of intentions.values())
    if (intention.kind === 'grow') learners.add(intention.learner.slave);
  return learners;
}

function textOf({ kind, partitions, bySlave, why }: Sum): Phrase {
  const count = partitionsPhrase(partitions);
  const shares = [...bySlave].sort().map(([slave, share]) => phrase`${named(slave)} ${share}`);
  switch (kind) {
    case 'fenced':
      return phrase`${count} ${partitions === 1 ? 'is' : 'are'} failing over to the remaining replicas (epoch ${why})`;
    case 'promoted':
      return phrase`${count} failed over to new owners: ${joined(shares)}`;
    case 'handed-over':
      return phrase`leadership of ${count} transferred to new owners: ${joined(shares)}`;
    case 'not-copied':
      return phrase`${count} could not be copied yet (${joined(shares)}): ${why}`;
    default:
      return unreachable(kind);
  }
}
