/** Simulated coordination servers have one cluster, and force no quorum, so none may refuse another. */
import { invariant } from '../../src/common/invariant.ts';
import type { ServerHello } from '../../src/common/message/servers.ts';
import { clusterIn, historyIn } from '../../src/coordination/metadata-log.ts';
import { serverRefusalOf } from '../../src/coordination/election/server-admission.ts';
import type { CoordinationProcess } from './coordination.ts';
import type { MetadataLogDisk } from './disk.ts';

export function checkAdmitted(
  hello: ServerHello,
  server: CoordinationProcess,
  { disk }: MetadataLogDisk,
): void {
  const refusal = serverRefusalOf(hello, {
    address: server.name,
    clusterId: clusterIn(disk),
    history: historyIn(disk),
    isLed: server.isLed,
    isRegistered: (slave) => server.isLeading && server.state.sessions.has(slave),
  });
  invariant(refusal === undefined, () => `${server.name} refuses a server that ${refusal?.why}`);
}
