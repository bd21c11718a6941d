/** Several databases on a real cluster: what is told of them, and what outlives a slave, a restart and a backup. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import { runTool, type ToolEnd } from '../../../support/processes/tools.ts';

const DATABASES = [0, 1, 15, 4_095];
const NAMES = Array.from({ length: 60 }, (_, index) => `name${index}`);

describe('databases', () => {
  let cluster: ClusterProcesses;
  let folder: string;
  const clients: Redis[] = [];

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), 'piazza-databases-'));
    cluster = await ClusterProcesses.start({
      slaves: 3,
      coordination: ['--allow-flush', 'yes', '--partitions', '32', '--databases', '4096'],
      slave: ['--durability', 'os'],
    });
  });

  afterEach(() => {
    for (const client of clients.splice(0)) client.disconnect();
  });

  after(async () => {
    await cluster?.end();
    rmSync(folder, { recursive: true, force: true });
  });

  /** As client libraries do it for `redis://host:port/1`. */
  function connect(db: number, port = cluster.ports.port): Redis {
    const client = new Redis({ host: HOST, port, db });
    clients.push(client);
    return client;
  }

  const fill = async (): Promise<void> => {
    for (const db of DATABASES) {
      const client = connect(db);
      await Promise.all(NAMES.map((name) => client.set(name, `${db} ${name}`)));
    }
  };

  async function expectAll(): Promise<void> {
    for (const db of DATABASES) {
      const client = connect(db);
      expect(await client.mget(NAMES)).to.deep.equal(NAMES.map((name) => `${db} ${name}`));
      expect(await client.dbsize()).to.equal(NAMES.length);
    }
  }

  const piazza = (...args: readonly string[]): Promise<ToolEnd> =>
    runTool(process.execPath, [
      programFile('piazza-client'),
      '--connect',
      `${HOST}:${cluster.ports.port}`,
      ...args,
    ]);

  it('have keys that patterns find, at the gateway and at slaves', async () => {
    await fill();
    const ports = cluster.ids.map((id) => cluster.location(id).port);
    const wanted = NAMES.filter((name) => /^name1.$/.test(name));
    for (const db of DATABASES) {
      const atSlaves = await Promise.all(ports.map((port) => connect(db, port).keys('name1?')));
      const scanned = await connect(db).scanStream({ match: 'name1?' }).toArray();
      for (const found of [await connect(db).keys('name1?'), scanned.flat(), atSlaves.flat()])
        expect(found, `database ${db}`).to.have.members(wanted);
    }
  });

  it('are told apart in events, by MONITOR, in CLIENT INFO and in INFO', async () => {
    const [client, listener, monitor] = [connect(1), connect(0), connect(0)];
    const heard: string[] = [];
    listener.on('pmessage', (_: string, channel: string, text: string) => heard.push(`${channel} ${text}`));
    await listener.psubscribe('__key*@1__:*');
    const monitoring = await monitor.monitor();
    monitoring.on('monitor', (_: string, args: readonly string[], __: string, db: string) =>
      heard.push(`[${db}] ${args.join(' ')}`),
    );
    await connect(0).set('k', 'x');
    await client.set('k', 'x');
    await client.move('k', 2);
    await until(
      'heard',
      () => heard.includes('__keyevent@1__:move_from k') && heard.includes('[1] move k 2'),
    );
    expect(heard).to.include.members(['__keyspace@1__:k set', '__keyevent@1__:set k', '[1] move k 2']);
    expect(heard.filter((text) => text.startsWith('__keyevent@1__:set'))).to.have.length(1);
    expect(await client.client('INFO')).to.contain(' db=1 ');
    await until('the slaves tell', async () => (await client.info('keyspace')).includes('db2:keys=1'));
    monitoring.disconnect();
    await client.flushall();
    expect([await client.dbsize(), await connect(2).dbsize()]).to.deep.equal([0, 0]);
  });

  it('are whole after a slave has died, and after it is back', async () => {
    await fill();
    await cluster.kill('s1');
    await expectAll();
    await cluster.startSlave('s1');
    await expectAll();
  });

  it('are all in a backup and an export, and come back from them', async () => {
    await connect(0).flushall();
    await fill();
    const [dump, exact, lines] = ['dump.rdb', 'exact.rdb', 'lines'].map((name) => join(folder, name));
    for (const args of [
      ['backup', dump],
      ['backup', '--exact', exact],
      ['export', lines],
    ])
      expect((await piazza(...(args as string[]))).status).to.equal(0);
    expect(readFileSync(lines ?? '', 'utf8')).to.contain('"db":15');
    for (const args of [
      ['restore', dump],
      ['restore', exact],
      ['import', lines],
    ]) {
      await connect(0).flushall();
      const { status, err } = await piazza(...(args as string[]));
      expect([args[0], status, err]).to.deep.equal([args[0], 0, err]);
      await expectAll();
    }
    expect((await piazza('restore', dump ?? '')).err).to.match(/not empty|nothing was restored/);
  });
});
