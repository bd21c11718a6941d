/** The sides of `everyday.ts`: each contender, with the client that drives it. */
import { ETCD_CLIENT } from './etcd-client.ts';
import { startEtcd } from './etcd.ts';
import { type Client, REDIS_BENCHMARK, ROUND_TRIPS } from './everyday-clients.ts';
import { buildOf, type Contender, type Layout, startShape, startValkey } from './everyday-contenders.ts';
import type { Driven } from './everyday-works.ts';
import { startValkeyCluster } from './valkey-cluster.ts';

export interface Side extends Driven {
  readonly name: string;
  readonly isPiazza: boolean;
}

interface Field extends Layout {
  /** `single`, `server` or `ring`. */
  readonly shape: string;
  /** Each is a peer, a commit, or a folder of built programs. */
  readonly beside: readonly string[];
  /** Some works are more than `redis-benchmark` can send. */
  readonly needsRoundTrips?: boolean;
}

const PEERS = new Map<string, () => Promise<Contender>>([
  ['valkey', () => startValkey()],
  ['valkey-cluster', startValkeyCluster],
  ['valkey-cluster-wait', async () => ({ ...(await startValkeyCluster()), awaitedReplicas: 1 })],
  ['etcd', startEtcd],
]);

export const usualPeersOf = (shape: string): readonly string[] =>
  shape === 'ring' ? ['valkey-cluster', 'valkey-cluster-wait', 'etcd'] : ['valkey'];

/** Clients share the processors with the servers. So if a cluster needs `round-trips.c`, all that speak RESP get it. */
function clientOf(name: string, { beside, needsRoundTrips = false }: Field): Client {
  if (name === 'etcd') return ETCD_CLIENT;
  const hasCluster = beside.some((other) => other.startsWith('valkey-cluster'));
  return needsRoundTrips || hasCluster ? ROUND_TRIPS : REDIS_BENCHMARK;
}

async function startSide(name: string, field: Field): Promise<Side> {
  const startPeer = PEERS.get(name);
  const contender = await (startPeer?.() ??
    startShape(field.shape, name === 'now' ? 'dist' : buildOf(name), field));
  return { ...contender, name, isPiazza: startPeer === undefined, client: clientOf(name, field) };
}

/** Runs `use` with the present build first, and then those beside it. */
export async function withSides<Result>(
  field: Field,
  use: (sides: readonly Side[]) => Promise<Result>,
): Promise<Result> {
  const sides: Side[] = [];
  try {
    for (const name of ['now', ...field.beside]) sides.push(await startSide(name, field));
    return await use(sides);
  } finally {
    await Promise.all(sides.map((side) => side.stop()));
  }
}
