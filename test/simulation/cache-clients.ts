/**
 * Clients that use a world as a cache: they write more than `maxmemory` holds, and an operator changes the policy now and then.
 *
 * Only keys that expire are evicted, and the judge lets those go early. Each key is written once and asked for again and again, so
 * the history shows if an evicted key comes back.
 */
import type { Policy } from '../../src/common/maxmemory.ts';
import type { Cluster } from './cluster.ts';
import { Customer } from './customer.ts';
import type { Workload } from './workload.ts';

const POLICIES: readonly Policy[] = ['volatile-lru', 'volatile-lru', 'volatile-ttl', 'volatile-random'];
const ORDER_EVERY_MS = 5_000;

const CLIENTS = 3;
const VALUE = 'c'.repeat(1_500);

/** Of the last so many keys, some are still there. */
const RECENT = 150;

export function startCacheClients(workload: Workload, cluster: Cluster, bytes: number): void {
  const { world } = cluster;
  let written = 0;
  const nextCommand = (): readonly string[] =>
    written === 0 || world.chance(40)
      ? ['SET', `cache${(written += 1)}`, VALUE, 'PX', '7200000']
      : ['EXISTS', `cache${world.between(Math.max(1, written - RECENT), written)}`];
  const goOn = (customer: Customer): void => {
    if (workload.isOver) return;
    world.in(world.between(10, 150), () => customer.operate(nextCommand(), () => goOn(customer)));
  };
  const order = (): void => {
    if (workload.isOver) return;
    const { coordination } = cluster;
    if (coordination.isLeading)
      coordination.order({ kind: 'maxmemory', change: { bytes, policy: world.pick(POLICIES) } });
    world.in(ORDER_EVERY_MS, order);
  };
  order();
  for (let client = 0; client < CLIENTS; client += 1) goOn(new Customer(workload, cluster, 'gateway'));
}
