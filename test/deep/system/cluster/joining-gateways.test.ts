/** Servers that join a cluster: the machines of a ring share their clients, and none opens a way around a password. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { askOnce } from '../../../support/clients/asking.ts';
import { actAsOneServer } from '../../../support/clients/one-server.ts';
import { HOST } from '../../../support/processes/cluster-processes.ts';
import {
  type PiazzaServer,
  removeAll,
  startPiazzaServers,
} from '../../../support/processes/piazza-servers.ts';
import { Program, until } from '../../../support/processes/program.ts';

const ANY_PORTS = ['--port', '0', '--peer-port', '0', '--http-port', '0'];

describe('the gateways of a ring of machines', () => {
  let servers: readonly PiazzaServer[] = [];

  before(async () => {
    servers = await startPiazzaServers(3, ['--partitions', '4']);
  });

  after(() => removeAll(servers));

  actAsOneServer(() => servers.map(({ host, port }) => ({ host, port })));
});

describe('a cluster that has stored a password, and runs on loopback without a secret', () => {
  let dir = '';
  const programs: Program[] = [];

  function run(name: 'coordination-server' | 'slave-server', folder: string, ...args: string[]): Program {
    programs.push(new Program(name, ['--dir', join(dir, folder), ...args]));
    return programs.at(-1);
  }

  before(() => void (dir = mkdtempSync(join(tmpdir(), 'piazza-joining-'))));

  after(async () => {
    await Promise.all(programs.map((program) => program.kill()));
    rmSync(dir, { recursive: true });
  });

  it('is not joined by a server that listens to other machines', async () => {
    writeFileSync(join(dir, 'secret'), 'a secret of more than 32 characters', { mode: 0o600 });
    const guarded = run('coordination-server', 'leader', ...ANY_PORTS, '--secret-file', join(dir, 'secret'));
    const port = Number(/ port=(\d+)/.exec(await guarded.line('ready '))[1]);
    await until('set', async () => (await askOnce({ port }, 'CONFIG SET requirepass sesame')) === '+OK');
    await guarded.kill();
    const ready = await run('coordination-server', 'leader', ...ANY_PORTS).line('ready ');
    const leader = `${HOST}:${/peer-port=(\d+)/.exec(ready)[1]}`;
    const exposed = ['--coordination', leader, '--host', '0.0.0.0', '--protected-mode', 'no'];
    for (const joining of [
      run('coordination-server', 'gateway', ...exposed, ...ANY_PORTS, '--gateway-only', 'yes'),
      run('slave-server', 's1', ...exposed, '--id', 's1', '--port', '0', '--advertise', HOST),
    ]) {
      expect((await joining.ended).status, joining.tail).to.equal(1);
      expect(joining.tail).to.include('give all servers the same --secret-file');
    }
  });
});
