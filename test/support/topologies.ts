/** Views and topologies for the tests of Sentinels. Each machine's host is its name. */
import { slaveId, storeId } from '../../src/common/ids.ts';
import type { Replication } from '../../src/common/replication.ts';
import type { SlaveRecord, View } from '../../src/common/view.ts';
import type { Instance, Topology } from '../../src/redis/frontend/sentinel/topology.ts';
import { viewOf } from './fakes/gateway-world.ts';

/** `members`: of the only partition, such as `a b c`. `slaves`: all, with what is special about each. */
export function viewWith(
  members: string,
  slaves: Readonly<Record<string, Partial<SlaveRecord>>>,
  replication: Replication = 'successor',
): View {
  const view = viewOf([members]);
  const records = Object.entries(slaves).map(([host, more]): SlaveRecord => ({
    id: slaveId(host),
    store: storeId('0'.repeat(32)),
    boot: { count: 1, nonce: 'n' },
    pid: 1,
    host,
    port: 6379,
    peerPort: 16380,
    readPort: 16381,
    stage: 'alive',
    ...more,
  }));
  const settings = { ...view.settings, replication };
  return { ...view, settings, slaves: new Map(records.map((record) => [record.id, record])) };
}

/** `a` is up, `a?` suspect and `a!` down. */
const instanceOf = (arg: string, port: number): Instance => ({
  host: arg.replace(/[?!]$/, ''),
  port,
  health: arg.endsWith('!') ? 'down' : arg.endsWith('?') ? 'suspect' : 'up',
});

/** `members`: the master, then its replicas. */
export function topologyOf(members: string, sentinels: readonly string[] = []): Topology {
  const [master = '', ...replicas] = members.split(' ');
  return {
    master: instanceOf(master, 6379),
    replicas: replicas.map((replica) => instanceOf(replica, 16381)),
    sentinels: sentinels.map((host) => ({ host, port: 26379 })),
    epoch: 1,
  };
}
