/** Slave processes and a fake coordination server, for each test of the `describe` that calls this. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeCoordination } from '../../support/fakes/fake-coordination.ts';
import { ReplyWire } from '../../support/clients/reply-wire.ts';
import { Spawned } from '../../support/processes/spawned.ts';

const host = '127.0.0.1';

export interface Ports {
  readonly port: number;
  readonly peerPort: number;
}

export function slaveScene() {
  let folder = '';
  let coordination: FakeCoordination;
  const spawned: Spawned[] = [];
  const wires: ReplyWire[] = [];

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'piazza-slave-'));
    coordination = await new FakeCoordination().open();
  });

  afterEach(async () => {
    for (const wire of wires.splice(0)) wire.close();
    for (const one of spawned.splice(0)) {
      one.kill('SIGKILL');
      await one.ended;
    }
    await coordination.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const start = (id: string, ...options: readonly string[]): Spawned => {
    const dir = options.includes('--dir') ? [] : ['--dir', join(folder, id)];
    const durability = options.includes('--durability') ? [] : ['--durability', 'os'];
    const common = ['--id', id, '--coordination', `${host}:${coordination.port}`, ...dir, ...durability];
    const slave = new Spawned('dist/slave/main.js', [...common, ...options]);
    spawned.push(slave);
    return slave;
  };

  const ready = async (slave: Spawned): Promise<Ports> => {
    const [, port, peerPort] =
      /^ready id=\S+ port=(\d+) peer-port=(\d+)$/.exec(await slave.line('ready ')) ?? [];
    return { port: Number(port), peerPort: Number(peerPort) };
  };

  const wire = (port: number): ReplyWire => {
    const opened = new ReplyWire(port);
    wires.push(opened);
    return opened;
  };

  const lonely = async (
    ...options: readonly string[]
  ): Promise<{ slave: Spawned; port: number; peerPort: number }> => {
    const slave = start('s1', ...options);
    const ports = await ready(slave);
    await coordination.configure('s1');
    return { slave, ...ports };
  };

  return {
    start,
    ready,
    wire,
    lonely,
    get folder() {
      return folder;
    },
    get coordination() {
      return coordination;
    },
  };
}
