/** A slave, with the coordination server beside it if there is one. */
import type { Cluster } from '../cluster.ts';
import type { CoordinationProcess } from '../coordination.ts';
import { hasMachines } from '../machines.ts';
import type { Process } from '../process.ts';
import type { SlaveProcess } from '../slave.ts';
import type { Place } from '../weather.ts';
import type { Sickness } from './kinds.ts';

export class Machine {
  readonly slave: SlaveProcess;
  readonly server: CoordinationProcess | undefined;
  readonly #cluster: Cluster;

  constructor(cluster: Cluster, slave: SlaveProcess, server: CoordinationProcess | undefined) {
    this.#cluster = cluster;
    this.slave = slave;
    this.server = server;
  }

  get places(): readonly Place[] {
    return this.server === undefined ? [this.slave.id] : [this.slave.id, this.server.name];
  }

  get processes(): readonly Process[] {
    return this.server === undefined ? [this.slave.process] : [this.slave.process, this.server.process];
  }

  is(role: Sickness['role']): boolean {
    const { coordination } = this.#cluster;
    if (role === 'leader') return this.server === coordination;
    if (role === 'follower') return !this.is('owner') && !this.is('leader');
    return coordination.state.view.configurations[0]?.members[0]?.slave === this.slave.id;
  }

  crash(): void {
    if (this.server !== undefined) this.#cluster.crashServer(this.server);
    this.#cluster.crashSlave(this.slave);
  }

  losePower(): void {
    this.crash();
    this.slave.isSameKernelBoot = false;
  }

  start(): void {
    if (this.server !== undefined) this.#cluster.startServer(this.server);
    this.#cluster.startSlave(this.slave);
  }
}

export const machinesOf = (cluster: Cluster): readonly Machine[] =>
  [...cluster.slaves.values()].map(
    (slave, place) =>
      new Machine(cluster, slave, hasMachines(cluster.arrangement) ? cluster.servers[place] : undefined),
  );
