/** What a coordination server concludes from the silence of the others. */
import { expect } from 'chai';

import { quietMsOf } from '../../src/coordination/health/heartbeat-tally.ts';
import { crashMachine } from './machines.ts';
import { SETTINGS, ThreeMachines } from './three-machines.ts';

function founded(): ThreeMachines {
  const machines = new ThreeMachines(1, 'successor');
  machines.pass(8_000);
  expect([machines.cluster.coordination.name, machines.cluster.health]).to.deep.equal(['C', 'healthy']);
  return machines;
}

describe('the last contact of a server that has lost its quorum', () => {
  for (const [who, place, pauseMs] of [
    ['the leader', 0, 0],
    ['a standby that reads old messages after a pause', 2, 6_000],
  ] as const)
    it(`is shortly before the loss, at ${who}`, () => {
      const machines = founded();
      const { process, lastContact } = machines.cluster.servers[place];
      process.pause(pauseMs);
      machines.pass(1_000);
      const lostAt = process.clock.wall();
      for (const other of [1, 2]) crashMachine(machines.cluster, (place + other) % 3);
      machines.pass(10_000);
      expect(lostAt - lastContact.at).to.be.within(0, 6_000);
    });
});

describe('the slave in the process of a leader that falls silent', () => {
  it('has used up one failure timeout when the next leader begins', () => {
    const machines = founded();
    const { servers, slaves } = machines.cluster;
    const [former, ...others] = servers;
    for (const { process } of [former, slaves.get('s1')]) process.pause(20_000);
    const leader = () => others.find(({ isLeading }) => isLeading);
    machines.pass(5_000, () => leader() !== undefined);
    const { state, now } = leader();
    const silent = [...slaves.keys()].filter(
      (id) => quietMsOf(state.tally, id, now) > SETTINGS.failureTimeoutMs / 2,
    );
    expect(silent).to.deep.equal(['s1']);
  });
});
