/** Requests that a gateway sends again: they take effect once, whoever is asked the second time. */
import { expect } from 'chai';

import { OK } from '../../src/common/reply.ts';
import { stamp } from '../../src/common/time.ts';
import type { WriterId } from '../../src/slave/log/dedup-lines.ts';
import { DedupTable, onceOfClient, type Once } from '../../src/slave/log/dedup-table.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  type SlaveBench,
  WALL_AT_START,
} from '../support/fakes/slave-bench.ts';

const GATEWAY = 'gateway1' as WriterId; // Eight characters.

/** Returns the ticket. */
function write(bench: SlaveBench, text: string, number: number, after = 0): number {
  const once: Once = { writer: GATEWAY, start: 1, number, after };
  const request = bench.request(text, { once });
  bench.feed({ kind: 'requests', requests: [request] });
  return request.ticket;
}

function replyTo(bench: SlaveBench, text: string, number: number, after = 0): string | undefined {
  const ticket = write(bench, text, number, after);
  bench.persist();
  return bench.replies.get(ticket);
}

/** The owner starts again, with what its disk has. */
function again(bench: SlaveBench, number: number): SlaveBench {
  const next = bench.restart();
  next.register({ ...configuration(number, bench.name), ownerNonce: next.state.config.nonce });
  next.persist();
  return next;
}

describe('a write that comes again', () => {
  it('is answered when it is committed, like the first time, and done once (E2)', () => {
    const [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    const tickets = [write(a, `INCR ${K1}`, 5), write(a, `INCR ${K1}`, 5)];
    a.persist();
    expect(a.replies.size).to.equal(0);
    exchange([a, b]);
    expect(tickets.map((ticket) => a.replies.get(ticket))).to.deep.equal(['1', '1']);
    expect(a.run(`GET ${K1}`)).to.equal('1');
  });

  it('is known after a restart, from the log or from the table (E3, E6)', () => {
    let [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect(replyTo(a, `INCR ${K1}`, 5)).to.equal('1');
    a = again(a, 4);
    expect(replyTo(a, `INCR ${K1}`, 5)).to.equal('1');
    expect(replyTo(a, `INCR ${K1}`, 6, 5)).to.equal('2');
    a.fill();
    a = again(a, 5);
    expect(replyTo(a, `INCR ${K1}`, 6)).to.equal('2');
    expect(a.run(`GET ${K1}`)).to.equal('2');
  });

  it('is known though it changed nothing, once something came after it (E4)', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect(replyTo(a, `DEL ${K1}`, 5)).to.equal('0');
    expect(replyTo(a, `SET ${K1} x`, 6, 5)).to.equal('OK');
    const later = again(a, 4);
    expect(replyTo(later, `DEL ${K1}`, 5)).to.equal('0');
    expect(later.run(`GET ${K1}`)).to.equal('x');
  });

  it('is refused together with those behind it if the one before it was not done (E1)', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect(replyTo(a, `INCR ${K1}`, 9, 8)).to.equal('TRYAGAIN');
    expect(replyTo(a, `INCR ${K1}`, 8)).to.equal('1');
    expect(replyTo(a, `INCR ${K1}`, 9, 8)).to.equal('2');
  });
});

describe('a value that was taken away', () => {
  const value = 'x'.repeat(60_000);
  const gateway = { writer: GATEWAY, start: 1 };

  function take(bench: SlaveBench, text: string, number: number): string | undefined {
    const request = bench.request(text, { once: { ...gateway, number, after: 0 } });
    bench.feed({ kind: 'requests', requests: [request] });
    bench.persist();
    return bench.replies.get(request.ticket);
  }

  function hear(bench: SlaveBench, upTo: number): void {
    bench.feed({ kind: 'requests', requests: [bench.request('DEL x', { heard: { by: gateway, upTo } })] });
    bench.persist();
  }

  it('is still in the reply when the gateway asks again, also after a restart (E10)', () => {
    for (const text of [`GETDEL ${K1}`, `GETSET ${K1} y`, `SET ${K1} y GET`, `GETEX ${K1} PXAT 1`]) {
      let [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
      a.run(`SET ${K1} ${value}`);
      expect(take(a, text, 5), text).to.equal(value);
      a = again(a, 4);
      expect(take(a, text, 5), text).to.equal(value);
      a.fill();
      a = again(a, 5);
      expect(take(a, text, 5), text).to.equal(value);
      hear(a, 5);
      expect(take(a, text, 5), text).to.equal('UNCERTAIN');
      a = again(a, 6);
      expect(take(a, text, 5), text).to.equal('UNCERTAIN');
    }
  });

  it('is not in the log if it is still there', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    a.run(`SET ${K1} ${value}`);
    expect(take(a, `GETEX ${K1} EX 100`, 5)).to.equal(value);
    expect(take(a, `GETEX ${K1} EX 100`, 5)).to.equal('UNCERTAIN');
  });

  it('stays where it is while there is no room for the reply', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    a.run(`SET ${K1} ${value}`);
    let number = 1;
    while (take(a, `GETSET ${K1} ${value}`, number) === value) number += 1;
    expect(number).to.be.within(270, 290);
    expect(take(a, `GETDEL ${K1}`, number)).to.equal('TRYAGAIN');
    expect(a.run(`GET ${K1}`)).to.equal(value);
    hear(a, number - 1);
    expect(take(a, `GETDEL ${K1}`, number)).to.equal(value);
  });
});

