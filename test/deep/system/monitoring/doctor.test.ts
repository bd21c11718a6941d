/** `piazza-client doctor` at three real machines, in a network of their own. The cases build on each other. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { Finding } from '../../../../src/status/diagnosis/finding.ts';
import { decodeStatus } from '../../../../src/common/message/admin.ts';
import { jumpingClock, needs, says } from '../../../nemesis/faults/clock.ts';
import { noRoomReason } from '../../../nemesis/room.ts';
import { laterRelease } from '../../../support/processes/other-releases.ts';
import { PiazzaServer, removeAll } from '../../../support/processes/piazza-servers.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import { SmallDisk } from '../../../support/processes/small-disk.ts';
import { changingFlushes, canTrace, hasTool, runTool, toolOutput } from '../../../support/processes/tools.ts';

const HOSTS = ['127.0.0.2', '127.0.0.3', '127.0.0.4'];

const hasMeans = (): boolean =>
  noRoomReason() === undefined &&
  needs({ hasFile: existsSync }) === undefined &&
  ['iptables', 'redis-cli'].every(hasTool) &&
  canTrace();

describe('the doctor', function () {
  let dir: string;
  let network: ChildProcess;
  let disks: readonly SmallDisk[] = [];
  let tracer: ChildProcess | undefined;
  let servers: readonly PiazzaServer[] = [];

  const inside = (...args: readonly string[]): string[] => [`--net=/proc/${network.pid}/ns/net`, ...args];
  const run = (...args: readonly string[]): Promise<string> => toolOutput('nsenter', inside(...args));
  const first = (): string[] => ['-h', servers[0].host, '-p', `${servers[0].port}`];
  const client = (): string[] => [process.execPath, programFile('piazza-client'), ...first()];
  const drop = (rule: string): Promise<string> => run(...`iptables -A INPUT ${rule} -j DROP`.split(' '));

  /** A command for `env` that runs with the clock of this file. */
  function withClock(name: string, seconds: number): string[] {
    writeFileSync(join(dir, name), says(seconds));
    return ['env', ...Object.entries(jumpingClock(join(dir, name))).map((pair) => pair.join('='))];
  }

  /** Its findings but for the notes, as lines. */
  async function doctor(prefix: readonly string[] = []): Promise<readonly string[]> {
    const { status, out, err } = await runTool('nsenter', inside(...prefix, ...client(), 'doctor', '--json'));
    expect(err).to.equal('');
    const found = (JSON.parse(out).findings as Finding[]).filter(({ level }) => level !== 'note');
    expect(status).to.equal(found.length === 0 ? 0 : 1);
    return found.map(({ level, check, text, advice }) => `${level} ${check}: ${text} → ${advice}`);
  }

  /** Machines report every two seconds. */
  async function untilFound(...patterns: readonly RegExp[]): Promise<void> {
    let lines: readonly string[] = [];
    const lacking = (): readonly RegExp[] => patterns.filter((one) => !lines.some((line) => one.test(line)));
    const isFound = async (): Promise<boolean> => {
      lines = await doctor();
      return lacking().length === 0;
    };
    await until('found', isFound, { now: () => [...lacking(), ...lines].join('\n') });
  }

  before(async function () {
    if (!hasMeans()) this.skip();
    dir = mkdtempSync(join(tmpdir(), 'piazza-doctor-'));
    // It ends with this process.
    network = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up; echo; read -r _']);
    await once(network.stdout, 'data');
    const prefix = ['nsenter', ...inside()];
    servers = HOSTS.map(
      (host, at) => new PiazzaServer(host, at === 1 ? [...prefix, ...withClock('b', 0)] : prefix),
    );
    // In memory, since the real disk may truly be slow or full.
    disks = servers.flatMap((server) => SmallDisk.mount(join(server.dir, 'piazza-server'), 320) ?? []);
    for (const server of servers) server.args = ['--servers', HOSTS.join(','), '--partitions', '2'];
    await Promise.all(servers.map((server) => server.start()));
    await until('serving', async () => (await run('redis-cli', ...first(), 'set', 'a', '1')) === 'OK\n');
  });

  afterEach(async () => {
    tracer?.kill();
    await run('iptables', '-F');
  });

  after(async () => {
    for (const disk of disks) disk.unmount();
    await removeAll(servers);
    network?.kill();
    if (dir !== undefined) rmSync(dir, { recursive: true, force: true });
  });

  it('finds nothing in a fresh cluster', async () => {
    expect(await doctor()).to.deep.equal([]);
  });

  it('misses a backup two days later, also after one was made', async () => {
    // A cluster without keys needs no backup, and the doctor goes by the slaves' last reports.
    await until(
      'the key is reported',
      async () => decodeStatus(await run('redis-cli', ...first(), 'piazza', 'status'))?.keys === 1,
    );
    const later = withClock('later', 48 * 3_600);
    expect((await doctor(later)).join()).to.match(/^warning backups: no backup has been made/);
    await run(...client(), 'backup', join(dir, 'backup.rdb'));
    expect((await doctor(later)).join()).to.match(/^warning backups: the last backup was made 4[78] h/);
  });

  it('finds firewalls, a wrong clock, a disk that fills, a slow one, and the errors of clients', async () => {
    const [, b, c] = servers;
    await drop(`-p udp -d ${b.host} --dport ${b.port + 10_000}`);
    for (const distance of [0, 10_000, 10_001])
      await drop(`-p tcp --syn -d ${c.host} --dport ${c.port + distance}`);
    withClock('b', 60);
    disks[2].fill(250);
    await run('redis-cli', ...first(), 'cf.count', 'filter', 'item');
    await run('redis-cli', ...first(), '-r', '100', 'lpush', 'a', '1');
    const slowly = changingFlushes([join(b.dir, 'piazza-server/slave')], 'delay_enter=250000');
    tracer = spawn('strace', [...slowly, '-p', `${b.program.pid}`]);
    await run('redis-cli', ...first(), '-r', '10', '-i', '0.1', 'incr', 'a');
    await untilFound(
      /^warning udp: machine 127.0.0.3:1379 answers .* not by UDP/,
      ...['clients', 'other servers', 'other slaves'].map(
        (whom) => new RegExp(`^warning ports: machine 127.0.0.4:1379 is alive, but its port for ${whom}`),
      ),
      /^warning clocks: the clock of machine 127.0.0.3:1379 is 1 min 0 s ahead/,
      /^warning disk: the disk of machine 127.0.0.4:1379 has only/,
      /^warning fsync: .* at machine 127.0.0.3:1379/,
      /^warning unknown-commands: .*cf.count \(1\)/,
      /^warning errors: clients got WRONGTYPE 100 times/,
    );
  });

  it('finds a machine that is down, and the copies that are missing', async () => {
    await servers[2].kill();
    await untilFound(
      /^error machines: machine 127.0.0.4:1379 (died|was declared dead) at .* → start/,
      /^warning replicas: some keys have fewer replicas/,
    );
  });

  it('finds another version', async () => {
    process.env['TEST_DIST'] = await laterRelease(dir, 0);
    const started = servers[2].start();
    delete process.env['TEST_DIST'];
    await started;
    await untilFound(/^warning versions: .*later-0 at machine 127.0.0.4:1379/);
  });

  it('finds a machine whose heartbeats do not arrive', async () => {
    await servers[2].kill();
    await drop('-p udp -m string --algo bm --string 127.0.0.4-1379');
    await servers[2].start();
    await untilFound(/^error udp: machine 127.0.0.4:1379 runs, but is not part of the cluster/);
  });

  it('finds that the quorum is lost', async () => {
    await Promise.all(servers.slice(1).map((server) => server.kill()));
    await untilFound(/^error quorum: .*no answer from .*127.0.0.3/);
  });
});
