/** Which way a client's commands take at a gateway that stands for one Redis, if the slaves answer when they are told to. */
import { expect } from 'chai';

import { fault, uncertain } from '../../../src/common/fault.ts';
import { OK } from '../../../src/common/reply.ts';
import { GatewayCommands } from '../../../src/gateway/commands/gateway-commands.ts';
import type { GatewayHost } from '../../../src/gateway/commands/gateway-host.ts';
import type { Routed } from '../../../src/gateway/routing.ts';
import type { Ticket } from '../../../src/redis/resp/reply-queue.ts';
import type { LocalSlave } from '../../../src/redis/frontend/session/local-slave.ts';
import { DispatcherClient } from '../../support/fakes/dispatcher-client.ts';
import { dispatcherOptionsOf } from '../../support/fakes/dispatcher-options.ts';
import { viewOf } from '../../support/fakes/gateway-world.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';

const REFUSAL = fault('TRYAGAIN');

describe('the way of commands', () => {
  let isOwner: boolean;
  /** What the slave in the process was handed, and what the machine was fed. */
  let direct: Ticket[];
  let forwarded: Routed[];
  let turnEnds: (() => void)[];
  let gateway: GatewayCommands;
  let client: DispatcherClient;

  const local: LocalSlave = {
    serves: () => isOwner,
    clientOf: (connection) => {
      const take = (): void => void direct.push(connection.defer());
      return { command: take, transaction: take, takeInPlace: () => false };
    },
    look: (_, hear) => void turnEnds.push(() => hear(isOwner ? [[0, 7]] : undefined)),
    readsFor: () => ({ lastCommand: '', answer: () => 0 }),
    listen: () => undefined,
    atTurnEnd: (then) => void turnEnds.push(then),
  };

  const host: GatewayHost = {
    changes: {
      isListening: true,
      listen: () => true,
      catchUp: () => true,
      stopListening: () => undefined,
    },
    feed: (input) => void (input.kind === 'commands' && forwarded.push(...input.commands)),
    admin: (connection) => connection.reply(OK),
    address: () => ({ host: 'gateway', port: 1 }),
    clusterReply: undefined,
  };

  beforeEach(() => {
    [isOwner, direct, forwarded, turnEnds] = [true, [], [], []];
    const options = { partitions: 1, allowFlush: true, isStandalone: true, local };
    gateway = new GatewayCommands(host, { ...dispatcherOptionsOf(new HandClock()), ...options });
    gateway.view = viewOf(['a']);
    client = new DispatcherClient(gateway.dispatcher);
  });

  function endTurn(): readonly string[] {
    for (const then of turnEnds.splice(0)) then();
    return client.heard();
  }

  /** Answers what was forwarded so far. */
  function answer(...texts: readonly string[]): readonly string[] {
    for (const [at, { request }] of forwarded.splice(0).entries())
      gateway.answer({ request, raw: Buffer.from(`${texts[at]}\r\n`), reply: undefined });
    return endTurn();
  }

  const kinds = (): readonly string[] =>
    forwarded.map((routed) => ('write' in routed && routed.write ? 'numbered' : 'read'));

  it('changes only when nothing is open', () => {
    client.say('SET k 1');
    isOwner = false;
    client.say('SET k 2');
    expect(kinds()).to.deep.equal([]);
    direct[0].answer(OK);
    expect(endTurn()).to.deep.equal(['+OK']);
    isOwner = true;
    client.say('SET k 3');
    expect([direct.length, kinds()]).to.deep.equal([1, ['numbered']]);
    expect(answer('+OK')).to.deep.equal(['+OK']);
    expect(direct).to.have.length(2);
  });

  it('leads a read of all keys to the slave, and over a link if that declines', () => {
    client.say('DBSIZE');
    expect([endTurn(), kinds()]).to.deep.equal([[':7'], []]);
    isOwner = false;
    client.say('DBSIZE');
    expect([endTurn(), kinds()]).to.deep.equal([[], ['read']]);
  });

  it('keeps a read of all keys behind a forwarded write', () => {
    isOwner = false;
    client.say('SET k 1');
    isOwner = true;
    client.say('DBSIZE');
    expect([endTurn(), kinds()]).to.deep.equal([[], ['numbered', 'read']]);
  });

  it('does not lead to the slave between a refusal and its forwarding', () => {
    client.say('SET k 1', 'SET k 2');
    direct[0].answer(REFUSAL);
    client.say('SET k 3');
    expect(direct).to.have.length(2);
    direct[1].answer(REFUSAL);
    endTurn();
    expect([direct.length, kinds()]).to.deep.equal([2, ['numbered', 'numbered']]);
  });

  it('ends at the slave if that does not know the outcome of a write', () => {
    const unknown = uncertain('slave-stopped');
    client.say('SET k 1');
    direct[0].answer(unknown);
    expect(endTurn()).to.deep.equal([`-${unknown.text}`]);
    expect(kinds()).to.deep.equal([]);
  });

  it('ends with the refusal if the slave has done a later write', () => {
    client.say('SET k 1', 'GET k', 'SET k 2', 'SET k 3');
    for (const [at, reply] of [REFUSAL, Buffer.from('0'), OK, REFUSAL].entries()) direct[at].answer(reply);
    expect(endTurn()).to.deep.equal([`-${REFUSAL.text}`, '$1 0', '+OK']);
    expect(kinds()).to.deep.equal(['numbered']);
  });

  it('leads a read on that the slave has answered behind a refusal', () => {
    client.say('SET k 1', 'GET k', 'SET k 2');
    for (const [at, reply] of [REFUSAL, Buffer.from('0'), REFUSAL].entries()) direct[at].answer(reply);
    expect(endTurn()).to.deep.equal([]);
    expect(kinds(), 'the write waits for the read').to.deep.equal(['numbered', 'read']);
    expect(answer('+OK', '$1\r\n1')).to.deep.equal(['+OK', '$1 1']);
    expect(answer('+OK')).to.deep.equal(['+OK']);
  });

  describe('that are forwarded', () => {
    beforeEach(() => {
      isOwner = false;
      client.say('GET k');
      answer('$-1');
    });

    it('has nothing numbered behind an open read', () => {
      client.say('SET k 1', 'GET k', 'HGETALL h', 'GET k', 'SET k 2');
      expect(kinds()).to.deep.equal(['numbered', 'numbered', 'read', 'read']);
      expect(answer('+OK', '*1\r\n$1\r\n1', '*0', '$1\r\n1')).to.deep.equal(['+OK', '$1 1', '*0', '$1 1']);
      expect(kinds()).to.deep.equal(['numbered']);
    });

    it('leaves a read as it is while writes get NOREPLICAS', () => {
      const kindBehind = (reply: string): string | undefined => {
        client.say('SET k 1');
        answer(reply);
        client.say('SET k 1', 'GET k');
        const kind = kinds()[1];
        answer(reply, kind === 'read' ? '$-1' : '*1\r\n$-1');
        return kind;
      };
      expect(['-NOREPLICAS too few', '+OK'].map(kindBehind)).to.deep.equal(['read', 'numbered']);
    });

    it('leaves a read as it is after a long reply, until it has had many short ones', () => {
      const kindOfRead = (): string | undefined => {
        client.say('SET k 1', 'GET k');
        const kind = kinds()[1];
        answer('+OK', kind === 'read' ? '$-1' : '*1\r\n$-1');
        return kind;
      };
      client.say('GET k');
      answer(`$1000\r\n${'x'.repeat(1_000)}`);
      expect(Array.from({ length: 1_001 }, kindOfRead).indexOf('numbered')).to.equal(1_000);
    });

    it('is open to a client without writes while another one has too many', () => {
      client.say(...Array.from({ length: 1_000 }, () => 'INCR n'));
      expect(forwarded).to.have.length(384);
      new DispatcherClient(gateway.dispatcher, { id: 8 }).say('INCR n', 'INCR n');
      expect(forwarded).to.have.length(385);
    });

    it('is open to any number of writes that are answered OK', () => {
      client.say(...Array.from({ length: 1_000 }, () => 'SET k v'));
      expect(forwarded).to.have.length(1_000);
    });
  });
});