describe('a write that its client has numbered', () => {
  const WRITER = 'client-1'; // Eight characters.

  /** Sends it with a time that ends so many milliseconds from now. */
  function own(bench: SlaveBench, text: string, number: number, aheadMs = 10_000): string | undefined {
    const until = stamp(WALL_AT_START + bench.now + aheadMs);
    const request = bench.request(text, { own: { once: onceOfClient({ writer: WRITER, number }), until } });
    bench.feed({ kind: 'requests', requests: [request] });
    bench.persist();
    return bench.replies.get(request.ticket);
  }

  it('is done once, and answered alike, also after a restart (O1)', () => {
    let [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect([own(a, `INCR ${K1}`, 1), own(a, `INCR ${K1}`, 1)]).to.deep.equal(['1', '1']);
    a.fill();
    a = again(a, 4);
    expect(own(a, `INCR ${K1}`, 1)).to.equal('1');
    expect(own(a, `INCR ${K1}`, 2)).to.equal('2');
    expect(own(a, `INCR ${K1}`, 1), 'the client has sent a later one').to.equal('UNCERTAIN');
    expect(a.run(`GET ${K1}`)).to.equal('2');
  });

  it('is known though it did nothing, even if nothing came after it (O1)', () => {
    let [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect(own(a, `DEL ${K1}`, 1)).to.equal('0');
    a = again(a, 4);
    a.run(`SET ${K1} x`);
    expect(own(a, `DEL ${K1}`, 1)).to.equal('0');
    expect(a.run(`GET ${K1}`)).to.equal('x');
  });

  it('is done no more when its time is over, and is known until then (O2)', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect(own(a, `INCR ${K1}`, 1, 0)).to.equal('NOTONCE');
    expect(own(a, `INCR ${K1}`, 1, 130_000), 'nobody remembers it for so long').to.equal('NOTONCE');
    expect(own(a, `INCR ${K1}`, 1, 120_000)).to.equal('1');
    a.wait(119_000);
    a.run(`SET ${K2} x`);
    a.fill();
    expect(own(a, `INCR ${K1}`, 1)).to.equal('1');
    a.wait(120_000);
    a.run(`SET ${K2} y`);
    a.fill();
    expect(own(a, `INCR ${K1}`, 1, -1), 'it is forgotten, and too late').to.equal('NOTONCE');
    expect(a.run(`GET ${K1}`)).to.equal('1');
  });

  it('is known to the gateway by the gateway’s number, too', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    expect(own(a, `INCR ${K1}`, 1)).to.equal('1');
    const until = stamp(WALL_AT_START + a.now + 10_000);
    const mine = { own: { once: onceOfClient({ writer: WRITER, number: 1 }), until } };
    for (const number of [5, 6]) {
      const once: Once = { writer: GATEWAY, start: 1, number, after: number === 5 ? 0 : 5 };
      const request = a.request(`INCR ${K1}`, { ...mine, once });
      a.feed({ kind: 'requests', requests: [request] });
      a.persist();
      expect(a.replies.get(request.ticket)).to.equal('1');
    }
  });

  it('is refused if too many clients number their writes', () => {
    const accounts = new DedupTable();
    const onceOf = (writer: number): Once =>
      onceOfClient({ writer: String(writer).padStart(8, '0'), number: 1 });
    for (let writer = 0; writer < 10_000; writer += 1) accounts.note(onceOf(writer), OK, stamp(writer));
    accounts.takeUnlogged();
    expect(accounts.hasRoomFor(onceOf(0), stamp(20_000)), 'it is known').to.equal(true);
    expect(accounts.hasRoomFor(onceOf(10_000), stamp(20_000))).to.equal(false);
    expect(accounts.hasRoomFor(onceOf(10_000), stamp(130_000)), 'some are gone').to.equal(true);
  });
});
