/** `piazza-client move-in` from sources that hide, forbid or fail over: the copy is complete, or the move says why not. */
import { expect } from 'chai';

import { MoveFixture } from '../../../support/moving/move-fixture.ts';
import type { OldRedis } from '../../../support/moving/old-redis.ts';
import { startCuttingProxy, startHidingProxy } from '../../../support/moving/proxies.ts';
import { HOST } from '../../../support/processes/cluster-processes.ts';
import { Program, until } from '../../../support/processes/program.ts';
import { describeWith, redis7, redis8, valkey9 } from '../../../support/processes/real-redis.ts';
import { inTurn, withSeeds } from '../../../support/seeds.ts';

const SECTIONS = 'Server Memory Persistence Stats Replication Commandstats Cluster Keyspace'.split(' ');

const COMMANDS = [
  ...'info ping select dbsize scan type exists dump pexpiretime memory hello client function'.split(' '),
  ...'config config|set module psync replconf'.split(' '),
];

/** What the source lacks, and the options of the move. */
type Case = readonly [lacking: string, by: readonly string[]];

const CASES = [...SECTIONS, ...COMMANDS].flatMap((lacking): Case[] => [
  [lacking, []],
  [lacking, ['--by', 'scan']],
]);

/** Without these, a move could miss keys or must go another way. They run in every pass, and the others in turn. */
const ALWAYS = ['Keyspace', 'Keyspace --by scan', 'info', 'psync', 'select --by scan', 'scan --by scan'];

const isAlwaysRun = (one: Case): boolean => ALWAYS.includes(one.flat().join(' '));

const portOf = (old: OldRedis): number => old.first.options.port ?? 0;

async function asUserWithout(command: string, old: OldRedis): Promise<string> {
  await old.first.call('ACL', 'SETUSER', 'mover', 'on', '>secret', '~*', '&*', '+@all', `-${command}`);
  return `redis://mover:secret@${HOST}:${portOf(old)}`;
}

