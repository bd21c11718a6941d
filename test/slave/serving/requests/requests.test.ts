/** Clients' requests: who is answered, when, and with what. */
import { expect } from 'chai';

import { epoch, key } from '../../../../src/common/ids.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import { commandOf, runOf } from '../../../../src/redis/commands/registry.ts';
import { DEFAULT_CONTEXT } from '../../../../src/redis/commands/context.ts';
import { takesPages } from '../../../../src/slave/persistence/page-budget.ts';
import { movedToOwner, refusalOf } from '../../../../src/slave/serving/guards/authority.ts';
import { readCommitted } from '../../../../src/slave/serving/reads/committed-reads.ts';
import { effectsOf } from '../../../../src/slave/log/entry.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  P,
  SETTINGS,
  SlaveBench,
  textOf,
  WALL_AT_START,
} from '../../../support/fakes/slave-bench.ts';

/** An owner and its follower. */
const pair = (settings = SETTINGS): readonly [SlaveBench, SlaveBench] =>
  cluster(configuration(3, 'ab'), { settings }, 'ab') as [SlaveBench, SlaveBench];

/** An owner with nobody else: what its disk has is history. */
function alone(settings = SETTINGS): SlaveBench {
  const [a] = cluster(configuration(3, 'a'), { settings }, 'a') as [SlaveBench];
  return a;
}

const repliesOf = (bench: SlaveBench, tickets: readonly number[]): readonly (string | undefined)[] =>
  tickets.map((ticket) => bench.replies.get(ticket));

const commits = (bench: SlaveBench): number => bench.effects.filter(({ kind }) => kind === 'commit').length;

/** A read beside the machine, as the shell does it. */
function readNow(bench: SlaveBench, name: string): string {
  const args = [Buffer.from('GET'), Buffer.from(name)] as const;
  const get = commandOf(args[0]);
  const run = get && runOf(get);
  invariant(run !== undefined, 'GET reads');
  const reply = readCommitted(
    bench.state,
    { partition: P, slot: slotOf(K1), keys: [key(args[1])], args, context: DEFAULT_CONTEXT, run },
    { now: instant(bench.now), wall: stamp(WALL_AT_START + bench.now) },
  );
  return reply === 'later' ? reply : textOf(reply);
}

const refusal = (bench: SlaveBench): string =>
  textOf(refusalOf(bench.state, { partition: P, slot: slotOf(K1) }, instant(bench.now)));

describe('a client that is sent on', () => {
  it('goes to where the owner takes everything, also from the owner itself', () => {
    const moved = `MOVED ${slotOf(K1)} host:7000`;
    const failures = pair().map(({ state }) => movedToOwner(state, { partition: P, slot: slotOf(K1) }).text);
    expect(failures).to.deep.equal([moved, moved]);
  });
});

