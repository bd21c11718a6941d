/** The dumps that `piazza-server` writes. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { newReader } from '../../../../src/transfer/files/dump-file.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { askOnce } from '../../../support/clients/asking.ts';
import { PATIENT } from '../../../support/processes/patient.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

const LEASE_MS = Number(PATIENT[PATIENT.indexOf('--lease') + 1]);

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

describe('the last dump of piazza-server', () => {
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

  it('has every write that its machine has acknowledged, if a ring stops under writers', async () => {
    servers = await startPiazzaServers(3, [...SAVING, '--partitions', '16']);
    const counts = servers.map(() => 0);
    let isStopped = false;
    const isWriting = (): boolean => !isStopped;
    const writers = servers.map(async (server, at) => {
      while (isWriting()) {
        const reply = await ask(server, `INCR n${at}`).catch(() => 'refused');
        if (reply.startsWith(':')) counts[at] = Number(reply.slice(1));
        // eslint-disable-next-line eslint-js/no-restricted-syntax -- The pause only spares the processors while connections are refused.
        await pause(2);
      }
    });
    await until('written', () => counts.every((count) => count > 5));
    const statuses = await Promise.all(servers.map((server) => server.stop()));
    isStopped = true;
    await Promise.all(writers);
    expect(statuses, servers.map(({ program }) => program.tail).join('\n')).to.deep.equal([0, 0, 0]);
    for (const [at, server] of servers.entries())
      expect(Number(new RegExp(`n${at}=(\\d+)`).exec(savedAt(server))?.[1])).to.be.at.least(counts[at] ?? 0);
  });

  it('is written at each of five machines of a ring that stop together', async () => {
    servers = await startPiazzaServers(5, [...SAVING, '--partitions', '16']);
    await ask(servers[0] as PiazzaServer, 'SET order new');
    const statuses = await Promise.all(servers.map((server) => server.stop()));
    expect(statuses, servers.map(({ program }) => program.tail).join('\n')).to.deep.equal([0, 0, 0, 0, 0]);
    expect(servers.map((server) => savedAt(server))).to.deep.equal(servers.map(() => 'order=new'));
  });

  it('waits for its turn among backups, while other machines stay and no client gets in', async () => {
    // A handover would end the snapshots that this test opens.
    const [first] = (await startBehind(3, ['--drain-timeout', '0'])) as [PiazzaServer];
    const master = await first.namedMaster();
    const [waiting, other] = servers.filter(({ host, port }) => `${host}:${port}` !== master) as [
      PiazzaServer,
      PiazzaServer,
    ];
    const owner = servers.find((server) => server !== waiting && server !== other) ?? first;
    const backups = new Redis({ host: owner.host, port: owner.port, retryStrategy: () => undefined });
    const names = await Promise.all(
      ['1', '2', '3', '4'].map((digit) => backups.call('PIAZZA', 'SNAPSHOT', 'OPEN', 0, digit.repeat(16))),
    );
    const said = ({ program }: PiazzaServer, text: string): Promise<void> =>
      until(text, () => program.tail.includes(text), { now: () => program.tail });
    const stopped = waiting.stop();
    await said(waiting, 'the last dump waits');
    expect(await ask(waiting, 'SET order late')).to.equal('closed');
    expect(await ask(waiting, 'AUTH (server) wrong', 'SET order late')).to.equal('closed');
    let isClosed = false;
    const shutDown = ask(other, 'SHUTDOWN NOSAVE').finally(() => (isClosed = true));
    await said(other, 'waiting until the other stopping machines');
    expect([await ask(other, 'PING'), await backups.ping(), isClosed]).to.deep.equal([
      'closed',
      'PONG',
      false,
    ]);
    for (const name of names) await backups.call('PIAZZA', 'SNAPSHOT', 'CLOSE', 0, String(name));
    backups.disconnect();
    expect([await stopped, await shutDown, savedAt(waiting)]).to.deep.equal([0, 'closed', 'order=new']);
  });

  it('has the keys, functions and indexes of a ring whose other machines are gone, but is not called complete', async () => {
    servers = await startPiazzaServers(3, [...SAVING, '--partitions', '16']);
    const [last, ...others] = servers as [PiazzaServer, PiazzaServer];
    const redis = new Redis({ host: last.host, port: last.port });
    await redis.function('LOAD', "#!lua name=l\nredis.register_function('f', function() return 7 end)");
    await redis.call('FT.CREATE', 'orders', 'SCHEMA', 'name', 'TEXT');
    await redis.mset('a', 1, 'b', 2);
    redis.disconnect();
    await Promise.all(others.map((other) => other.kill()));
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- Once the leases have ended, the others might be going on without this machine.
    await pause(LEASE_MS + 1_000);
    expect(await last.stop(), last.program.tail).to.equal(1);
    expect(last.program.errors.at(-1)).to.include('may lack writes');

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
