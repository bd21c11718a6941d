/** The Sentinel port: what it takes, and what becomes of questions while the master is not known. */
import { expect } from 'chai';

import { OK, type Reply } from '../../../../src/common/reply.ts';
import {
  FAILOVER_WAIT_MS,
  SentinelHandler,
} from '../../../../src/redis/frontend/sentinel/sentinel-handler.ts';
import type { Topology } from '../../../../src/redis/frontend/sentinel/topology.ts';
import { passwords } from '../../../../src/redis/acl/io/passwords.ts';
import { openUsers, usersFrom } from '../../../../src/redis/acl/users.ts';
import { accountsOf } from '../../../support/accounts.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { topologyOf } from '../../../support/topologies.ts';

const ADDRESS = 'SENTINEL GET-MASTER-ADDR-BY-NAME mymaster';

describe('the Sentinel port', () => {
  let topology: Topology | undefined;
  let clock: HandClock;
  let handler: SentinelHandler;
  let client: DispatcherClient;
  let listener: DispatcherClient;
  let failovers: ((reply: Reply) => void)[];

  function open(users = openUsers, isTrusted = true): void {
    clock = new HandClock();
    failovers = [];
    handler = new SentinelHandler({
      clock,
      accounts: accountsOf(users),
      names: ['mymaster'],
      topology: () => topology,
      info: () => [],
      warn: () => undefined,
      mayFailOver: () => isTrusted,
      failover: (_, then) => void failovers.push(then),
    });
    [client, listener] = [new DispatcherClient(handler), new DispatcherClient(handler, { id: 8 })];
    listener.say('SUBSCRIBE +switch-master');
  }

  function becomes(next: Topology | undefined): void {
    topology = next;
    handler.refresh();
  }

  beforeEach(() => {
    topology = topologyOf('a b');
    open();
  });

  it('has no keys, and takes no message of a client', () => {
    for (const line of ['GET a', 'PUBLISH +switch-master x', 'PIAZZA STATUS', 'CONFIG GET *', 'MONITOR'])
      expect(client.say(line).join()).to.match(/^-ERR unknown command/);
    expect(client.say('CLIENT KILL ID 8').join()).to.match(/^-ERR unknown subcommand/);
    expect(client.say('COMMAND COUNT', 'COMMAND INFO get')).to.deep.equal([':13', '*1 $-1']);
  });

  it('orders a failover, and announces it under the name that was given', () => {
    expect(client.say('SENTINEL FAILOVER shop', 'PING')).to.deep.equal([]);
    for (const then of failovers) then(OK);
    expect(client.heard()).to.deep.equal(['+OK', '+PONG']);
    becomes(topologyOf('b a'));
    clock.ring();
    expect(listener.heard().join()).to.include('shop a 6379 b 6379');
  });

  it('orders none for a client without its password', () => {
    open(usersFrom([`user default on #${passwords.hash('secret')} +@all`]));
    expect(client.say('SENTINEL FAILOVER mymaster').join()).to.match(/^-NOAUTH/);
    expect(failovers).to.deep.equal([]);
  });

  it('orders none for a client that is not trusted', () => {
    open(openUsers, false);
    expect(client.say('SENTINEL FAILOVER mymaster').join()).to.match(/^-NOPERM .*--sentinel-password/);
    expect(failovers).to.deep.equal([]);
  });

  it('lets a question wait for the end of a failover, and keeps its listeners', () => {
    for (const next of [undefined, topologyOf('a? b?'), topologyOf('a! b')]) {
      becomes(next);
      expect(next === undefined ? client.say(ADDRESS, 'PING') : client.heard()).to.deep.equal([]);
    }
    becomes(topologyOf('b'));
    expect(client.heard()).to.deep.equal(['*2 $1 b $4 6379', '+PONG']);
    while (clock.timers.length > 0) clock.ring();
    expect(listener.heard().join()).to.include('mymaster a 6379 b 6379');
    expect(listener.connection.isClosing).to.equal(false);
  });

  it('names a master that stays down, when it has waited', () => {
    becomes(topologyOf('a!'));
    client.say('SENTINEL MASTER mymaster');
    while (clock.timers.length > 0) clock.ring();
    expect(clock.time).to.equal(FAILOVER_WAIT_MS);
    expect(client.heard().join()).to.include('s_down,o_down,master');
    expect(listener.connection.isClosing).to.equal(false);
  });

  it('hangs up on those who ask or listen when it has waited for a leader in vain', () => {
    becomes(undefined);
    client.say(ADDRESS);
    expect([client, listener].map(({ connection }) => connection.isClosing)).to.deep.equal([false, false]);
    clock.ring();
    const late = new DispatcherClient(handler, { id: 9 });
    expect([...client.heard(), ...late.say('PSUBSCRIBE *')]).to.deep.equal([]);
    for (const { connection } of [client, listener, late]) expect(connection.isClosing).to.equal(true);
  });

  it('tells an operator why, and answers again when it hears a leader', () => {
    becomes(undefined);
    clock.ring();
    expect(client.say('PING', 'SENTINEL CKQUORUM mymaster').join()).to.match(/^\+PONG,-NOQUORUM /);
    becomes(topologyOf('b'));
    expect(client.say(ADDRESS)).to.deep.equal(['*2 $1 b $4 6379']);
  });

  it('wants its password before anything else, if it has one', () => {
    open(usersFrom([`user default on #${passwords.hash('secret')} +@all`]));
    for (const line of [ADDRESS, 'PING', 'INFO', 'SUBSCRIBE +sdown', 'HELLO 3'])
      expect(client.say(line).join()).to.match(/^-NOAUTH /);
    expect(client.say('AUTH wrong').join()).to.match(/^-WRONGPASS /);
    expect(client.say('AUTH secret', ADDRESS)).to.deep.equal(['+OK', '*2 $1 a $4 6379']);
  });

  it('limits the subscriptions of a client', () => {
    const patterns = Array.from({ length: 64 }, (_, number) => `*${number}`);
    expect(listener.say(`PSUBSCRIBE ${patterns.join(' ')}`).join()).to.match(/^-LIMIT /);
  });
});
