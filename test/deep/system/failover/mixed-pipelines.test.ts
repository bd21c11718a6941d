/** Pipelines that read a key and then write it get no error at a ring's gateway when the key's owner is killed. */
import { expect } from 'chai';

import { ReplyWire } from '../../../support/clients/reply-wire.ts';
import { ClusterProcesses } from '../../../support/processes/cluster-processes.ts';

/** The longest pipeline becomes a job. */
const PAIRS = [1, 1, 2, 3, 20];

/** Each read must show the write before it, and not the one behind it. */
async function expectPairs(wire: ReplyWire, key: string, pairs: number): Promise<void> {
  const numbers = Array.from({ length: pairs }, (_, at) => at);
  const replies = await wire.ask(...numbers.flatMap(() => [`STRLEN ${key}`, `APPEND ${key} x`]));
  expect(replies).to.deep.equal(numbers.flatMap((number) => [`:${number}\r\n`, `:${number + 1}\r\n`]));
}

for (const order of ['connection', 'partition'])
  describe(`a ring with --pipeline-order ${order}`, () => {
    let cluster: ClusterProcesses;
    let wires: readonly ReplyWire[] = [];

    before(async () => {
      // No command may fail, however long the failover takes on this machine.
      const coordination = ['--pipeline-order', order, '--request-timeout', '60000'];
      cluster = await ClusterProcesses.start({ slaves: 3, coordination });
    });

    after(async () => {
      for (const wire of wires) wire.close();
      await cluster?.end();
    });

    it('answers the reads before writes that were under way when their owner was killed', async () => {
      const { owner } = await cluster.where('{a}');
      wires = PAIRS.map(() => new ReplyWire(cluster.ports.port));
      await Promise.all(wires.map((wire) => wire.ask('SET {a} 1')));
      cluster.pause(owner.id);
      const pipelines = wires.map((wire, at) => expectPairs(wire, `{a}${at}`, PAIRS[at]));
      // The gateway has taken the pipelines when it answers a later connection.
      await Promise.all([...pipelines, cluster.where('{a}').then(() => cluster.kill(owner.id))]);
    });
  });
