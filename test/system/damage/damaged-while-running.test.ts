/** A bit flips in the tables of a running `piazza-server` (K1 to K6). */
import { closeSync, existsSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { programFile, until } from '../../support/processes/program.ts';
import { runTool, type ToolEnd } from '../../support/processes/tools.ts';

const KEY = 'balance-of-alice';

const tablesOf = ({ dir }: PiazzaServer): string => join(dir, 'piazza-server', 'slave', 'data.mdb');

async function ask({ host, port }: PiazzaServer, name: string, ...args: readonly string[]): Promise<unknown> {
  const redis = new Redis({ host, port, retryStrategy: () => undefined });
  return redis
    .call(name, ...args)
    .catch(String)
    .finally(() => redis.disconnect());
}

const client = ({ host, port }: PiazzaServer, ...args: readonly string[]): Promise<ToolEnd> =>
  runTool(process.execPath, [programFile('piazza-client'), '--connect', `${host}:${port}`, ...args]);

/** In the last letter of the key's name, also in old versions of its page. */
function flipKey(server: PiazzaServer): void {
  const bytes = readFileSync(tablesOf(server));
  const file = openSync(tablesOf(server), 'r+');
  for (let at = bytes.indexOf(KEY); at >= 0; at = bytes.indexOf(KEY, at + 1))
    writeSync(file, 'd', at + KEY.length - 1);
  closeSync(file);
}

describe('a piazza-server whose tables are damaged while it runs', () => {
  let servers: readonly PiazzaServer[] = [];

  afterEach(() => removeAll(servers));

  /** Returns the master. A write in each scrub interval makes all of them store a checkpoint. */
  async function started(count: number): Promise<PiazzaServer> {
    servers = await startPiazzaServers(count, ['--scrub-interval', '200']);
    const [first] = servers as [PiazzaServer];
    await until('a write', async () => (await ask(first, 'MSET', KEY, '1000', 'other', 'intact')) === 'OK');
    for (const text of [KEY, 'a-later-checkpoint'])
      await until('a checkpoint', async () => {
        await ask(first, 'SET', 'filler', text === KEY ? 'first' : text);
        return servers.every((server) => readFileSync(tablesOf(server)).includes(text));
      });
    const master = count === 1 ? first.host : (await first.namedMaster()).split(':')[0];
    return servers.find(({ host }) => host === master) ?? first;
  }

  it('lets another machine answer, and is rebuilt in the same process', async () => {
    const master = await started(3);
    const other = servers.find((server) => server !== master) ?? master;
    flipKey(master);
    expect(await ask(other, 'INCRBY', KEY, '5')).to.equal(1_005);
    await master.program.line('ready ', 1);
    await until('safe', async () => (await master.get('/safez')).status === 200, {
      now: () => master.program.tail,
    });
    expect(await ask(master, 'GET', KEY)).to.equal('1005');
    expect(String(await ask(other, 'PIAZZA', 'EVENTS', '0'))).to.match(/has damaged data.*is rebuilt/);
  });

  it('finds it unasked if it is the only machine, and lets the rest be salvaged', async () => {
    const server = await started(1);
    const file = join(server.dir, 'saved.rdb');
    flipKey(server);
    await until('the scrub', async () => (await server.get('/safez')).text.includes('damaged data'));
    expect(await ask(server, 'GET', KEY)).to.match(/DAMAGED/);
    const [doctor, whole] = await Promise.all([client(server, 'doctor'), client(server, 'backup', file)]);
    expect([doctor.out, whole.err].map((text) => text.includes('backup --salvage'))).to.deep.equal([
      true,
      true,
    ]);
    expect(existsSync(file)).to.equal(false);
    const { status, err } = await client(server, 'backup', '--salvage', file);
    expect([status, readFileSync(file).includes('intact')], err).to.deep.equal([1, true]);
  });
});
