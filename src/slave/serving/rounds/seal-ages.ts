/** Tells operators of seals that last. A seal's age counts from when its present owner has first noticed it. */
import type { SealUsage } from '../../../common/message/round-usage.ts';
import type { Instant } from '../../../common/time.ts';
import type { Lock } from '../../log/seal.ts';
import { loggedLockOf } from '../../replication/locks.ts';
import { isOpen, type Replica } from '../../replication/replica.ts';
import { replicasOf, type State } from '../../state.ts';

/** A younger seal is a normal part of a round, or of a failover. */
const OLD_MS = 1_000;

export class SealAges {
  readonly #noticedAt = new WeakMap<Lock, Instant>();

  notice(replicas: readonly Replica[], now: Instant): void {
    for (const seal of sealsIn(replicas)) if (!this.#noticedAt.has(seal)) this.#noticedAt.set(seal, now);
  }

  usageOf(state: State, now: Instant): SealUsage {
    const open = replicasOf(state).filter(isOpen);
    const ages = sealsIn(open).map((seal) => Math.floor(now - (this.#noticedAt.get(seal) ?? now)));
    const old = ages.filter((ms) => ms >= OLD_MS);
    return { partitions: open.length, old: old.length, oldestMs: Math.max(0, ...old) };
  }
}

const sealsIn = (replicas: readonly Replica[]): readonly Lock[] =>
  replicas.flatMap((one) => loggedLockOf(one) ?? []);