describe('a write', () => {
  it('is seen by reads when it is history, and by writes at once', () => {
    const [a, b] = pair();
    const tickets = a.ask(`SET ${K1} 5`, `INCR ${K1}`);
    expect(readNow(a, K1)).to.equal('(absent)');
    exchange([a, b]);
    expect(repliesOf(a, tickets)).to.deep.equal(['OK', '6']);
    expect(readNow(a, K1)).to.equal('6');
  });

  it('that changes nothing is answered with what it was evaluated on, and not before that is history (W1)', () => {
    const [a, b] = pair();
    const tickets = a.ask(`SET ${K1} x`, `SETNX ${K1} y`, `DEL ${K2}`, `INCR ${K1}`);
    a.persist();
    expect(a.replies.size).to.equal(0);
    exchange([a, b]);
    expect(repliesOf(a, tickets)).to.deep.equal(['OK', '0', '0', 'ERR']);
  });

  it('that changes nothing waits also for what was prepared in earlier turns (W1)', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x`);
    const [ticket = 0] = a.ask(`SETNX ${K1} y`);
    a.persist();
    expect(a.replies.has(ticket)).to.equal(false);
    exchange([a, b]);
    expect(a.replies.get(ticket)).to.equal('0');
  });

  it('that changes nothing is answered at once where nothing is prepared', () => {
    const [a] = pair();
    const [ticket = 0] = a.ask(`DEL ${K1}`);
    expect(a.replies.get(ticket)).to.equal('0');
    expect(a.pending).to.equal(0);
  });

  it('is refused, definitely, where there are too few copies', () => {
    const a = alone({ ...SETTINGS, minCopies: 2 });
    expect(a.run(`SET ${K1} x`)).to.equal('NOREPLICAS');
    expect(a.run(`GET ${K1}`)).to.equal('(absent)');
  });

  it('that may need room is refused when little is left; one that makes room is not', () => {
    const a = alone();
    a.run(`SET ${K1} x`);
    a.feed({ kind: 'space', isLow: true });
    expect(a.run(`SET ${K2} x`)).to.equal('NOSPACE');
    const request = a.request(`DEL ${K1}`, { grows: false });
    a.feed({ kind: 'requests', requests: [request] });
    a.persist();
    expect(a.replies.get(request.ticket)).to.equal('1');
  });

  it('is refused if the disk has no room for it beside the writes since the last check', () => {
    const a = alone();
    const set = (length: number): unknown => a.run(`SET ${K1} ${'x'.repeat(length)}`);
    a.feed({ kind: 'space', isLow: false, roomBytes: 1_000 });
    expect([set(2_000), set(600), set(600), set(10)]).to.deep.equal(['NOSPACE', 'OK', 'NOSPACE', 'OK']);
    a.feed({ kind: 'space', isLow: false, roomBytes: 1_000 });
    expect(set(600)).to.equal('OK');
  });

  it('is refused if a short command would store more than the disk can take', () => {
    const a = alone();
    a.run(`SET {${K1}}1 ${'x'.repeat(400_000)}`);
    a.feed({ kind: 'space', isLow: false, roomBytes: 500_000, freeBytes: 1_200_000 });
    const copies = [2, 3].map((at) => a.run(`COPY {${K1}}1 {${K1}}${at}`));
    expect([...copies, a.run(`DEL {${K1}}1 {${K1}}2 {${K1}}3`)]).to.deep.equal(['1', 'NOSPACE', '2']);
  });

  it('is refused if the pages of its many keys do not fit, even if it deletes them', () => {
    const a = alone();
    Object.defineProperty(a.state.host.tables, 'bytes', { value: 1 << 30 });
    const del = (count: number, roomBytes: number, freeBytes: number): unknown => {
      a.feed({ kind: 'space', isLow: true, roomBytes, freeBytes });
      const request = {
        ...a.request(`DEL ${K1}`, { grows: false }),
        keys: Array.from({ length: count }, () => key(Buffer.from(K1))),
      };
      a.feed({ kind: 'requests', requests: [request] });
      a.persist();
      return a.replies.get(request.ticket);
    };
    expect([del(300, 1_000, 1 << 20), del(300, 0, 1 << 20)]).to.deep.equal(['NOSPACE', 'NOSPACE']);
    expect([del(200, 0, 1 << 20), del(200, 0, 1 << 20), del(64, 0, 0)]).to.deep.equal(['0', 'NOSPACE', '0']);
  });

  it('waits while a larger one waits for pages', () => {
    const { host } = alone().state;
    Object.defineProperty(host.tables, 'bytes', { value: 1 << 30 });
    host.roomBytes = 1 << 20;
    expect([64, 1, 200, 1].map((keys) => takesPages(host, keys))).to.deep.equal([true, true, false, false]);
  });

  it('is given up when its time is over: uncertain, since it was logged (W2)', () => {
    const [a] = pair();
    const [logged = 0, unlogged = 0] = a.ask(`SET ${K1} x`, `SETNX ${K1} y`);
    // The follower has promised to go on with it a moment ago, so it may be slow.
    a.wait(2 * SETTINGS.requestTimeoutMs);
    a.tick();
    expect(repliesOf(a, [logged, unlogged])).to.deep.equal([undefined, undefined]);
    a.wait(1);
    a.tick();
    expect(repliesOf(a, [logged, unlogged])).to.deep.equal(['UNCERTAIN', 'CLUSTERDOWN']);
  });
});

describe('a turn of many writes', () => {
  it('is one commit, and one frame to each peer', () => {
    const [a] = pair();
    a.effects = [];
    a.ask(...Array.from({ length: 500 }, (_, index) => `SET ${K1} ${index}`));
    expect(commits(a)).to.equal(1);
    expect(a.effects.filter(({ kind }) => kind === 'send')).to.have.length(1);
    expect(a.sentOf('append', 'b')).to.have.length(1);
  });

  it('is one entry of a partition', () => {
    const a = alone();
    a.ask(`SET ${K1} x`, `SET ${K2} y`, `DEL ${K1}`);
    expect(a.replica.log.end.seq).to.equal(1);
    a.ask(`SET ${K1} z`);
    expect(a.replica.log.end.seq).to.equal(2);
  });

  it('is several entries when it is large, each linked to the one before, and each command waits for its own', () => {
    const a = alone();
    const large = 'x'.repeat(5 << 20);
    const tickets = a.ask(
      `SET ${K1} ${large}`,
      `SET ${K2} ${large}`,
      `SET ${K3} ${large}`,
      `STRLEN ${K3}`,
      `SETNX ${K3} y`,
    );
    expect(a.replica.log.end.seq).to.equal(2);
    const [first, second] = [1, 2].map((seq) => a.replica.log.entryAt(seq));
    expect([first, second].map((one) => one && effectsOf(one)?.length)).to.deep.equal([2, 1]);
    expect(second?.previousEpoch).to.equal(3);
    a.persist();
    expect(repliesOf(a, tickets)).to.deep.equal(['OK', 'OK', 'OK', String(large.length), '0']);
  });

  it('is answered in one effect when all of it is history', () => {
    const a = alone();
    const tickets = a.ask(`SET ${K1} x`, `INCR ${K2}`);
    a.effects = [];
    a.persist();
    expect(a.effects.filter(({ kind }) => kind === 'answer')).to.have.length(1);
    expect(repliesOf(a, tickets)).to.deep.equal(['OK', '1']);
  });
});

describe('a read that passes the machine', () => {
  it('sees the writes before it in its turn, and none behind it', () => {
    const [a, b] = pair();
    const tickets = a.ask(`SET ${K1} x`, `GET ${K1}`, `SET ${K1} y`);
    a.persist();
    expect(a.replies.size).to.equal(0);
    exchange([a, b]);
    expect(repliesOf(a, tickets)).to.deep.equal(['OK', 'x', 'OK']);
  });

  it('makes the end of a key history when a write has met it: nobody sees again what he was told is gone (W4)', () => {
    const [a] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    a.run(`SET ${K1} x PX 100`);
    a.run(`SET ${K2} y PX 100`);
    a.wait(200);
    const { seq } = a.replica.log.end;
    expect(a.run(`DEL ${K1}`)).to.equal('0');
    expect(a.replica.log.end.seq).to.equal(seq + 1);
    expect(a.run(`SET ${K2} z XX`)).to.equal('(absent)');
    expect(a.replica.log.end.seq).to.equal(seq + 2);
    expect(a.run(`DEL ${K1}`)).to.equal('0');
    expect(a.replica.log.end.seq, 'once is enough').to.equal(seq + 2);
  });

  it('of a key whose time is over removes it first: then it can never reappear (W4)', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x PX 100`);
    exchange([a, b]);
    a.wait(100);
    expect(readNow(a, K1)).to.equal('later');
    const [ticket = 0] = a.ask(`GET ${K1}`);
    expect(a.replica.log.end.seq).to.equal(2);
    a.persist();
    expect(a.replies.has(ticket)).to.equal(false);
    exchange([a, b]);
    expect(a.replies.get(ticket)).to.equal('(absent)');
    expect(readNow(a, K1)).to.equal('(absent)');
  });

  it('of a key that was removed already waits for nothing', () => {
    const a = alone();
    const [ticket = 0] = a.ask(`GET ${K1}`);
    expect(a.replies.get(ticket)).to.equal('(absent)');
    expect(a.pending).to.equal(0);
  });

  it('looks at a whole partition when everything before it is history', () => {
    const [a, b] = pair();
    a.ask(`SET ${K1} x`);
    const look = a.request(`GET ${K1}`, { run: { kind: 'look', look: () => Buffer.from(readNow(a, K1)) } });
    a.feed({ kind: 'requests', requests: [look] });
    a.persist();
    expect(a.replies.has(look.ticket)).to.equal(false);
    exchange([a, b]);
    expect(a.replies.get(look.ticket)).to.equal('x');
  });
});

