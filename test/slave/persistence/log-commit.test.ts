/** When an owner's commit starts (protocol, I19). Slave a owns one partition and follows c in the other. */
import { expect } from 'chai';

import { partition } from '../../../src/common/ids.ts';
import { wakeAt } from '../../../src/slave/slave.ts';
import {
  configuration,
  exchange,
  K1,
  SETTINGS,
  SlaveBench,
  wireView,
} from '../../support/fakes/slave-bench.ts';

const writes = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, at) => `SET {${K1}}${at} x`);

const deliver = (from: SlaveBench, to: SlaveBench): void => {
  const sent = from.sent.splice(0).filter((one) => one.to === to.name);
  to.from(from.name, ...sent.map(({ message }) => message));
};

/** Slave a has just followed a write. `write` lets c send it another. */
function ring(replication = SETTINGS.replication) {
  const settings = { ...SETTINGS, replication };
  const configurations = [configuration(3, 'ab'), configuration(3, 'ca')];
  const view = { ...wireView(configurations[0], settings), configurations };
  const all = ['a', 'b', 'c'].map((name) => new SlaveBench(name, { settings }));
  for (const bench of all) {
    bench.open(...all.filter((other) => other !== bench).map(({ name }) => name));
    bench.control({ kind: 'registered', clusterId: 'c'.repeat(32), view });
  }
  exchange(all);
  const [a, b, c] = all;
  const write = (): void => {
    c.feed({ kind: 'requests', requests: [c.request('SET a x', { partition: partition(1) })] });
  };
  write();
  exchange(all);
  a.tick();
  exchange(all);
  return { all, a, b, c, write };
}

describe("an owner's commit of a batch", () => {
  it("shares its flush with the predecessor's entries, while its own are on their way", () => {
    const { all, a, c, write } = ring();
    const tickets = a.ask(...writes(4));
    expect([a.disk.pending, a.sentOf('append', 'b').length]).to.deep.equal([0, 1]);
    write();
    deliver(c, a);
    expect(a.disk.pending).to.equal(1);
    exchange(all);
    expect(tickets.map((ticket) => a.replies.get(ticket))).to.deep.equal(['OK', 'OK', 'OK', 'OK']);
    expect([...c.replies.values()]).to.deep.equal(['OK', 'OK']);
  });

  it("starts at a follower's acknowledgement, and is answered only when it is durable", () => {
    const { a, b } = ring();
    const [ticket] = a.ask(...writes(4));
    deliver(a, b);
    b.persist();
    deliver(b, a);
    expect([a.disk.pending, a.replies.get(ticket)]).to.deep.equal([1, undefined]);
    a.persist();
    expect(a.replies.get(ticket)).to.equal('OK');
  });

  it('starts after 2 ms if nothing comes, and the next one does not wait', () => {
    const { a } = ring();
    a.ask(...writes(4));
    expect(wakeAt(a.state)).to.equal(a.now + 2);
    a.wait(1);
    a.ask(...writes(4));
    expect(a.disk.pending).to.equal(0);
    a.wait(1);
    a.ask(...writes(1));
    expect(a.disk.pending).to.equal(1);
    a.ask(...writes(4));
    expect(a.disk.pending).to.equal(2);
  });

  it('starts before a commit of the tables', () => {
    const { a } = ring();
    a.ask(...writes(4));
    a.state.host.out.writeTables([], () => undefined);
    const effects = a.feed({ kind: 'requests', requests: [] });
    expect(effects.map(({ store }) => store)).to.deep.equal(['log', 'tables']);
  });

  it('does not wait with few writes', () => {
    const { a } = ring();
    a.ask(...writes(3));
    expect(a.disk.pending).to.equal(1);
  });

  it('does not wait in a chain, whose head forwards only what is durable', () => {
    const { a } = ring('chain');
    a.ask(...writes(4));
    expect(a.disk.pending).to.equal(1);
  });
});
