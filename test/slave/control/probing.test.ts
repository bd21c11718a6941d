/** What a slave measures of its disk and its links (U1), and what it does with too few members (F9). */
import { expect } from 'chai';

import { encodePeer } from '../../../src/slave/peers/codec.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  SETTINGS,
  type SlaveBench,
} from '../../support/fakes/slave-bench.ts';

/** Five heartbeats of time, with a write in each. */
function work(benches: readonly SlaveBench[], between: () => void): void {
  for (let round = 0; round < 5; round += 1) {
    benches[0]?.ask(`SET ${K1} x`);
    for (const bench of benches) bench.wait(200);
    for (const bench of benches) bench.tick();
    between();
  }
}

describe('probes', () => {
  it('fill more than a packet, and show which link loses them', () => {
    const benches = cluster(configuration(1, 'ab'));
    const sizes: number[] = [];
    work(benches, () =>
      exchange(benches, (_, { to, message }) => {
        const bytes = Buffer.concat([encodePeer(message)].flat()).length;
        sizes.push(bytes);
        return to === 'c' && bytes > 1_500;
      }),
    );
    const links = benches[0]?.health.at(-1)?.links.map(({ slave, delayMs }) => [slave, delayMs]);
    expect(links).to.deep.equal([
      ['b', 0],
      ['c', 500],
    ]);
  });

  it('show for how long a commit has been waiting', () => {
    const benches = cluster(configuration(1, 'ab'));
    work(benches, () => undefined);
    expect(benches[0]?.health.at(-1)?.diskMs).to.equal(800);
  });

  it('are not sent by a slave that nobody uses', () => {
    const benches = cluster(configuration(1, 'ab'));
    for (const bench of benches) bench.wait(10_000);
    for (const bench of benches) bench.tick();
    expect(benches.map((bench) => bench.sentOf('ping').length + bench.pending)).to.deep.equal([0, 0, 0]);
  });
});

describe('a write that is under way when the last follower leaves', () => {
  it('is not acknowledged on one disk', () => {
    const [a] = cluster(configuration(1, 'ab'), { settings: { ...SETTINGS, membersMin: 2 } });
    const [ticket = 0] = a?.ask(`SET ${K1} x`) ?? [];
    a?.fence(2);
    a?.announce(configuration(2, 'a'));
    a?.persist();
    expect([a?.replies.get(ticket), a?.run(`SET ${K1} y`)]).to.deep.equal([undefined, 'NOREPLICAS']);
  });

  it('is not acknowledged on one machine, if writes need two', () => {
    const [a] = cluster(configuration(1, 'ab'), { settings: { ...SETTINGS, machinesMin: 2 } });
    expect(a?.run(`SET ${K1} y`), 'all slaves of a bench have one host').to.equal('NOREPLICAS');
  });

  for (const [before, after, reply] of [
    [1, 1, undefined],
    [1, 0, 'OK'],
    [0, 1_000, 'OK'],
  ] as const)
    it(`gets ${reply ?? 'no reply'} if min-replicas-to-write was ${before}, and is ${after}`, () => {
      const [a = expect.fail()] = cluster(configuration(1, 'ab'));
      a.state.host.replicasToWrite = before;
      const [ticket = 0] = a.ask(`SET ${K1} x`);
      a.state.host.replicasToWrite = after;
      a.fence(2);
      a.announce(configuration(2, 'a'));
      a.persist();
      expect(a.replies.get(ticket)).to.equal(reply);
    });
});

describe('a write that waits while a machine is replaced', () => {
  it('gets one timeout more, and no more than that (U8)', () => {
    const [a] = cluster(configuration(1, 'ab'), { settings: { ...SETTINGS, membersMin: 2 } });
    const [ticket = 0] = a?.ask(`SET ${K1} x`) ?? [];
    a?.fence(2);
    a?.feed({ kind: 'control-closed' });
    let waitedMs = 0;
    for (; !a?.replies.has(ticket) && waitedMs < 10_000; waitedMs += 500) {
      a?.wait(500);
      a?.tick();
    }
    expect([waitedMs, a?.replies.get(ticket)]).to.deep.equal([6_000, 'UNCERTAIN']);
  });
});
