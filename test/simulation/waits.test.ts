import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { isOpen } from '../../src/slave/replication/replica.ts';
import { MACHINES } from './machines.ts';
import { ThreeMachines } from './three-machines.ts';
import { SILENT_LINK_MS, WaitTrial } from './waits.ts';

describe('clients that block and watch at every machine, through faults', () => {
  for (const replication of REPLICATIONS)
    it(`lose no element, and miss no write, with ${replication}`, () => {
      const { given, executed, aborted } = new WaitTrial(1, replication).run().counts;
      expect(Math.min(given, executed, aborted)).to.be.above(0);
    });

  it('are not left waiting on a link that has died without a sound', () => {
    const machines = new ThreeMachines(1, 'successor');
    machines.settle();
    const callers = MACHINES.map((place) => machines.callerAt(place));
    const atOwner = callers.find(({ slave }) => isOpen(slave.state.replicas[0]));
    const heard: string[] = [];
    callers.find((caller) => caller !== atOwner).send(['BLPOP q 0'], (reply) => heard.push(String(reply)));
    machines.pass(100);
    for (const link of atOwner.slave.connections) link.reaches = () => false;
    atOwner.send(['RPUSH q element'], () => undefined);
    machines.pass(1_000);
    expect(heard, 'the link is dead').to.deep.equal([]);
    machines.pass(SILENT_LINK_MS);
    expect(heard).to.deep.equal(['q,element']);
  });
});
