/** `piazza-server` on directories with damage that its start finds (I10, I11, I15). */
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { isIntactRecord } from '../../../../src/slave/tables/record.ts';
import { flipAt, openAt, placeOf } from '../../../support/damaged-stores.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { STATUS_POLL_MS, until } from '../../../support/processes/program.ts';

const partOf = (server: PiazzaServer, name: string): string => join(server.dir, 'piazza-server', name);

async function ask({ host, port }: PiazzaServer, name: string, ...args: readonly string[]): Promise<unknown> {
  const redis = new Redis({ host, port, retryStrategy: () => undefined });
  return redis
    .call(name, ...args)
    .catch(String)
    .finally(() => redis.disconnect());
}

const deleteLog = (dir: string): void =>
  readdirSync(dir)
    .filter((name) => name.startsWith('log.'))
    .forEach((name) => rmSync(join(dir, name)));

/** Throws while the store needs a deleted part of its log. Nothing else shows when a checkpoint has ended that. */
async function opensAsCopy(dir: string, copy: string): Promise<boolean> {
  rmSync(copy, { recursive: true, force: true });
  cpSync(dir, copy, { recursive: true });
  await openAt(copy, { isIntact: isIntactRecord }).close();
  return true;
}

describe('a piazza-server with a damaged directory', () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  async function started(count: number, args: readonly string[] = []): Promise<PiazzaServer> {
    servers = await startPiazzaServers(count, args);
    const [first] = servers as [PiazzaServer];
    await until('a write', async () => (await ask(first, 'SET', 'early', 'written-first')) === 'OK');
    expect(await ask(first, 'SET', 'late', 'written-last')).to.equal('OK');
    return first;
  }

  it('sets its log and its metadata aside after all were killed, and loses no write', async () => {
    const victim = await started(3);
    await Promise.all(servers.map((server) => server.kill()));
    flipAt(...placeOf(partOf(victim, 'slave'), 'log.0', 'written-first'));
    truncateSync(partOf(victim, 'coordination/data.mdb'), 8_192);
    await victim.start();
    await Promise.all(servers.slice(1).map((server) => server.start()));
    await untilHealthy(servers);
    expect(await ask(victim, 'MGET', 'early', 'late')).to.deep.equal(['written-first', 'written-last']);
    for (const part of ['slave', 'coordination'])
      expect(existsSync(partOf(victim, `${part}/damaged.1`)), part).to.equal(true);
  });

  it('goes on alone when its log is deleted while it runs, and starts again', async () => {
    const server = await started(1, ['--scrub-interval', '200']);
    const dir = partOf(server, 'slave');
    deleteLog(dir);
    await until('a warning', async () =>
      server.program.errors.join().includes('a checkpoint will replace the damaged part of the log'),
    );
    await until('mended', () => opensAsCopy(dir, join(server.dir, 'copy')), { pollMs: STATUS_POLL_MS });
    expect(await ask(server, 'SET', 'later', 'written-after')).to.equal('OK');
    await server.kill();
    await server.start();
    expect(await ask(server, 'MGET', 'late', 'later')).to.deep.equal(['written-last', 'written-after']);
  });

  it('is rebuilt in the same process when its tables are deleted while it runs', async () => {
    const victim = await started(3, ['--scrub-interval', '200']);
    rmSync(partOf(victim, 'slave/data.mdb'));
    await victim.program.line('ready ', 1);
    await untilHealthy(servers);
    expect(await ask(victim, 'GET', 'late')).to.equal('written-last');
    expect(victim.program.errors.join()).to.match(/must start again: .*was deleted.* moved to .*damaged\.1/);
  });

  it('begins no empty cluster when all machines have lost everything', async () => {
    const first = await started(3);
    await Promise.all(servers.map((server) => server.kill()));
    for (const server of servers)
      for (const part of ['slave', 'coordination']) deleteLog(partOf(server, part));
    await Promise.all(servers.map((server) => server.start()));
    expect(await ask(first, 'GET', 'late')).to.match(/Error/);
  });

  it('refuses to start if it is the only machine, and opens what is readable with --salvage', async () => {
    const server = await started(1);
    await server.kill();
    flipAt(...placeOf(partOf(server, 'slave'), 'log.0', 'written-last'));
    const refusal = (): Promise<string> => server.start().catch(String);
    expect(await refusal()).to.match(/can no longer be trusted: .*was on disk.*--salvage yes/);
    server.args = ['--salvage', 'yes'];
    await server.start();
    expect(await ask(server, 'GET', 'early')).to.equal('written-first');
    for (const args of [['late'], ['late', 'again']])
      expect(await ask(server, args.length === 1 ? 'GET' : 'SET', ...args)).to.match(/damaged/i);
    await server.kill();
    server.args = [];
    expect(await refusal()).to.contain('it has failed before');
  });

  it('takes the name of its slave from the data if the file id is wrong', async () => {
    const server = await started(1);
    const id = readFileSync(partOf(server, 'id'), 'utf8');
    for (const wrong of ['other\n', '\0\0\0']) {
      await server.kill();
      writeFileSync(partOf(server, 'id'), wrong);
      await server.start();
      expect([readFileSync(partOf(server, 'id'), 'utf8'), await ask(server, 'GET', 'late')]).to.deep.equal([
        id,
        'written-last',
      ]);
    }
  });
});
