/** A dump that an operator puts into the directory of a `piazza-server` that has been started before. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { dumpOf } from '../../../redis/rdb/dump-bytes.ts';
import { askOnce } from '../../../support/clients/asking.ts';
import { type PiazzaServer, piazzaServers, removeAll } from '../../../support/processes/piazza-servers.ts';

const ask = ({ host, port }: PiazzaServer, ...commands: readonly string[]): Promise<string> =>
  askOnce({ host, port }, ...commands);

describe('a dump that is put back', () => {
  let servers: readonly PiazzaServer[] = [];
  afterEach(() => removeAll(servers));

  it('is loaded once by a server that was never written to, and no empty dump replaces it', async () => {
    servers = piazzaServers(1, ['--save', '3600 1', '--appendonly', 'yes', '--shutdown-on-sigterm', 'save']);
    const [server] = servers as [PiazzaServer];
    await server.start();
    expect(await ask(server, 'SAVE')).to.equal('+OK');
    writeFileSync(join(server.dir, 'dump.rdb'), dumpOf(0, 'a', '1'));
    expect(await ask(server, 'SAVE')).to.match(/^-ERR no dump: .* is loaded at the next start/);
    expect(await server.stop()).to.equal(0);
    await server.start();
    expect([await ask(server, 'GET a'), await ask(server, 'DEL a')]).to.deep.equal(['$1 1', ':1']);
    await server.kill();
    await server.start();
    expect(await ask(server, 'DBSIZE')).to.equal(':0');
  });

  it('is kept after SHUTDOWN NOSAVE, with the command that restores it', async () => {
    servers = piazzaServers(1, ['--save', '3600 1']);
    const [server] = servers as [PiazzaServer];
    const kept = join(server.dir, 'dump.rdb.before-piazza');
    await server.start();
    expect(await ask(server, 'MSET a 1 b 2', 'SAVE')).to.equal('+OK');
    const dump = readFileSync(join(server.dir, 'dump.rdb'));
    await ask(server, 'DEL a b');
    await Promise.allSettled([ask(server, 'SHUTDOWN NOSAVE'), server.program.ended]);
    await server.start();
    expect([await ask(server, 'DBSIZE'), await server.stop()]).to.deep.equal([':0', 0]);
    expect(server.program.errors.join()).to.include(`piazza-client restore --merge replace ${kept}`);
    expect([readFileSync(kept), existsSync(`${kept}.2`)]).to.deep.equal([dump, false]);
  });
});
