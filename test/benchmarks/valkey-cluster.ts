/** Valkey Cluster as a peer of the ring: three masters with one replica each, all of which flush every write. */
import { SLOTS } from '../../src/common/ids.ts';
import { HOST } from '../support/processes/cluster-processes.ts';
import { freePort } from '../support/processes/free-port.ts';
import { until } from '../support/processes/program.ts';
import type { RealRedis } from '../support/processes/real-redis.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { type Contender, startDurableValkey } from './everyday-contenders.ts';

const MASTERS = 3;

interface Node extends RealRedis {
  readonly busPort: number;
}

const ask = ({ port }: Node, ...args: readonly (string | number)[]): Promise<string> =>
  toolOutput('redis-cli', ['-e', '-h', HOST, '-p', port, ...args].map(String));

const untilReplied = (node: Node, args: readonly string[], part: string): Promise<void> =>
  until(`${part} for ${args.join(' ')}`, async () => (await ask(node, ...args)).includes(part));

/** `round-trips.c` divides the slots in the same way. */
const firstSlotOf = (master: number): number => Math.ceil((master * SLOTS) / MASTERS);

async function startNode(): Promise<Node> {
  const busPort = await freePort();
  return {
    busPort,
    ...(await startDurableValkey('--cluster-enabled', 'yes', '--cluster-port', `${busPort}`)),
  };
}

/** The masters come first, and then their replicas in the same order. */
async function formCluster(nodes: readonly Node[]): Promise<void> {
  const masters = nodes.slice(0, MASTERS);
  for (const [at, master] of masters.entries())
    await ask(master, 'cluster', 'addslotsrange', firstSlotOf(at), firstSlotOf(at + 1) - 1);
  for (const { port, busPort } of nodes.slice(1)) await ask(nodes[0], 'cluster', 'meet', HOST, port, busPort);
  for (const [at, master] of masters.entries()) {
    const id = (await ask(master, 'cluster', 'myid')).trim();
    await untilReplied(nodes[MASTERS + at], ['cluster', 'replicate', id], 'OK');
  }
  for (const master of masters) await untilReplied(master, ['info', 'replication'], 'state=online');
  for (const node of nodes) await untilReplied(node, ['cluster', 'info'], 'cluster_state:ok');
}

export async function startValkeyCluster(): Promise<Contender> {
  const nodes: Node[] = [];
  const stop = (): Promise<void> => {
    for (const node of nodes.toReversed()) node.stop();
    return Promise.resolve();
  };
  try {
    while (nodes.length < 2 * MASTERS) nodes.push(await startNode());
    await formCluster(nodes);
  } catch (error) {
    await stop();
    throw error;
  }
  const masterPorts = nodes.slice(0, MASTERS).map(({ port }) => port);
  return { host: HOST, port: masterPorts[0], masterPorts, pids: nodes.map(({ pid }) => pid ?? 0), stop };
}
