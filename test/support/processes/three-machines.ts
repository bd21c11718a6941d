/** Three machines with a coordination server and a slave each, as the manual has them, and a fourth one with clients. */
import { resolve } from 'node:path';

import { decodeStatus, type Status } from '../../../src/common/message/admin.ts';
import { Machines, type Typed } from './machines.ts';
import { STATUS_POLL_MS, until } from './program.ts';

const ADDRESSES = { one: '10.0.0.1', two: '10.0.0.2', three: '10.0.0.3' };
export type MachineName = keyof typeof ADDRESSES;
export const MACHINES: readonly MachineName[] = ['one', 'two', 'three'];

const PASSWORD = '/var/lib/piazza/password';
const CLIENT = resolve(import.meta.dirname, '../clients/steady-counters.ts');
/** Where the machines are, packages are not found by their names. */
const TSX = 'node_modules/tsx/dist/loader.mjs';

export interface Lines {
  /** Makes the secret and the password. */
  readonly secret: string;
  /** Tells programs where the coordination servers are. */
  readonly servers: string;
  /** Of the first machine; the others differ in the address and the slave's id. */
  readonly coordination: string;
  readonly slave: string;
}

export class ThreeMachines {
  readonly machines: Machines;
  readonly #lines: Lines;
  readonly #started: Typed[] = [];

  private constructor(machines: Machines, lines: Lines) {
    this.machines = machines;
    this.#lines = lines;
  }

  static async open(lines: Lines): Promise<ThreeMachines> {
    const machines = await Machines.open({ ...ADDRESSES, clients: '10.0.0.9' });
    await machines.run('one', `sh -c '${lines.secret}'`);
    return new ThreeMachines(machines, lines);
  }

  /** Both lines, as they are typed on this machine. */
  start(machine: MachineName, more = ''): void {
    const { coordination, slave } = this.#lines;
    const id = String.fromCharCode('a'.charCodeAt(0) + MACHINES.indexOf(machine));
    for (const line of [`${coordination} ${more}`, slave.replace('--id a', `--id ${id}`)])
      this.#type(machine, line);
  }

  /** A further slave on this machine, named after it. */
  startSecondSlave(machine: MachineName): void {
    const line = this.#lines.slave.replace('--id a', `--id ${machine}`).replace('--port 7001', '--port 7002');
    this.#type(machine, line.replace('piazza/a', 'piazza/second'));
  }

  #type(machine: MachineName, line: string): void {
    // All machines of a room have the same disk.
    const here = line
      .replaceAll(ADDRESSES.one, ADDRESSES[machine])
      .replace(/--dir \/var\/lib\/piazza\/\w+/, (dir) => `${dir}-${machine}`);
    this.#started.push(
      this.machines.type(machine, `env ${this.#lines.servers.replace('export ', '')} ${here}`),
    );
  }

  /** Raises counters through the gateways of these machines, preferring the first. */
  count(counters: number, gateways: readonly MachineName[]): Typed {
    const addresses = gateways.map((machine) => `${ADDRESSES[machine]}:7000`).join(',');
    const args = [process.execPath, '--import', resolve(TSX), CLIENT, PASSWORD, `${counters}`, addresses];
    return this.machines.type('clients', args.join(' '));
  }

  /** Ends the counters of all clients, which say then whether they were exact. */
  async stopCounting(): Promise<void> {
    await this.machines.run('clients', 'pkill -TERM -f steady-counters');
  }

  /** Through the gateway of this machine. */
  async status(machine: MachineName): Promise<Status | undefined> {
    return decodeStatus(await this.ask(machine, 'PIAZZA STATUS'));
  }

  async ask(machine: MachineName, command: string): Promise<string> {
    const client = `redis-cli --no-auth-warning -a $(cat ${PASSWORD}) -h ${ADDRESSES[machine]} -p 7000`;
    const { out } = await this.machines.run('clients', `sh -c '${client} ${command}'`);
    return out;
  }

  async reach(what: string, machine: MachineName, holds: (status: Status) => boolean): Promise<void> {
    const isThere = async (): Promise<boolean> => {
      const status = await this.status(machine);
      return status !== undefined && holds(status);
    };
    await until(what, isThere, { now: () => this.story, pollMs: STATUS_POLL_MS });
  }

  get story(): string {
    return this.#started.map(({ said }) => said).join('\n----\n');
  }

  close(): Promise<void> {
    return this.machines.close();
  }
}
