/** Whatever clients send, and in whatever pieces, they are answered with the same bytes on both kinds of sockets. */
import { expect } from 'chai';

import { prng } from '../../../src/common/util/prng.ts';
import { ClusterProcesses } from '../../support/processes/cluster-processes.ts';
import { RawClient } from '../../support/fakes/echo-server.ts';
import { withSeeds } from '../../support/seeds.ts';
import { END, Talk } from '../../support/talk.ts';

const CONNECTIONS = 40;
describe('slaves with different sockets', () => {
  const clusters: ClusterProcesses[] = [];

  after(() => Promise.all(clusters.map((cluster) => cluster.end())));

  before(async () => {
    for (const kind of ['net', 'auto']) {
      const slave = ['--sockets', kind, '--durability', 'os'];
      clusters.push(await ClusterProcesses.start({ slaves: 1, coordination: ['--replicas', '1'], slave }));
    }
  });

  withSeeds('sockets-agree', (seed) => {
    it('give the same replies', async () => {
      const talk = new Talk(prng(seed));
      for (let number = 1; number <= CONNECTIONS; number += 1) {
        const pieces = talk.pieces(talk.bytes());
        const heard = await Promise.all(clusters.map((cluster) => repliesTo(cluster, pieces)));
        expect(heard[1], `connection ${number}`).to.equal(heard[0]);
      }
    });
  });
});

/** HELLO tells the number of the connection, and the id of the cluster. */
async function repliesTo(cluster: ClusterProcesses, pieces: readonly Buffer[]): Promise<string> {
  const client = await RawClient.connect(cluster.location('s1').port);
  for (const piece of pieces) {
    client.socket.write(piece);
    await new Promise(setImmediate);
  }
  while (!client.text().endsWith(END) && !client.closed) await new Promise(setImmediate);
  client.socket.destroy();
  return client
    .text()
    .replaceAll(/(\$2\r\nid\r\n:)\d+/g, '$1N')
    .replaceAll(/(piazza_cluster\r\n\$32\r\n)\w+/g, '$1ID');
}
