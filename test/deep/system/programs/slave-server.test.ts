/** Slaves as processes, with real clients before them and a coordination server that does as it is told behind them. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { epoch, partition } from '../../../../src/common/ids.ts';
import { seal } from '../../../../src/common/store/sealed.ts';
import { IDENTITY_KEY } from '../../../../src/slave/log/store-layout.ts';
import { openDiskStore } from '../../../../src/storage/io/disk-store.ts';
import { dialLink } from '../../../../src/common/io/link.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { FakeCoordination, PARTITIONS } from '../../../support/fakes/fake-coordination.ts';
import { PATIENCE_MS, pause } from '../../../support/processes/program.ts';
import type { Spawned } from '../../../support/processes/spawned.ts';
import { canTrace } from '../../../support/processes/tools.ts';
import { type Ports, slaveScene } from '../../../system/programs/slave-scene.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

const host = '127.0.0.1';

/** Asks again until it is so, or the test's time is over. */
async function eventually<Value>(ask: () => Promise<Value>, isSo: (value: Value) => boolean): Promise<void> {
  while (!isSo(await ask())) await new Promise((resolve) => setTimeout(resolve, 10));
}

function untilAllThreads(pid: number, status: RegExp): Promise<void> {
  const tasks = `/proc/${pid}/task`;
  return eventually(
    () => Promise.resolve(readdirSync(tasks).map((id) => readFileSync(`${tasks}/${id}/status`, 'utf8'))),
    (threads) => threads.every((thread) => status.test(thread)),
  );
}

