/** The dumps that `piazza-server` writes. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { newReader } from '../../../src/transfer/files/dump-file.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import { askOnce } from '../../support/clients/asking.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  startPiazzaServers,
} from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const ask = ({ host, port }: PiazzaServer, ...commands: readonly string[]): Promise<string> =>
  askOnce({ host, port }, ...commands);

function savedAt({ dir }: PiazzaServer, name = 'dump.rdb'): string {
  const reader = newReader();
  const records = [...reader.push(readFileSync(join(dir, name)))];
  reader.end();
  return records.map(({ key, value }) => `${key}=${value}`).join();
}

describe('the dumps of piazza-server', () => {
  let servers: readonly PiazzaServer[] = [];
  afterEach(() => removeAll(servers));

  it('replace the one that was moved in, which is kept, and a failure leaves the last one', async () => {
    servers = piazzaServers(1);
    const [server] = servers as [PiazzaServer];
    const writer = new DumpWriter();
    const records = [{ key: Buffer.from('order'), value: Buffer.from('old') }];
    writeFileSync(
      join(server.dir, 'dump.rdb'),
      Buffer.concat([writer.begin({}), writer.records(records), writer.end()]),
    );
    await server.start();
    expect(await ask(server, 'SET order new', 'INFO persistence')).to.match(
      /rdb_changes_since_last_save:[1-9]/,
    );
    expect(await ask(server, 'SAVE')).to.equal('+OK');
    expect(await ask(server, 'INFO persistence')).to.include('rdb_changes_since_last_save:0 ');
    expect(await ask(server, 'CONFIG SET dbfilename x')).to.include("can't set protected config");

    const obstacle = join(server.dir, 'dump.rdb.piazza-tmp');
    mkdirSync(obstacle);
    expect(await ask(server, 'SET order last', 'SAVE')).to.match(/^-ERR no dump/);
    expect(await ask(server, 'SHUTDOWN')).to.equal('-ERR Errors trying to SHUTDOWN. Check logs.');
    expect(await ask(server, 'SET order last', 'INFO persistence')).to.include('rdb_last_bgsave_status:err');
    expect(savedAt(server)).to.equal('order=new');
    rmSync(obstacle, { recursive: true });

    expect(await server.stop()).to.equal(0);
    expect([savedAt(server), savedAt(server, 'dump.rdb.before-piazza')]).to.deep.equal([
      'order=last',
      'order=old',
    ]);
    expect(readdirSync(server.dir)).to.have.members(['dump.rdb', 'dump.rdb.before-piazza', 'piazza-server']);
  });

  it('are written at any machine, and not loaded by one that has lost its folder', async () => {
    servers = await startPiazzaServers(3);
    const master = await servers[0]?.namedMaster();
    const [asked, other] = servers.filter(({ host, port }) => `${host}:${port}` !== master) as [
      PiazzaServer,
      PiazzaServer,
    ];
    const before = await ask(asked, 'LASTSAVE');
    await ask(other, 'SET order new');
    expect(await ask(asked, 'BGSAVE')).to.equal('+Background saving started');
    await until('saved', async () => (await ask(asked, 'LASTSAVE')) !== before);
    expect([savedAt(asked), existsSync(join(other.dir, 'dump.rdb'))]).to.deep.equal(['order=new', false]);

    expect(await ask(other, 'MULTI', 'BGSAVE', 'EXEC')).to.equal('*1 +Background saving scheduled');
    await ask(other, 'SET order newer');
    await ask(asked, 'CONFIG SET appendonly yes');
    await until('rewritten', async () => (await ask(asked, 'INFO persistence')).includes('aof_rewrites:1'));
    expect(savedAt(asked, 'appendonlydir/appendonly.aof.1.base.rdb')).to.equal('order=newer');

    await ask(other, 'FLUSHALL');
    await asked.kill();
    rmSync(join(asked.dir, 'piazza-server'), { recursive: true });
    await asked.start();
    expect(await ask(asked, 'DBSIZE')).to.equal(':0');
    await until('replaced', () => savedAt(asked) === '');
    expect(savedAt(asked, 'dump.rdb.before-piazza')).to.equal('order=new');
  });
});

describe('the last dump of piazza-server', function () {
  this.timeout(90_000);
  const SAVING = ['--save', '3600 1'];
  let servers: readonly PiazzaServer[] = [];
  afterEach(() => removeAll(servers));

  /** Each machine has a dump with the value `old`, and the cluster has `new`. */
  async function startBehind(count: number, args: readonly string[] = []): Promise<readonly PiazzaServer[]> {
    servers = await startPiazzaServers(count, [...SAVING, ...args]);
    const [first] = servers as [PiazzaServer];
    await ask(first, 'SET order old');
    await Promise.all(servers.map(async (server) => expect(await ask(server, 'SAVE')).to.equal('+OK')));
    expect(await ask(first, 'SET order new')).to.equal('+OK');
    return servers;
  }

  it('has the last write if all machines stop together', async () => {
    await startBehind(3);
    expect(await Promise.all(servers.map((server) => server.stop()))).to.deep.equal([0, 0, 0]);
    expect(servers.map((server) => savedAt(server))).to.deep.equal(servers.map(() => 'order=new'));
  });

  it('has the keys, functions and indexes of a ring whose other machines are gone', async () => {
    servers = await startPiazzaServers(3, [...SAVING, '--partitions', '16']);
    const [last, ...others] = servers as [PiazzaServer, PiazzaServer];
    const redis = new Redis({ host: last.host, port: last.port });
    await redis.function('LOAD', "#!lua name=l\nredis.register_function('f', function() return 7 end)");
    await redis.call('FT.CREATE', 'orders', 'SCHEMA', 'name', 'TEXT');
    await redis.mset('a', 1, 'b', 2);
    redis.disconnect();
    await Promise.all(others.map((other) => other.kill()));
    expect(await last.stop(), last.program.tail).to.equal(0);

    rmSync(join(last.dir, 'piazza-server'), { recursive: true });
    last.args = [];
    await last.start();
    const replies = await Promise.all(['MGET a b', 'FCALL f 0', 'FT._LIST'].map((line) => ask(last, line)));
    expect(replies).to.deep.equal(['*2 $1 1 $1 2', ':7', '*1 +orders']);
  });

  it('is reported as missing, and the earlier one stays, if the store has only some partitions', async () => {
    const [last, ...others] = (await startBehind(3, ['--partitions', '16', '--replicas', '2'])) as [
      PiazzaServer,
    ];
    await Promise.all(others.map((other: PiazzaServer) => other.kill()));
    expect(await last.stop()).to.equal(1);
    expect(last.program.errors.at(-1)).to.include('no last dump was written');
    expect(savedAt(last)).to.equal('order=old');
  });

  it('is reported as missing, and the earlier one stays, if it cannot be written', async () => {
    const [server] = (await startBehind(1)) as [PiazzaServer];
    mkdirSync(join(server.dir, 'dump.rdb.piazza-tmp'));
    expect(await server.stop()).to.equal(1);
    expect(savedAt(server)).to.equal('order=old');
    await server.start();
    expect(await ask(server, 'GET order')).to.equal('$3 new');
  });
});
