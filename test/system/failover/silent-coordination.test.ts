/** A slave whose coordination server is gone: it must find the next one before that takes the slave for dead. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { mock } from 'node:test';

import { createLog } from '../../../src/common/io/log.ts';
import { ControlLink } from '../../../src/slave/io/control-link.ts';
import { FakeCoordination } from '../../support/fakes/fake-coordination.ts';
import { Spawned } from '../../support/processes/spawned.ts';

/** It stops before it accepts anybody, and has room for two who wait. Whoever comes later hears nothing. */
const STOPPED = `
const server = require('node:net').createServer();
server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
  require('node:fs').writeSync(1, String(server.address().port));
  process.kill(process.pid, 'SIGSTOP');
});`;

/** A slave that knows only one server waits so long for a dial. */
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

  /** Returns a port at which no dial is answered. */
  async function silentPort(): Promise<number> {
    const stopped = spawn(process.execPath, ['-e', STOPPED], { stdio: ['ignore', 'pipe', 'inherit'] });
    gone = stopped;
    const [said] = (await once(stopped.stdout, 'data')) as [Buffer]; // It says nothing else.
    const port = Number(said.toString());
    waiting = [1, 2, 3].map(() => connect(port, '127.0.0.1').on('error', () => undefined));
    return port;
  }

  it('passes the next one in the list, whose machine is gone, too', async () => {
    const servers = [first.port, await silentPort(), second.port].flatMap((each) => [
      '--coordination',
      `127.0.0.1:${each}`,
    ]);
    slave = new Spawned('dist/slave/main.js', ['--id', 's1', ...servers, '--dir', join(folder, 's1')]);
    await slave.line('ready ');

    await first.close();
    await second.message('s1', 'register');
  });

  it('does not wait long for such a one, by a simulated clock', async () => {
    const servers = [await silentPort(), second.port].map((port) => ({ host: '127.0.0.1', port }));
    await once(waiting[1], 'connect');
    let dialled = false;
    const nothing = (): undefined => undefined;
    const registration = () => ((dialled = true), { kind: 'other-history' });
    const events = { registration, message: nothing, closed: nothing, unreachable: nothing };
    const control = new ControlLink({ servers, log: createLog({ format: 'text', level: 'error' }), events });
    mock.timers.enable({ apis: ['setTimeout'] });
    try {
      control.start();
      for (let ms = 1; ms < SOON_MS && !dialled; ms += 1) {
        await new Promise(setImmediate);
        mock.timers.tick(1);
      }
    } finally {
      control.close();
      mock.timers.reset();
    }
    expect(dialled).to.equal(true);
  });
});