describe('a slave server', () => {
  const scene = slaveScene();
  const { start, ready, wire, lonely } = scene;

  it('serves ioredis and redis-cli', async () => {
    const { port } = await lonely();
    const redis = new Redis({ port, host });
    try {
      expect(await redis.set('color', 'ochre')).to.equal('OK');
      expect(await redis.get('color')).to.equal('ochre');
      expect(await redis.incr('count')).to.equal(1);
      const replies = await redis.pipeline().incr('count').get('count').del('count').get('count').exec();
      expect(replies).to.deep.equal([2, '2', 1, null].map((reply) => [null, reply]));
      const [set, left] = (await redis.multi().set('soon', 'gone', 'PX', 60).pttl('soon').exec()) ?? [];
      expect(set[1]).to.equal('OK');
      expect(left[1]).to.be.within(1, 60);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The pause outlasts the key's time to live.
      await pause(80);
      expect(await redis.get('soon')).to.equal(null);
      expect(await redis.dbsize()).to.equal(1);
      await eventually(
        () => redis.info(),
        (info) => info.includes('cluster_enabled:1') && /^db0:keys=1,/m.test(info),
      );
    } finally {
      redis.disconnect();
    }
    const cli = spawnSync('redis-cli', ['-p', `${port}`, 'GET', 'color'], { encoding: 'utf8' });
    if (cli.error === undefined) expect(cli.stdout).to.equal('ochre\n');
  });

  it('keeps the order of a connection, and refuses what it cannot do whole', async () => {
    const { port } = await lonely();
    const replies = await wire(port).ask(
      'SET a 1',
      'GET a',
      'INCR a',
      'GET a',
      'MSET {t}x 1 {t}y 2',
      'MGET {t}y {t}x',
      'DBSIZE',
      'MSET x 1 y 2',
      'CLUSTER KEYSLOT a',
      'PIAZZA STATUS',
      'NOSUCH',
      'QUIT',
      'SET after quit',
    );
    expect(replies.slice(0, 7)).to.deep.equal([
      '+OK\r\n',
      '$1\r\n1\r\n',
      ':2\r\n',
      '$1\r\n2\r\n',
      '+OK\r\n',
      '*2\r\n$1\r\n2\r\n$1\r\n1\r\n',
      ':3\r\n',
    ]);
    expect(replies[7]).to.match(/^-CROSSSLOT /);
    expect(replies[8]).to.equal(`:${slotOf('a')}\r\n`);
    expect(replies[9]).to.match(/^-ERR .*gateway/);
    expect(replies[10]).to.match(/^-ERR unknown command/);
    expect(replies.slice(11)).to.deep.equal(['+OK\r\n']);
    expect(await wire(port).ask('GET after')).to.deep.equal(['$-1\r\n']);
  });

  it('counts the keys of a slot, and hands a partition to the gateway in pages', async () => {
    const { port } = await lonely();
    const client = wire(port);
    await client.ask(
      'SET {t}a 1',
      'SET {t}b 2 PX 100000000',
      'SET {t}c 3',
      'SET {t}gone 4 PX 1',
      'SET other 5',
    );
    await eventually(
      () => client.ask(`CLUSTER COUNTKEYSINSLOT ${slotOf('t')}`),
      ([count]) => count === ':3\r\n',
    );
    const listed = await client.ask(
      ...[2, 9].map((count) => `CLUSTER GETKEYSINSLOT ${slotOf('t')} ${count}`),
    );
    expect(listed.map((reply) => reply.match(/\{t\}\w+/g))).to.deep.equal([
      ['{t}a', '{t}b'],
      ['{t}a', '{t}b', '{t}c'],
    ]);
    const index = Math.floor((slotOf('t') * PARTITIONS) / 16_384);
    const found: string[] = [];
    let after = '';
    for (;;) {
      // An empty argument cannot be written in this wire's short words.
      const [page = ''] = await client.ask(
        after === '' ? `PIAZZA SCANPART ${index}  2` : `PIAZZA SCANPART ${index} ${after} 2`,
      );
      found.push(...(page.match(/\{t\}\w+/g) ?? []));
      after = /^\*2\r\n\$\d+\r\n([^\r]*)\r\n/.exec(page)?.[1] ?? '';
      if (after === '') break;
    }
    expect(found).to.deep.equal(['{t}a', '{t}b', '{t}c']);
  });

  it('holds what it was told under a new start, once it is named again', async () => {
    const { slave, port } = await lonely();
    await wire(port).ask('SET kept 1', 'SET also 2');
    const before = scene.coordination.registration('s1');
    slave.kill('SIGKILL');
    await slave.ended;

    const { port: newPort } = await ready(start('s1'));
    const after = scene.coordination.registration('s1');
    expect(after.store).to.equal(before.store);
    expect(after.boot.count).to.equal(before.boot.count + 1);
    expect(after.boot.nonce).not.to.equal(before.boot.nonce);
    expect(after.clusterId).to.be.a('string');
    expect(after.isSameKernelBoot).to.equal(true);
    const client = wire(newPort);
    expect((await client.ask('GET kept'))[0]).to.match(/^-TRYAGAIN /);
    await scene.coordination.configure('s1');
    expect(await client.ask('GET kept', 'GET also')).to.deep.equal(['$1\r\n1\r\n', '$1\r\n2\r\n']);
  });

  describe('beside another', () => {
    const pair = async (): Promise<{ first: Spawned; second: Spawned; ports: readonly [Ports, Ports] }> => {
      const [first, second] = [start('s1'), start('s2')];
      const ports = [await ready(first), await ready(second)] as const;
      await scene.coordination.configure('s1', 's2');
      return { first, second, ports };
    };

    it('lets its copies be read by who asks for that, and sends all others to the owner', async () => {
      const { ports } = await pair();
      const [owner, copy] = ports;
      expect(await wire(owner.port).ask('SET color ochre')).to.deep.equal(['+OK\r\n']);
      const client = wire(copy.port);
      expect(await client.ask('GET color')).to.deep.equal([
        `-MOVED ${slotOf('color')} ${host}:${owner.port}\r\n`,
      ]);
      expect(await client.ask('READONLY')).to.deep.equal(['+OK\r\n']);
      // Within some 50 ms the copy hears that it is committed; its first promise may take longer.
      await eventually(
        () => client.ask('GET color'),
        ([reply]) => reply === '$5\r\nochre\r\n',
      );
      expect((await client.ask('READWRITE', 'GET color'))[1]).to.match(/^-MOVED /);
      expect((await client.ask('SET color red'))[0]).to.match(/^-MOVED /);
    });

    it('does not say OK without its copy: the outcome is uncertain, and then nobody may answer', async () => {
      const { second, ports } = await pair();
      const client = wire(ports[0].port);
      await client.ask('SET color ochre');
      second.kill('SIGKILL');
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The wait for the copy has a lower bound.
      const sentAt = performance.now();
      const [reply, read] = await client.ask('SET color red', 'GET color');
      expect(reply).to.match(/^-UNCERTAIN /);
      expect(read).to.match(/^-(CLUSTERDOWN|TRYAGAIN) /);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- `requests.test.ts` asserts the upper bound.
      expect(performance.now() - sentAt).to.be.above(1_000);
      expect((await client.ask('SET color blue'))[0]).to.match(/^-(CLUSTERDOWN|TRYAGAIN) /);
      await scene.coordination.configure('s1');
      expect((await client.ask('GET color'))[0]).to.match(/ochre|red/);
    });

    it('brings a copy that was away level, so that it can be the owner', async () => {
      const { second, ports } = await pair();
      const client = wire(ports[0].port);
      await client.ask('SET color ochre');
      second.kill('SIGKILL');
      await second.ended;
      await scene.coordination.configure('s1');
      expect(await client.ask('SET color red')).to.deep.equal(['+OK\r\n']);
      const { port } = await ready(start('s2'));
      await scene.coordination.configure('s1', 's2');
      expect(await client.ask('SET shape round')).to.deep.equal(['+OK\r\n']);
      await scene.coordination.configure('s2', 's1');
      expect(await wire(port).ask('GET color', 'GET shape')).to.deep.equal([
        '$3\r\nred\r\n',
        '$5\r\nround\r\n',
      ]);
      expect((await client.ask('GET color'))[0]).to.equal(`-MOVED ${slotOf('color')} ${host}:${port}\r\n`);
    });

    it('refuses a stranger on its peer port, and noise', async () => {
      const { ports } = await pair();
      const closed = await new Promise<string>((resolve, reject) => {
        dialLink({
          host,
          port: ports[0].peerPort,
          timeoutMs: PATIENCE_MS,
          handler: (link) => {
            link.send(Buffer.from('what is this'));
            return { frames: () => undefined, closed: (_, why) => resolve(why) };
          },
        }).catch(reject);
      });
      expect(closed).to.be.a('string');
      expect(await wire(ports[0].port).ask('SET a 1')).to.deep.equal(['+OK\r\n']);
    });
  });

  it('turns everything away on a gateway’s link behind a refusal, until it hears RESUME', async () => {
    const { port } = await lonely();
    const gateway = wire(port);
    const index = Math.floor((slotOf('a') * PARTITIONS) / 16_384);
    expect(await gateway.ask(`PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`, 'SET a 1')).to.deep.equal([
      '+OK\r\n',
      '+OK\r\n',
    ]);
    scene.coordination.tell('s1', {
      kind: 'fence',
      epoch: epoch(scene.coordination.nextEpoch()),
      partitions: [partition(index)],
    });
    await scene.coordination.message('s1', 'fenced');
    expect((await gateway.ask('SET a 2', 'GET a')).join('')).to.match(/^-TRYAGAIN .*\r\n-TRYAGAIN .*\r\n$/);
    await scene.coordination.configure('s1');
    expect((await gateway.ask('GET a'))[0]).to.match(/^-TRYAGAIN /);
    expect(await wire(port).ask('GET a')).to.deep.equal(['$1\r\n1\r\n']);
    expect(await gateway.ask(`PIAZZA RESUME ${index} 9`, 'GET a')).to.deep.equal(['+OK\r\n', '$1\r\n1\r\n']);
  });

  it('sends its clients away when it was declared dead, and registers afresh', async () => {
    const { port } = await lonely();
    const client = wire(port);
    await client.ask('SET a 1');
    scene.coordination.tell('s1', { kind: 'buried' });
    await client.over();
    await scene.coordination.message('s1', 'register', 2);
    await scene.coordination.configure('s1');
    expect(await wire(port).ask('GET a')).to.deep.equal(['$1\r\n1\r\n']);
  });

  it('serves on without a coordination server, and registers with it when it is back', async () => {
    const { slave, port } = await lonely();
    const known = scene.coordination.port;
    await scene.coordination.close();
    expect(await wire(port).ask('SET a 1', 'GET a')).to.deep.equal(['+OK\r\n', '$1\r\n1\r\n']);
    const back = await new FakeCoordination().open(known);
    back.refusal = { kind: 'refused', why: 'not now', isFinal: false };
    await back.message('s1', 'register', 2);
    back.refusal = { kind: 'refused', why: 'its id is taken', isFinal: true };
    expect(await slave.ended).to.deep.equal({ status: 1, signal: undefined });
    const [away, refused, ...more] = slave.errors.filter((line) =>
      line.includes('not registered with a coordination server yet'),
    );
    expect(away).not.to.contain('refused this slave');
    expect(refused).to.match(/refused this slave for now: not now/);
    expect(more).to.deep.equal([]);
    expect(slave.errors.at(-1)).to.match(/refused this slave: its id is taken/);
    await back.close();
  });

  it('goes on handing over at the next coordination server, and gives up when none is left', async () => {
    const next = await new FakeCoordination().open();
    next.clusterId = scene.coordination.clusterId;
    const { slave } = await lonely('--coordination', `${host}:${next.port}`, '--drain-timeout', '60000');
    slave.kill('SIGTERM');
    await scene.coordination.message('s1', 'hand-over');
    await scene.coordination.close();
    await next.message('s1', 'hand-over');
    await next.close();
    expect(await slave.ended).to.deep.equal({ status: 0, signal: undefined });
    expect(slave.errors.join()).to.contain('the coordination server cannot be reached');
  });

  it('steps down without --drain-timeout, and ends with 0', async () => {
    const { slave } = await lonely();
    slave.kill('SIGTERM');
    await scene.coordination.message('s1', 'step-down');
    scene.coordination.tell('s1', { kind: 'stepped-down' });
    await scene.coordination.message('s1', 'leaving');
    expect(await slave.ended).to.deep.equal({ status: 0, signal: undefined });
    expect(slave.errors.join()).not.to.match(/drain|stopping before/);
  });

  it('asks to be drained with --storage memory, which keeps nothing', async () => {
    const { slave } = await lonely('--storage', 'memory');
    slave.kill('SIGTERM');
    await scene.coordination.message('s1', 'hand-over');
    scene.coordination.tell('s1', { kind: 'drained' });
    expect(await slave.ended).to.deep.equal({ status: 0, signal: undefined });
  });

  it('leaves in good order: answers, says so, and ends with 0', async () => {
    const { slave, port } = await lonely('--drain-timeout', '60000');
    await wire(port).ask('SET a 1');
    slave.kill('SIGTERM');
    await scene.coordination.message('s1', 'hand-over');
    scene.coordination.tell('s1', { kind: 'drain-refused', why: 's1 is the last slave' });
    await scene.coordination.message('s1', 'leaving');
    expect(await slave.ended).to.deep.equal({ status: 0, signal: undefined });
    expect(slave.errors.join()).to.contain("the data stays in this slave's directory: s1 is the last slave");
    const { port: newPort } = await ready(start('s1'));
    await scene.coordination.configure('s1');
    expect(await wire(newPort).ask('GET a')).to.deep.equal(['$1\r\n1\r\n']);
  });

  it('forgets everything with --storage memory, and is another store each time', async () => {
    const { slave, port } = await lonely('--storage', 'memory');
    expect(await wire(port).ask('SET a 1', 'GET a')).to.deep.equal(['+OK\r\n', '$1\r\n1\r\n']);
    const { store } = scene.coordination.registration('s1');
    slave.kill('SIGKILL');
    await slave.ended;
    await ready(start('s1', '--storage', 'memory'));
    expect(scene.coordination.registration('s1').store).not.to.equal(store);
    expect(existsSync(join(scene.folder, 's1'))).to.equal(false);
  });

  (canTrace() ? describe : describe.skip)('on a disk that strace breaks', () => {
    it('says so, answers that the outcome is uncertain, ends with 1 and starts again with an empty store', async () => {
      const slave = start('s1', '--durability', 'fsync');
      const { port } = await ready(slave);
      await scene.coordination.configure('s1');
      const client = wire(port);
      expect(await client.ask('SET a 1')).to.deep.equal(['+OK\r\n']);
      const { store } = scene.coordination.registration('s1');
      const broken = join(scene.folder, 's1', 'log.0');
      const rule = [
        '-f',
        '-qq',
        '-o',
        '/dev/null',
        '-P',
        broken,
        '-e',
        'inject=fdatasync,pwrite64:error=EIO',
      ];
      // A write is followed by one probe of the disk, which is over two reports later. Then the slave stands still until
      // the next write has come, so that no commit of its own is the first to fail.
      const reports = scene.coordination.heard.filter(({ message }) => message.kind === 'health').length;
      await scene.coordination.message('s1', 'health', reports + 2);
      slave.kill('SIGSTOP');
      const pid = slave.process.pid ?? 0;
      await untilAllThreads(pid, /^State:\s+T/m);
      const strace = spawn('strace', [...rule, '-p', `${pid}`], { stdio: 'ignore' });
      try {
        await untilAllThreads(pid, /^TracerPid:\s+[1-9]/m);
        const replies = client.ask('SET a 2');
        slave.kill('SIGCONT');
        expect((await replies)[0]).to.match(/^-UNCERTAIN /);
        await client.over();
        expect((await scene.coordination.message('s1', 'failed')).why).to.match(/EIO/);
        expect(await slave.ended).to.deep.equal({ status: 1, signal: undefined });
        expect(slave.errors.at(-1)).to.match(/can no longer be trusted: .*EIO.*sets this data aside/);
      } finally {
        strace.kill();
      }
      const again = start('s1');
      await ready(again);
      expect(await again.error('has failed before')).to.match(
        /has failed before .*EIO.* moved to .*damaged\.1/,
      );
      expect(scene.coordination.registration('s1').store).not.to.equal(store);
    });
  });

  describe('with a directory that it must not use', () => {
    const endOf = async (slave: Spawned): Promise<string> => {
      expect(await slave.ended).to.deep.equal({ status: 1, signal: undefined });
      return slave.errors.at(-1) ?? '';
    };

    it('says whose it is', async () => {
      const { slave } = await lonely('--drain-timeout', '0');
      slave.kill('SIGTERM');
      await slave.ended;
      const other = start('s2', '--dir', join(scene.folder, 's1'));
      expect(await endOf(other)).to.match(/holds the data of slave s1, not of s2/);
    });

    it('says that another process is using it', async () => {
      await lonely();
      expect(await endOf(start('s1'))).to.match(/in use by process/);
    });

    const put = async (key: Buffer, value: Buffer): Promise<void> => {
      const store = openDiskStore({
        dir: join(scene.folder, 's1'),
        durability: 'os',
        onFailure: () => undefined,
      });
      await new Promise<void>((resolve) => store.commit([{ kind: 'put', key, value }], resolve));
      await store.close();
    };

    it('leaves one of a later version as it is', async () => {
      await put(IDENTITY_KEY, seal({ format: 99, slave: 's1' }));
      const why = /the data in .* was written by a later version .*\(format 99\)/;
      for (const attempt of ['first', 'second']) expect(await endOf(start('s1')), attempt).to.match(why);
    });

    it("leaves a coordination server's where it is", async () => {
      await put(Buffer.from('d'), Buffer.from('whose?'));
      for (const attempt of ['first', 'second'])
        expect(await endOf(start('s1')), attempt).to.match(/holds something other than a slave's data/);
    });
  });
});
