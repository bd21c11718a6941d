/** A cluster with several partitions and several gateways: a ring, or three machines in symmetric mode. */
import { invariant } from '../../../src/common/invariant.ts';
import type { Replication } from '../../../src/common/replication.ts';
import type { SlotRules } from '../../../src/common/slot-rules.ts';
import { partitionOf } from '../../../src/common/slot.ts';
import { isSymmetric } from '../../../src/common/view.ts';
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { committedLockOf } from '../../../src/slave/replication/locks.ts';
import { type Arrangement, Cluster } from '../cluster.ts';
import { slotOfName } from '../databases.ts';
import type { GatewayDispatcher } from '../gateway-dispatcher.ts';
import { MACHINES, slaveAt } from '../machines.ts';
import { USUAL_PACE } from '../plan.ts';
import type { SlaveProcess } from '../slave.ts';
import { World } from '../world.ts';

/** Whatever a trial waits for must happen within so many simulated milliseconds. */
const PATIENCE_MS = 60_000;
const LOOK_MS = 20;
const KEEP_ALIVE_MS = 2_000;

/** Clients wait for a request timeout after some faults, so a short one saves most of a seed's idle time. */
const REQUEST_TIMEOUTS_MS = [1_200, 1_200, 1_200, USUAL_PACE.requestTimeoutMs];

/** What is not left to the seed. */
interface Shape {
  readonly hasGatewaysInSlaves?: boolean;
  readonly requestTimeoutMs?: number;
  readonly partitions?: number;
  readonly together?: SlotRules;
  readonly configOf?: Arrangement['configOf'];
}

export class Ring {
  readonly world: World;
  readonly cluster: Cluster;
  /** An owner may refuse a write and take the next, because its memory or its disk is full, or it has a veto. */
  mayRefuse = false;

  constructor(seed: number, replication: Replication, shape: Shape = {}) {
    const world = (this.world = new World(seed));
    const { hasGatewaysInSlaves = world.chance(30), requestTimeoutMs = world.pick(REQUEST_TIMEOUTS_MS) } =
      shape;
    const replicas = hasGatewaysInSlaves || replication === 'raft' ? 3 : world.pick([2, 2, 3]);
    const settings = {
      ...USUAL_PACE,
      requestTimeoutMs,
      minCopies: 1,
      tokens: 8,
      partitions: shape.partitions ?? 4,
      replicas,
      ...(shape.together && { together: shape.together }),
      replication,
    };
    this.cluster = new Cluster(world, hasGatewaysInSlaves ? { ...settings, membersMin: 2 } : settings, {
      servers: hasGatewaysInSlaves ? MACHINES.length : 2,
      slaves: MACHINES.length,
      readFrom: 'owner',
      zones: 0,
      graces: QUIET_POLICY,
      hasGatewaysInSlaves,
      configOf: shape.configOf,
    });
    for (const place of MACHINES) this.cluster.addSlave(slaveAt(place), true);
    for (const { process } of this.cluster.servers) process.clock.synchronize();
    this.#keepAlive();
  }

  #keepAlive(): void {
    for (const gateway of this.gateways) gateway.breakSilentFeeds();
    this.world.in(KEEP_ALIVE_MS, () => this.#keepAlive());
  }

  get isSymmetric(): boolean {
    return isSymmetric(this.cluster.settings);
  }

  get slaves(): readonly SlaveProcess[] {
    return [...this.cluster.slaves.values()];
  }

  /** The gateways that clients use. */
  get gateways(): readonly GatewayDispatcher[] {
    return (this.isSymmetric ? this.slaves : this.cluster.servers).map(({ gateway }) => gateway);
  }

  /**
   * The holds, and the seals that any member has committed. A follower does not count if it has every entry, and lacks only
   * the commit position, which an idle owner does not repeat.
   */
  get locks(): readonly string[] {
    return this.cluster.coordination.state.view.configurations.flatMap(({ members }, partition) =>
      members.flatMap(({ slave }, place) => {
        const [replica, owner] = [slave, members[0].slave].map(
          (id) => this.cluster.slaves.get(id).state.replicas[partition],
        );
        const end = replica?.log.end.seq;
        if (place > 0 && end === owner?.committed && end > replica?.committed) return [];
        const locks = { seal: replica && committedLockOf(replica), hold: replica?.prepared.hold };
        return Object.entries(locks).flatMap(([kind, lock]) =>
          lock === undefined ? [] : `${kind} of partition ${partition} at ${slave}`,
        );
      }),
    );
  }

  /** The owner of partition 0, as the last leader knows it. */
  get conductor(): SlaveProcess | undefined {
    const { coordination, slaves } = this.cluster;
    return slaves.get(coordination.state.view.configurations[0].members[0]?.slave);
  }

  partitionOf(key: string): number {
    return partitionOf(slotOfName(key), this.cluster.settings.partitions);
  }

  /** The members of the key's partition as the last leader knows them, the owner first. */
  membersOf(key: string): readonly SlaveProcess[] {
    const { coordination, slaves } = this.cluster;
    const { members } = coordination.state.view.configurations[this.partitionOf(key)];
    return members.map(({ slave }) => slaves.get(slave));
  }

  pass(ms: number): void {
    this.world.runUntil(this.world.now + ms);
  }

  /** Runs until `obstacles` names none. */
  passUntil(what: string, obstacles: () => readonly string[]): void {
    const end = this.world.now + PATIENCE_MS;
    while (obstacles().length > 0) {
      invariant(this.world.now < end, () => `it never happens that ${what}:\n${obstacles().join('\n')}`);
      this.pass(LOOK_MS);
    }
  }

  /** Runs until the cluster is founded, and the gateways have their links. */
  open(): void {
    this.heal();
    this.pass(500);
  }

  heal(): void {
    this.passUntil('the cluster heals', () => [this.cluster.health].filter((health) => health !== 'healthy'));
  }
}
