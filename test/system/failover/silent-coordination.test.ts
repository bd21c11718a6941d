/** A slave whose coordination server is gone: it must find the next one before that takes the slave for dead. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { FakeCoordination } from '../../support/fakes/fake-coordination.ts';
import { Spawned } from '../../support/processes/spawned.ts';

/** It stops before it accepts anybody, and has room for two who wait. Whoever comes later hears nothing. */
const STOPPED = `
const server = require('node:net').createServer();
server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
  require('node:fs').writeSync(1, String(server.address().port));
  process.kill(process.pid, 'SIGSTOP');
});`;

/** More than wait for one dial of a server that is alone. */
const SOON_MS = 2_000;

describe('a slave whose coordination server is gone', () => {
  let folder: string;
  let first: FakeCoordination;
  let second: FakeCoordination;
  let slave: Spawned | undefined;
  let gone: ChildProcess | undefined;
  let waiting: readonly Socket[] = [];

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'piazza-silent-'));
    [first, second] = [await new FakeCoordination().open(), await new FakeCoordination().open()];
  });

  afterEach(async () => {
    slave?.kill('SIGKILL');
    await slave?.ended;
    gone?.kill('SIGKILL');
    for (const socket of waiting) socket.destroy();
    await Promise.all([first.close(), second.close()]);
    rmSync(folder, { recursive: true, force: true });
  });

  it('does not go back to one that is silent, though the other one still takes it for the leader', async () => {
    const [standby, leader] = [`127.0.0.1:${first.port}`, `127.0.0.1:${second.port}`];
    first.refusal = { kind: 'refused', why: 'it stands by', isFinal: false, leader };
    const servers = ['--coordination', standby, '--coordination', leader];
    slave = new Spawned('dist/slave/main.js', ['--id', 's1', ...servers, '--dir', join(folder, 's1')]);
    await slave.line('ready ');
    second.isSilent = true;
    await first.message('s1', 'register', 2);
    first.refusal = undefined;
    await first.message('s1', 'register', 3);
    expect(second.heard.filter(({ message }) => message.kind === 'register')).to.have.length(1);
  });

  it('does not wait long for the next one in the list, whose machine is gone, too', async () => {
    const stopped = spawn(process.execPath, ['-e', STOPPED], { stdio: ['ignore', 'pipe', 'inherit'] });
    gone = stopped;
    const [said] = (await once(stopped.stdout, 'data')) as [Buffer]; // It says nothing else.
    const port = Number(said.toString());
    waiting = [1, 2, 3].map(() => connect(port, '127.0.0.1').on('error', () => undefined));
    const servers = [first.port, port, second.port].flatMap((each) => [
      '--coordination',
      `127.0.0.1:${each}`,
    ]);
    slave = new Spawned('dist/slave/main.js', ['--id', 's1', ...servers, '--dir', join(folder, 's1')]);
    await slave.line('ready ');
    const since = performance.now();
    await first.close();
    await second.message('s1', 'register');
    expect(performance.now() - since).to.be.below(SOON_MS);
  });
});