describe('a slave that does not answer for a slot', () => {
  it('names the owner', () => {
    const [, b] = pair();
    const reply = refusalOf(b.state, { partition: P, slot: slotOf(K1) }, instant(b.now));
    expect(reply?.text).to.equal(`MOVED ${slotOf(K1)} host:7000`);
  });

  it('says that the partition is down where nobody was named, or no view has come', () => {
    expect(refusal(new SlaveBench('a'))).to.equal('CLUSTERDOWN');
    const bench = new SlaveBench('a');
    bench.register({ epoch: epoch(0), members: [], ownerNonce: '' });
    expect(refusal(bench)).to.equal('CLUSTERDOWN');
  });

  it('says to try again while the partition changes hands: a redirection would lead in a circle (F2)', () => {
    const [a] = pair();
    a.fence(7);
    expect(refusal(a)).to.equal('TRYAGAIN');
    const catchingUp = new SlaveBench('a');
    catchingUp.register(configuration(3, 'ab'));
    expect(refusal(catchingUp)).to.equal('TRYAGAIN');
  });

  it('says that the partition is down when its promises ran out and nobody renews them (P6)', () => {
    const [a] = pair();
    a.wait(1_000);
    const [ticket = 0] = a.ask(`SET ${K1} x`);
    a.wait(1_499);
    a.tick();
    expect(a.replies.get(ticket)).to.equal(undefined);
    a.wait(1);
    a.tick();
    expect(a.replies.get(ticket)).to.equal('CLUSTERDOWN');
    expect(a.replica.log.end.seq).to.equal(0);
  });

  it('answers nothing that was read while it still might, and asked when it may no more (P4)', () => {
    const [a] = pair();
    expect(refusalOf(a.state, { partition: P, slot: slotOf(K1) }, instant(a.now))).to.equal(undefined);
    expect(readNow(a, K1)).to.equal('(absent)');
    a.wait(500);
    expect(refusal(a)).to.equal('TRYAGAIN');
  });

  it('refuses each command of a turn by itself', () => {
    const [a] = pair();
    const other = a.request('GET a', { partition: (P + 1) as typeof P, slot: slotOf('a') });
    const own = a.request(`DEL ${K1}`);
    a.feed({ kind: 'requests', requests: [other, own] });
    expect(repliesOf(a, [other.ticket, own.ticket])).to.deep.equal(['CLUSTERDOWN', '0']);
  });
});

describe('what a script publishes', () => {
  it('is announced before its entry leaves, and sent when all followers have that, before its reply', () => {
    const [a, b] = pair();
    const told = (): readonly string[] =>
      a.effects
        .map((one) =>
          one.kind === 'publish' && one.messages[0]?.isCommitted === false ? 'announce' : one.kind,
        )
        .filter((kind) => ['announce', 'send', 'publish', 'answer'].includes(kind));
    a.effects = [];
    a.ask(`EVAL redis.call('set',KEYS[1],1)redis.call('publish','news','x') 1 ${K1}`);
    a.persist();
    expect(told()).to.deep.equal(['announce', 'send']);
    exchange([a, b]);
    expect(told().filter((kind) => kind !== 'send')).to.deep.equal(['announce', 'publish', 'answer']);
  });
});
