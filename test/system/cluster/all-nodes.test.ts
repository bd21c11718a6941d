/** An address in the topology answers for its own node, and a gateway for the whole ring. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { itCountsEverythingOnce } from '../../support/clients/all-nodes.ts';
import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { PATIENT } from '../../support/processes/patient.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

describe('a ring of separate programs', () => {
  let cluster: ClusterProcesses;

  before(async () => {
    cluster = await sharedCluster();
  });

  itCountsEverythingOnce(() => ({ host: HOST, port: cluster.ports.port }));
});

describe('a ring of three machines', () => {
  let servers: readonly PiazzaServer[] = [];

  before(async () => {
    servers = await startPiazzaServers(3, ['--partitions', '16', ...PATIENT]);
  });

  after(() => removeAll(servers));

  itCountsEverythingOnce(() => servers[0]);

  it('redirects to node ports, and counts their subscribers at any gateway', async () => {
    const [{ host, nodePort }, other] = servers;
    const [node, gateway] = [new Redis(nodePort, host), new Redis(other.port, other.host)];
    try {
      const replies = await Promise.all([...'abcdefghij'].map((key) => node.get(key).catch(String)));
      expect(replies.filter(Boolean).join('\n')).to.match(
        new RegExp(`^(.*MOVED \\d+ \\S+:${nodePort}\n?)+$`),
      );
      await node.subscribe('news');
      expect(await gateway.pubsub('NUMSUB', 'news')).to.deep.equal(['news', 1]);
    } finally {
      node.disconnect();
      gateway.disconnect();
    }
  });
});

describe('a ring of one machine', () => {
  let servers: readonly PiazzaServer[] = [];

  before(async () => {
    servers = await startPiazzaServers(1, ['--cluster-enabled', 'yes']);
  });

  after(() => removeAll(servers));

  itCountsEverythingOnce(() => servers[0]);
});
