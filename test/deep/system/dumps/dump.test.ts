/** A `dump.rdb` in the directory of `piazza-server`. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';

import { expect } from 'chai';

import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { askOnce } from '../../../support/clients/asking.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';

function dumpOf(count: number, value: string, about: Record<string, string> = {}): Buffer {
  const writer = new DumpWriter();
  const records = Array.from({ length: count }, (_, at) => ({
    key: Buffer.from(`k${at}`),
    value: Buffer.from(value),
  }));
  return Buffer.concat([writer.begin(about), writer.records(records), writer.end()]);
}

const dumpAt = ({ dir }: PiazzaServer): string => join(dir, 'dump.rdb');
const ask = ({ host, port }: PiazzaServer, command: string): Promise<string> =>
  askOnce({ host, port }, command);

const nameOf = ({ host, port }: PiazzaServer): string => `${host}-${port}`;

function choose(at: PiazzaServer, chosen: PiazzaServer): void {
  at.args = [...at.args, '--load-from', nameOf(chosen)];
}

async function failureOf(server: PiazzaServer): Promise<string> {
  await server.start().catch(() => undefined);
  expect((await server.program.ended).status).to.equal(1);
  return server.program.errors.join('\n');
}

describe('the files of a Redis in the directory', () => {
  let servers: readonly PiazzaServer[] = [];
  afterEach(() => removeAll(servers));

  it('stop the start while they are damaged; then the dump is loaded once, and kept', async () => {
    servers = piazzaServers(1);
    const [server] = servers as [PiazzaServer];
    // Redis is still running, and has not written its dump yet.
    const redis = createServer().listen(server.port, server.host).unref();
    expect(await failureOf(server)).to.include('already in use');
    redis.close();

    const dump = dumpOf(100, 'v');
    writeFileSync(dumpAt(server), dump.subarray(0, -20));
    expect(await failureOf(server)).to.include('the dump cannot be loaded');

    writeFileSync(dumpAt(server), dump);
    await server.start();
    expect(await ask(server, 'DBSIZE')).to.equal(':100');
    expect(await ask(server, 'FLUSHALL')).to.equal('+OK');
    await server.kill();
    await server.start();
    expect(await ask(server, 'DBSIZE')).to.equal(':0');
    expect(readFileSync(`${dumpAt(server)}.before-piazza`).equals(dump)).to.equal(true);
  });

  it('keep the clients of all machines waiting until the dump of one is whole, also through a kill', async () => {
    servers = piazzaServers(3);
    const [other, loader, late] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    writeFileSync(dumpAt(loader), dumpOf(40_000, 'first'));
    choose(loader, loader);
    const killed = loader.start().catch(() => 'killed');
    await other.start();
    await until('loading', () => loader.program.errors.some((line) => line.includes('clients get LOADING')));
    await loader.kill();
    expect(await killed).to.equal('killed');
    expect(await ask(other, 'SET k1 early')).to.match(/^-LOADING/);
    expect(await ask(other, 'INFO persistence')).to.include('loading:1');

    renameSync(dumpAt(loader), dumpAt(late));
    writeFileSync(dumpAt(loader), dumpOf(500, 'second'));
    await loader.start();
    expect([await ask(other, 'DBSIZE'), await ask(other, 'GET k1')]).to.deep.equal([':500', '$6 second']);

    await ask(other, 'FLUSHALL');
    expect(await failureOf(late)).to.include(`start with --load-from ${nameOf(loader)}`);
    choose(late, loader);
    await late.start();
    expect(await ask(late, 'DBSIZE')).to.equal(':0');
    expect(late.program.errors.join()).to.include('is not loaded');
    expect(existsSync(dumpAt(late))).to.equal(true);
  });

  it('stop a machine that comes when the cluster has been used without them', async () => {
    servers = piazzaServers(3);
    const [first, second, late] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    writeFileSync(dumpAt(late), dumpOf(1, 'only here'));
    await Promise.all([first.start(), second.start()]);
    await until('written', async () => (await ask(first, 'SET w 1')) === '+OK');
    expect(await late.start().catch(String)).to.include('has been in use without it');
  });

  it('are not loaded without a proof, until the operator chooses from the log', async () => {
    servers = piazzaServers(3);
    const [master, stale, bare] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    writeFileSync(dumpAt(master), dumpOf(1, 'new', { ctime: '1000' }));
    writeFileSync(dumpAt(stale), dumpOf(9, 'old', { ctime: '2000' }));
    const stopped = master.start().catch(() => 'stopped');
    const others = [stale.start(), bare.start()];
    await until('asking', () => master.program.errors.join().includes('nothing proves'));
    for (const one of servers) expect(master.program.errors.join()).to.include(`${nameOf(one)} has `);
    expect(await ask(bare, 'GET k0')).to.match(/^-LOADING/);
    expect([await master.stop(), await stopped]).to.deep.equal([0, 'stopped']);
    choose(master, master);
    await Promise.all([master.start(), ...others]);
    expect([await ask(stale, 'DBSIZE'), await ask(stale, 'GET k0')]).to.deep.equal([':1', '$3 new']);
  });

  it('are loaded although an application already writes at a machine without files', async () => {
    // The founding waits one failure timeout for the next slave, which must be enough for the holder's start.
    servers = piazzaServers(3, ['--failure-timeout', '20000', '--lease', '2500']);
    const [bare, holder, last] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    writeFileSync(dumpAt(holder), dumpOf(1, '5'));
    await bare.start();
    const replies: string[] = [];
    const counting = until('counted', async () => {
      replies.unshift(await ask(bare, 'INCR k0'));
      return replies[0].startsWith(':');
    });
    // From now on the application's commands wait at the gateway, and no longer at the port.
    await until('refused', () => replies.length > 0);
    const popped = ask(bare, 'BLPOP queue 0');
    const loaded = holder.start();
    await until('claimed', () => replies.some((reply) => /^(-LOADING|:)/.test(reply)));
    expect(await popped, 'a blocked client').to.match(/^-LOADING/);
    await Promise.all([loaded, last.start(), counting]);
    expect(replies[0]).to.equal(':6');
  });

  it('are loaded if all machines have the same', async () => {
    servers = piazzaServers(3);
    for (const server of servers) writeFileSync(dumpAt(server), dumpOf(1, 'same'));
    await Promise.all(servers.map((server) => server.start()));
    await until('loaded', async () => (await ask(servers[0], 'GET k0')) === '$4 same');
  });

  it('of a master and its replicas wait for each other, and the one that has come furthest is loaded', async () => {
    servers = piazzaServers(3);
    const [first, second, master] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const about = (offset: number, ctime: number) => ({
      ctime: `${ctime}`,
      'repl-id': 'a',
      'repl-offset': `${offset}`,
    });
    writeFileSync(dumpAt(first), dumpOf(1, 'old', about(5, 2_000)));
    writeFileSync(dumpAt(second), dumpOf(1, 'older', about(4, 2_000)));
    writeFileSync(dumpAt(master), dumpOf(2, 'new', about(9, 1_000)));
    const early = [first.start(), second.start()];
    await until('waiting', () => first.program.errors.join().includes('only 2 of 3 machines'));
    await Promise.all([...early, master.start()]);
    await until('loaded', async () => (await ask(first, 'GET k0')) === '$3 new');
  });
});
