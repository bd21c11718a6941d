/**
 * Several machines in one: a network namespace for each, on one wire, with addresses and an /etc/hosts of their own.
 *
 *     room (mounts, network, processes) ══ bridge ╦══ a 10.0.0.1
 *                                                 ╠══ b 10.0.0.2
 *                                                 ╚══ …
 *
 * /var/lib is empty in there. Whatever runs, is mounted or is plugged in ends with the room.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import packageJson from '../../../package.json' with { type: 'json' };
import { inRoom, noRoomReason } from '../../nemesis/room.ts';
import { withoutCertificates } from './environment.ts';
import { type ProgramName, programFile, until } from './program.ts';
import { hasTool, runTool, type ToolEnd } from './tools.ts';

/** Why there can be no such machines here; undefined: there can. */
export const noMachinesReason = (): string | undefined =>
  noRoomReason() ?? (hasTool('nsenter') ? undefined : 'nsenter not installed');

/** A machine that nobody has: what is sent there vanishes. */
const NOBODY = '02:00:00:00:00:01';

/** All packets of all kinds, on every interface. */
const OVERHEAR = `
import socket, sys
packets = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
packets.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 26)
print('listening')
with open(sys.argv[1], 'wb', buffering=0) as file:
    while True: file.write(packets.recv(1 << 16))`;

/** A program that was started on a machine as somebody would type it. */
export class Typed {
  readonly ended: Promise<number | undefined>;
  #said = '';
  #isOver = false;

  constructor(child: ChildProcess) {
    child.stdout?.on('data', (chunk: Buffer) => (this.#said += chunk.toString()));
    child.stderr?.on('data', (chunk: Buffer) => (this.#said += chunk.toString()));
    this.ended = new Promise((done) => {
      child.once('close', (status) => {
        this.#isOver = true;
        done(status ?? undefined);
      });
    });
  }

  /** All that it has printed. */
  get said(): string {
    return this.#said;
  }

  async says(args: string | RegExp): Promise<void> {
    const holds = (): boolean => this.#isOver || this.#said.search(args) >= 0;
    await until(`"${String(args)}" said`, holds, { now: () => this.#said });
    if (this.#said.search(args) < 0) throw new Error(`it ended without "${String(args)}": ${this.#said}`);
  }
}

export class Machines {
  readonly #dir: string;
  readonly #room: ChildProcess;
  readonly #pid: string;

  private constructor(dir: string, room: ChildProcess, pid: string) {
    this.#dir = dir;
    this.#room = room;
    this.#pid = pid;
  }

  /** `addresses`: by name. `hosts`: what /etc/hosts says on all of them. */
  static async open(addresses: Readonly<Record<string, string>>, hosts?: string): Promise<Machines> {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-machines-'));
    // The commands of the README, as an installed package has them.
    mkdirSync(join(dir, 'bin'));
    for (const name of Object.keys(packageJson.bin))
      symlinkSync(resolve(programFile(name as ProgramName)), join(dir, 'bin', name)); // The keys are its names.
    writeFileSync(join(dir, 'hosts'), hosts ?? readFileSync('/etc/hosts'));
    const [command = '', ...args] = inRoom(['sleep', 'infinity']);
    const room = spawn(command, args, { stdio: 'ignore' });
    const { pid = 0 } = room;
    let inside = '';
    await until('a room', () => {
      inside = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
      return inside !== '' && readFileSync(`/proc/${inside}/comm`, 'utf8') === 'sleep\n';
    });
    const machines = new Machines(dir, room, inside);
    await machines.#sh(
      'mount -t tmpfs tmpfs /var/lib && mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns',
      `mount --bind ${join(dir, 'hosts')} /etc/hosts`,
      'ip link add wire type bridge && ip link set wire up',
    );
    for (const [name, address] of Object.entries(addresses))
      await machines.#sh(
        `ip netns add ${name} && ip link add to-${name} type veth peer name eth0 netns ${name}`,
        `ip link set to-${name} master wire up`,
        `ip -n ${name} addr add ${address}/24 dev eth0 && ip -n ${name} link set eth0 up && ip -n ${name} link set lo up`,
      );
    return machines;
  }

  /** From now on, all machines ask this address for names that /etc/hosts lacks. */
  async useNameServer(address: string): Promise<void> {
    writeFileSync(join(this.#dir, 'resolv.conf'), `nameserver ${address}\n`);
    await this.#sh(`mount --bind ${join(this.#dir, 'resolv.conf')} /etc/resolv.conf`);
  }

  /** Starts it as somebody at that machine would. */
  type(machine: string, line: string): Typed {
    const [command = '', ...args] = this.#args(machine, line);
    return new Typed(spawn(command, args, { env: withoutCertificates(), stdio: ['ignore', 'pipe', 'pipe'] }));
  }

  /** The same for a program of Node that exchanges messages with this one. */
  fork(machine: string, line: string): ChildProcess {
    const [command = '', ...args] = this.#args(machine, line);
    return spawn(command, args, {
      env: withoutCertificates(),
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    });
  }

  run(machine: string, line: string): Promise<ToolEnd> {
    const [command = '', ...args] = this.#args(machine, line);
    return runTool(command, args);
  }

  /** Writes all packets between the machines to this file, until the room is closed. */
  async overhear(file: string): Promise<void> {
    const [command, ...args] = [...this.#inside, '/usr/bin/python3', '-uc', OVERHEAR, file];
    const listener = new Typed(spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] }));
    await listener.says('listening');
  }

  /** From now on packets between these addresses' machines vanish in both directions; no connection is told. */
  async cut(machine: string, address: string, others: Readonly<Record<string, string>>): Promise<void> {
    const lose = (at: string, to: string): string =>
      `ip -n ${at} neigh replace ${to} lladdr ${NOBODY} dev eth0 nud permanent`;
    await this.#sh(
      ...Object.entries(others).flatMap(([name, other]) => [lose(machine, other), lose(name, address)]),
    );
  }

  /** All of its processes die at once. `silently`: its wire is cut first, so that nobody hears of it until `plugIn`. */
  async kill(machine: string, silently = false): Promise<void> {
    const unplug = silently ? [`ip link set to-${machine} down`] : [];
    await this.#sh(...unplug, `ip netns pids ${machine} | xargs -r kill -9`);
  }

  async plugIn(machine: string): Promise<void> {
    await this.#sh(`ip link set to-${machine} up`);
  }

  async close(): Promise<void> {
    const ended = new Promise((done) => this.#room.once('close', done));
    this.#room.kill('SIGKILL');
    await ended;
    rmSync(this.#dir, { recursive: true, force: true });
  }

  #args(machine: string, line: string): readonly string[] {
    const path = `PATH=${join(this.#dir, 'bin')}:${process.env['PATH'] ?? ''}`;
    return [...this.#inside, 'ip', 'netns', 'exec', machine, 'env', path, 'sh', '-c', `exec ${line}`];
  }

  get #inside(): readonly [string, ...string[]] {
    return ['nsenter', '--target', this.#pid, '--mount', '--net', '--pid', '--'];
  }

  async #sh(...lines: readonly string[]): Promise<void> {
    const [command, ...args] = [...this.#inside, 'sh', '-c', lines.join(' && ')];
    const { status, err } = await runTool(command, args);
    if (status !== 0) throw new Error(`no machines of our own: ${err}`);
  }
}