describeWith(redis7(), 'a move from a guarded source', function (program) {
  const move = new MoveFixture(4);

  async function filled(): Promise<OldRedis> {
    const old = await move.startOld({ program });
    await old.first.multi().set('a', 1).hset('h', 'f', 1).select(3).rpush('l', 1).select(0).exec();
    return old;
  }

  async function hiding(old: OldRedis, ...sections: readonly string[]): Promise<string> {
    const proxy = await startHidingProxy(portOf(old), sections);
    move.atEnd(() => proxy.stop());
    return proxy.url;
  }

  /** `complete`, or the complaint. */
  async function outcomeOf(old: OldRedis, ...args: readonly string[]): Promise<string> {
    const running = move.start(...args);
    const isReady = (line: string): boolean => /^(caught up|waiting for)/.test(line);
    await until('ready', () => running.isOver || running.lines.some(isReady), { now: () => running.tail });
    const end = running.isOver
      ? { status: (await running.ended).status, err: running.errors.join('\n') }
      : await move.cutOver('--writers-stopped', ...args.slice(0, 2));
    if (end.status !== 0) return `${end.status} ${end.err.trim()}`;
    const { status, out, err } = await move.run('compare', ...old.optionsAs('with'));
    expect([status, out, err]).to.deep.equal([0, '', 'compared 3 keys: none differs\n']);
    return 'complete';
  }

  function tryWithout([lacking, by]: Case): void {
    if (SECTIONS.includes(lacking))
      it(`is complete without the section ${lacking} ${by.join(' ')}`, async () => {
        const old = await filled();
        expect(await outcomeOf(old, '--from', await hiding(old, lacking), ...by)).to.equal('complete');
      });
    else
      it(`is complete or refused without ${lacking.toUpperCase()} ${by.join(' ')}`, async () => {
        const old = await filled();
        const outcome = await outcomeOf(old, '--from', await asUserWithout(lacking, old), ...by);
        expect(outcome).to.match(new RegExp(`^complete$|^1 .* refuses ${lacking.toUpperCase()}: .*$`));
      });
  }

  CASES.filter(isAlwaysRun).forEach(tryWithout);

  withSeeds('guarded moves', (seed) => {
    const others = CASES.filter((one) => !isAlwaysRun(one));
    inTurn(seed, others, 7).forEach(tryWithout);
  });

  it('is compared although INFO has no keyspace', async () => {
    const { status, out } = await move.run('compare', '--with', await hiding(await filled(), 'Keyspace'));
    expect([status, out]).to.match(/^1,[^]*"a": only there\n[^]*"l" in database 3: only there\n$/);
  });

  it('takes all masters of a Redis Cluster that does not say what it is', async () => {
    const old = await move.startOld({ program, masters: 3 });
    await Promise.all(['a', 'b', 'c'].map((key) => old.client().set(key, 1)));
    expect(await outcomeOf(old, '--from', await hiding(old, 'Server', 'Cluster'))).to.equal('complete');
  });

  for (const by of [[], ['--by', 'scan']])
    it(`stops at functions that a scan cannot read, unless an option accepts that ${by.join(' ')}`, async () => {
      const old = await filled();
      await old.first.function('LOAD', "#!lua name=shop\nredis.register_function('one', function() end)");
      const from = ['--from', await asUserWithout('function', old), ...by];
      await old.first.call('ACL', 'SETUSER', 'mover', '-psync');
      const { status, out, err } = await move.run('move-in', '--dir', move.spool, ...from);
      expect([status, out + err].join()).to.match(/^1,[^]*forbids FUNCTION DUMP; --without-functions/);
      await move.follow(...from, '--without-functions');
    });

  it('is not cut over unless the operator vouches for writers that cannot be watched', async () => {
    const old = await filled();
    const url = await hiding(old, 'Persistence', 'Replication');
    expect(await outcomeOf(old, '--from', url)).to.match(
      /^1 ERR not cut over: the writers cannot be watched/,
    );
    const { status, out } = await move.cutOver('--writers-stopped', '--unverified');
    expect([status, out]).to.match(/^0,the writers cannot be watched[^]* is not fenced/);
  });

  it('reports no fence that was refused, and names deletions at that source', async () => {
    const old = await filled();
    const url = await asUserWithout('config|set', old);
    const running = await move.follow('--from', url, '--listen', '600');
    const { status, out } = await move.cutOver('--writers-stopped');
    expect([status, out]).to.match(/^0,cut over .*\nthe source is not fenced: .*\n$/);
    await old.first.multi().del('a').hdel('h', 'f').exec();
    for (const write of ['DEL "a"', 'HDEL "h"'])
      await running.line(`after the cut-over, ${HOST}:${portOf(old)} has done ${write}`);
    running.signal('SIGINT');
    expect((await running.ended).status).to.equal(1);
  });

  it('names writes behind a fence that was lifted, also by scan', async () => {
    const old = await filled();
    const running = await move.follow(...old.optionsAs('from'), '--by', 'scan', '--listen', '600');
    expect((await move.cutOver()).status).to.equal(0);
    await old.first.config('SET', 'min-replicas-to-write', 0);
    await old.first.del('a');
    expect(await running.line('after the cut-over, ')).to.match(/has made 1 change$/);
  });

  it('stays fenced through a failover', async () => {
    const [old, replica] = [await filled(), await move.startOld({ program })];
    await replica.first.replicaof(HOST, portOf(old));
    await until('replicated', async () => (await replica.first.get('a')) === '1');
    await move.follow(...old.optionsAs('from'));
    const { out } = await move.cutOver();
    expect(out).to.match(new RegExp(`its replica stays fenced .* -p ${portOf(replica)} CONFIG SET .* 0\n`));
    await replica.first.replicaof('NO', 'ONE');
    expect(await replica.first.set('a', 2).catch(String)).to.contain('NOREPLICAS');
  });

  for (const isLinkLost of [false, true])
    it(`has status 4, and lifts the fence, if the end of the move is not confirmed${isLinkLost ? ', and the link is lost' : ''}`, async () => {
      const old = await filled();
      const gateway = await startCuttingProxy(move.cluster.ports.port, /MOVE\r\n\$4\r\nKEEP/);
      move.atEnd(() => gateway.stop());
      const args = ['-u', gateway.url, 'move-in', '--dir', move.spool, ...old.optionsAs('from')];
      const running = new Program('piazza-client', args);
      move.atEnd(() => running.kill());
      await running.line('caught up');
      const cutOver = move.cutOver();
      await until('the end is sent', () => gateway.isCut());
      // Redis remembers one earlier replication id, so two promotions force a full resync.
      const promotion = [
        ['replicaof', HOST, portOf(old)],
        ['replicaof', 'NO', 'ONE'],
      ];
      if (isLinkLost) await old.first.pipeline([...promotion, ...promotion]).exec();
      const { status, err } = await cutOver;
      expect([status, err]).to.match(/^4,UNCERTAIN it is not known whether .* PIAZZA MOVE /);
      expect([(await running.ended).status, await old.first.set('a', 2)]).to.deep.equal([4, 'OK']);
    });

  it('verifies the nodes of a Redis Cluster by the name in --from', async () => {
    const old = await move.startOld({ program, masters: 3, secretsDir: move.cluster.dir });
    const { cert, key } = old.signServer('localhost');
    for (const node of old.nodes) await node.config('SET', 'tls-cert-file', cert, 'tls-key-file', key);
    const byAddress = old.optionsAs('from');
    const byName = byAddress.map((arg) => arg.replace(`@${HOST}`, '@localhost'));
    expect((await move.run('move-in', '--check', ...byAddress)).err).to.contain("is not in the cert's list");
    expect((await move.run('move-in', '--check', ...byName)).out).to.contain('the move can begin');
  });
});

for (const server of [redis7(), redis8(), valkey9()])
  describeWith(server, 'a move from a guarded source whose data expires', function (program) {
    const move = new MoveFixture(4);

    it('takes no expiry for a write', async () => {
      const old = await move.startOld({ program });
      const running = await move.follow(...old.optionsAs('from'), '--listen', '2');
      const writes = old.first.pipeline();
      for (let ms = 50; ms < 8_000; ms += 50) {
        writes.set(`key ${ms}`, 1, 'PX', ms).hset(`hash ${ms}`, 'a', 1, 'b', 1);
        // Redis 7.0 refuses this.
        writes.call('HPEXPIRE', `hash ${ms}`, ms, 'FIELDS', 2, 'a', 'b');
      }
      await writes.exec();
      const { status, err } = await move.cutOver();
      expect([status, err, (await running.ended).status], running.lines.join('\n')).to.deep.equal([0, '', 0]);
    });
  });
