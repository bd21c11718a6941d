/** What a gateway answers to those who take it for a Sentinel, in the forms of Redis 7.0. */
import { expect } from 'chai';

import { redacted } from '../../../../src/redis/frontend/info/redaction.ts';
import { Sentinel } from '../../../../src/redis/frontend/sentinel/sentinel.ts';
import type { Topology } from '../../../../src/redis/frontend/sentinel/topology.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { topologyOf } from '../../../support/topologies.ts';
import { type FakeSession, fakeSession, depsOf, wireOf } from '../../commands/fake-session.ts';

const ADDRESS = 'SENTINEL GET-MASTER-ADDR-BY-NAME shop';

describe('SENTINEL', () => {
  const clock = new HandClock();
  let client: FakeSession;
  let topology: Topology | undefined;
  let sentinel: Sentinel;
  /** What was published on `+switch-master`. */
  let switches: string[];

  const ask = (line: string, who = client): string => wireOf(line, who, { ...depsOf(who), sentinel });

  const fieldsOf = (line: string): Readonly<Record<string, string>> => {
    const args = ask(line).replace(/^\*1 /, '').split(' ');
    const texts = args.slice(1).filter((arg) => !arg.startsWith('$'));
    return Object.fromEntries(
      texts.flatMap((text, place) => (place % 2 === 0 ? [[text, texts[place + 1] ?? '']] : [])),
    );
  };

  function becomes(next: Topology | undefined): void {
    topology = next;
    sentinel.refresh();
    while (clock.timers.length > 0) clock.ring();
  }

  beforeEach(() => {
    client = fakeSession();
    switches = [];
    sentinel = new Sentinel({
      clock,
      names: ['mymaster'],
      topology: () => topology,
      publish: ({ channel, payload }) => {
        if (channel.toString() === '+switch-master') switches.push(payload.toString());
      },
    });
    becomes(topologyOf('a b', ['10.0.0.2']));
  });

  it('names the master, whatever it is called', () => {
    expect(ask(ADDRESS)).to.equal('*2 $1 a $4 6379');
    const master = { ip: 'a', port: '6379', flags: 'master', 'num-slaves': '1', 'num-other-sentinels': '1' };
    expect(fieldsOf('SENTINEL MASTER shop')).to.include({ name: 'shop', ...master });
    expect(fieldsOf('SENTINEL MASTERS')).to.include({ name: 'mymaster', ...master });
  });

  it('names the host that the client has dialled, if the master is on this machine', () => {
    becomes({ ...topologyOf('a'), isHostDialled: true });
    expect(ask(ADDRESS)).to.equal('*2 $9 127.0.0.1 $4 6379');
    expect(ask(ADDRESS, { ...client, localAddress: '[fd00::1]:7001' })).to.equal('*2 $7 fd00::1 $4 6379');
    expect(ask(ADDRESS, { ...client, localAddress: '[::ffff:10.0.0.1]:7001' }), 'for IPv4').to.equal(
      '*2 $8 10.0.0.1 $4 6379',
    );
  });

  it('lists replicas with their master, and flags what is down', () => {
    const replica = { ip: 'b', port: '16381', 'master-host': 'a', 'master-port': '6379' };
    for (const arg of ['REPLICAS', 'SLAVES'])
      expect(fieldsOf(`SENTINEL ${arg} shop`)).to.include({ ...replica, flags: 'slave' });
    becomes(topologyOf('a! b!'));
    expect(fieldsOf('SENTINEL REPLICAS shop')).to.include({ flags: 's_down,slave,disconnected' });
    expect(fieldsOf('SENTINEL MASTER shop')).to.include({ flags: 's_down,o_down,master,disconnected' });
  });

  it('lists the other Sentinels, each with the id that it has for itself', () => {
    const { runid, ...other } = fieldsOf('SENTINEL SENTINELS shop');
    expect(other).to.include({ ip: '10.0.0.2', port: '26379', flags: 'sentinel' });
    expect(ask('SENTINEL MYID', { ...client, localAddress: '10.0.0.2:26379' })).to.equal(`$40 ${runid}`);
    expect(ask('SENTINEL CKQUORUM shop')).to.match(/^\+OK 2 usable Sentinels\. /);
  });

  it('tells whoever has not logged in of the master alone', () => {
    client.user = undefined;
    expect(ask(ADDRESS)).to.equal('*2 $1 a $4 6379');
    expect([ask('SENTINEL SENTINELS shop'), ask('SENTINEL REPLICAS shop')]).to.deep.equal(['*0', '*0']);
  });

  it('names no master while it is not sure', () => {
    becomes(undefined);
    expect(ask(ADDRESS)).to.match(/^-IDONTKNOW /);
    expect(ask('SENTINEL MASTERS')).to.equal('*0');
    expect(ask('SENTINEL CKQUORUM shop')).to.match(/^-NOQUORUM /);
  });

  it('publishes a switch once, for the names that are set or were asked for, also after a time without a leader', () => {
    ask(ADDRESS);
    ask('SENTINEL MASTER mymaster');
    for (const next of [undefined, topologyOf('b'), undefined, topologyOf('b')]) becomes(next);
    expect(switches).to.deep.equal(['mymaster a 6379 b 6379', 'shop a 6379 b 6379']);
  });

  it('publishes a switch only when those who are asking have had time to hear of it', () => {
    topology = topologyOf('b');
    expect(ask(ADDRESS)).to.equal('*2 $1 b $4 6379');
    expect(switches).to.deep.equal([]);
    clock.ring();
    expect(switches).to.include('mymaster a 6379 b 6379');
  });

  it('remembers the 64 names that were asked for last, and none that an event cannot have', () => {
    for (let number = 0; number < 100; number += 1) ask(`SENTINEL MASTER name${number}`);
    for (const name of ['a\tb', 'x'.repeat(129)])
      expect(ask(`SENTINEL MASTER ${name}`)).to.equal('-ERR No such master with that name');
    becomes(topologyOf('b'));
    const names = switches.map((text) => text.split(' ')[0]);
    expect(names).to.have.length(65).and.include.members(['mymaster', 'name36', 'name99']);
  });

  it('sends clients elsewhere from a port that is no Sentinel', () => {
    expect(wireOf(ADDRESS, client)).to.match(/^-ERR .* ask the coordination server, at its --port$/);
    expect(wireOf('SENTINEL HELP', client)).to.match(/^\*\d+ \+SENTINEL <subcommand>/);
  });

  it("answers to Valkey's names", () => {
    expect(ask('SENTINEL GET-PRIMARY-ADDR-BY-NAME shop')).to.equal(ask(ADDRESS));
    expect(ask('SENTINEL PRIMARY shop')).to.equal(ask('SENTINEL MASTER shop'));
    expect(ask('SENTINEL PRIMARIES')).to.equal(ask('SENTINEL MASTERS'));
  });

  it('accepts the steps of scripts for operators, also without a leader', () => {
    becomes(undefined);
    const steps = ['RESET *', 'RESET shop', 'RESET x*', 'FLUSHCONFIG', 'SET shop quorum 2 auth-pass secret'];
    expect(steps.map((step) => ask(`SENTINEL ${step}`))).to.eql([':1', ':1', ':0', '+OK', '+OK']);
    expect(ask('SENTINEL SET shop notification-script /a')).to.match(/^-ERR .* runs no scripts/);
  });

  it('shows no password of SENTINEL SET in MONITOR or the slow log', () => {
    const args = 'SENTINEL SET shop auth-pass secret'.split(' ').map((arg) => Buffer.from(arg));
    expect(redacted(args).join(' ')).to.equal('SENTINEL SET shop auth-pass (redacted)');
  });

  it('says how to move the master, and refuses what is not known as Redis does', () => {
    expect(ask('SENTINEL FAILOVER shop')).to.match(/^-ERR .* stop that server with SIGTERM/);
    expect(ask('SENTINEL NOSUCH shop')).to.equal("-ERR unknown subcommand 'NOSUCH'. Try SENTINEL HELP.");
    expect(ask('SENTINEL MASTER')).to.equal("-ERR wrong number of arguments for 'sentinel|master' command");
  });
});
