/** `piazza-client move-in` from real servers into a ring. `npm run demo -- move-in` is the first case at full size. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { OldRedis, type OldRedisOptions, PASSWORD } from '../../../support/moving/old-redis.ts';
import { LONG_PAUSE, moveInUnderLoad, runClient, startClient } from '../../../support/moving/trial.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { PATIENCE_MS, type Program, until } from '../../../support/processes/program.ts';
import { describeWith, redis7 } from '../../../support/processes/real-redis.ts';

describeWith(redis7(), 'a move in', function (program) {
  let cluster: ClusterProcesses;
  let piazza: Redis;
  let dir: string;
  let old: OldRedis;
  let follower: Program | undefined;

  const moveIn = (...args: readonly string[]) =>
    runClient(cluster.ports.port, 'move-in', '--dir', dir, ...args);
  const fenceOf = async (node: Redis): Promise<unknown> =>
    ((await node.config('GET', 'min-replicas-to-write')) as string[])[1];

  async function follow(options: Partial<OldRedisOptions>, ...args: readonly string[]): Promise<Program> {
    old = await OldRedis.start({ program, ...options });
    await old.client().set('key', 'value');
    follower = startClient(cluster.ports.port, 'move-in', '--dir', dir, ...old.optionsAs('from'), ...args);
    await follower.line('caught up');
    return follower;
  }

  async function loadLibrary(): Promise<void> {
    await old.first.function(
      'LOAD',
      "#!lua name=one\nredis.register_function('one', function() return 1 end)",
    );
    await until('copied', async () => ((await piazza.function('LIST')) as unknown[]).length === 1);
  }

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 3,
      coordination: ['--partitions', '16', '--allow-flush', 'yes'],
    });
    piazza = new Redis({ host: HOST, port: cluster.ports.port });
    dir = join(cluster.dir, 'spool');
  });

  afterEach(async () => {
    await follower?.kill();
    old.stop();
    rmSync(dir, { recursive: true, force: true });
    await piazza.flushall();
  });

  after(async () => {
    piazza.disconnect();
    await cluster.end();
  });

  it('loses and repeats nothing under load, through a cut link and kills of the client and an owner', async () => {
    old = await OldRedis.start({ program });
    const told: string[] = [];
    await moveInUnderLoad({
      old,
      cluster,
      perSecond: 1_000,
      faults: 1,
      quietMs: 200,
      pauseMs: PATIENCE_MS,
      tell: (line) => told.push(line),
    }).catch((error: Error) => expect.fail([...told, error.stack].join('\n')));
  });

  it('begins anew after FLUSHALL, and lifts the fence of a process that was killed in the cut-over', async () => {
    const first = await follow({});
    expect((await moveIn()).err).to.contain('another move-in is running');
    const seen = first.lines.length;
    await loadLibrary();
    await old.first.multi().flushall().function('FLUSH').set('later', 1).exec();
    await first.line('caught up', seen);
    expect(await piazza.function('LIST')).to.deep.equal([]);
    expect([await piazza.keys('*'), await old.first.wait(1, PATIENCE_MS)]).to.deep.equal([['later'], 1]);

    await old.first.config('SET', 'min-replicas-to-write', 1);
    // The comparison waits for the gateway.
    cluster.coordination.signal('SIGSTOP');
    const cutOver = moveIn('--cut-over', ...LONG_PAUSE);
    await until('fenced', async () => (await fenceOf(old.first)) === '1000')
      .then(() => first.kill())
      .finally(() => cluster.coordination.signal('SIGCONT'));
    expect((await cutOver).status).to.equal(4);

    const { status, out } = await moveIn('--cut-over', ...LONG_PAUSE);
    expect(out).to.match(/takes writes again\n[^]*\ncut over in [^]*CONFIG SET min-replicas-to-write 1\n/);
    expect([status, await piazza.incr('later'), await fenceOf(old.first)]).to.deep.equal([0, 2, '1000']);

    // As after a kill right behind the commit.
    const path = join(dir, 'move.json');
    const unfinished = readFileSync(path, 'utf8').replace('"done"', '"moving"');
    writeFileSync(path, unfinished);
    expect([(await moveIn('--cut-over')).status, await fenceOf(old.first)]).to.deep.equal([0, '1000']);
    writeFileSync(path, unfinished);
    await old.first.config('SET', 'min-replicas-to-write', 0);
    expect((await moveIn('--cut-over')).err).to.contain('the source is not fenced, so writes may be missing');
  });

  it('comes from three masters with a user and TLS, stops when a slot moves, and is given up', async () => {
    const running = await follow({ masters: 3, secretsDir: cluster.dir });
    expect(await piazza.get('key')).to.equal('value');
    expect(readFileSync(join(dir, 'move.json'), 'utf8')).not.to.contain(PASSWORD);
    await loadLibrary();
    const taker = String(await old.nodes[1]?.call('CLUSTER', 'MYID'));
    for (const node of old.nodes.toReversed()) await node.call('CLUSTER', 'SETSLOT', 0, 'NODE', taker);
    expect((await running.ended).status).to.equal(1);
    expect(running.errors.join('\n')).to.match(/^ERR a slot has moved .*$/);
    expect((await moveIn('--give-up')).status).to.equal(0);
    expect([await piazza.dbsize(), await piazza.function('LIST'), readdirSync(dir)]).to.deep.equal([
      0,
      [],
      [],
    ]);
  });

  it('goes by scan without PSYNC, and without CONFIG only once the writers stand still', async () => {
    const running = await follow({ secretsDir: cluster.dir, rules: ['+@all', '-@admin'] }, '--listen', '600');
    await running.line(`${HOST}:${old.first.options.port} refuses REPLCONF`);
    expect((await moveIn('--cut-over')).err).to.contain(
      'stop the writers, and run this again with --writers-stopped',
    );
    const writer = setInterval(() => void old.first.incr('counter'), 50);
    const refused = await moveIn('--cut-over', '--writers-stopped').finally(() => clearInterval(writer));
    expect(refused.err).to.contain('not cut over: the source is still receiving writes');
    expect((await moveIn('--cut-over', '--writers-stopped')).status).to.equal(0);
    expect(await piazza.get('counter')).to.equal(await old.first.get('counter'));

    await old.first.set('too late', 1);
    await running.line('after the cut-over, ');
    running.signal('SIGINT');
    expect((await running.ended).status).to.equal(1);
  });
});
