/**
 * Coordination servers without slaves and clients, so that a seed has many elections in little time. Faults mostly
 * strike the leader, while every server that takes itself for the leader writes to the metadata log.
 *
 * Invariants
 *   1. Those of `metadata-log-invariants.ts` and `leader-invariants.ts`, at every event.
 *   2. After the faults one server leads, commits, and stays the leader. All others follow it.
 */
import { invariant } from '../../src/common/invariant.ts';
import { QUIET_POLICY } from '../../src/coordination/membership/grace.ts';
import { Cluster } from './cluster.ts';
import { delaysOf } from './delays.ts';
import { makePeace } from './faults.ts';
import { SERVER_FAULTS, strikeServers } from './server-faults.ts';
import { SETTINGS } from './three-machines.ts';
import { World } from './world.ts';

const FAULTS_PER_RUN = 30;
const FAULT_MS_MAX = 4_000;
const AT_LEADER_PERCENT = 70;
const WRITE_EVERY_MS_MAX = 600;
const HEALING_MS = 25_000;
const STABLE_MS = 5_000;

export class ElectionTrial {
  readonly cluster: Cluster;
  readonly counts = { leaders: 0, commits: 0, confirmations: 0, writesBesideARival: 0, lostDirectories: 0 };
  readonly #world: World;

  constructor(seed: number) {
    this.#world = new World(seed);
    const shape = { servers: this.#world.pick([3, 3, 4, 5]), slaves: 0, zones: 0 };
    this.cluster = new Cluster(
      this.#world,
      { ...SETTINGS, replication: 'successor' },
      { ...shape, readFrom: 'owner', graces: QUIET_POLICY, delays: delaysOf(seed) },
    );
  }

  run(): this {
    this.#write();
    this.#pass(STABLE_MS);
    const everyMs = this.#world.pick([1_000, 3_000, 5_000]);
    for (let done = 0; done < FAULTS_PER_RUN; done += 1) {
      this.#strike();
      this.#pass(this.#world.between(0, everyMs));
    }
    makePeace(this.cluster);
    this.cluster.say('── peace');
    this.#pass(HEALING_MS);
    this.#checkStable();
    this.counts.leaders = this.cluster.reigns;
    this.counts.lostDirectories = this.cluster.coverage.coordinationsLost;
    return this;
  }

  #write(): void {
    const { counts } = this;
    const leaders = this.cluster.servers.filter(({ isLeading, process }) => isLeading && !process.isPaused);
    if (leaders.length > 1) counts.writesBesideARival += 1;
    for (const leader of leaders) {
      leader.leadership.commit([], () => (counts.commits += 1));
      leader.leadership.confirmLeadership(() => (counts.confirmations += 1));
    }
    this.#world.in(this.#world.between(0, WRITE_EVERY_MS_MAX), () => this.#write());
  }

  #strike(): void {
    const { cluster } = this;
    const world = this.#world;
    const server = world.chance(AT_LEADER_PERCENT) ? cluster.coordination : world.pick(cluster.servers);
    const [kind, ms] = [world.pick(SERVER_FAULTS), world.between(20, FAULT_MS_MAX)];
    cluster.say(`── ${kind} ${server.name} for ${ms} ms`);
    strikeServers(cluster, {
      kind,
      ms,
      slave: cluster.servers.indexOf(server) + 1,
      other: world.between(0, 23),
    });
  }

  #checkStable(): void {
    const { cluster, counts } = this;
    const [{ reigns, coordination: leader }, { commits }] = [cluster, counts];
    this.#pass(STABLE_MS);
    invariant(counts.commits > commits, 'nothing is committed long after the last fault');
    invariant(cluster.reigns === reigns, 'the leader changes long after the last fault');
    for (const server of cluster.servers)
      invariant(
        server === leader ||
          (server.followed === leader.name && server.leadership.leaderAt(server.now) === leader.name),
        `${server.name} does not follow ${leader.name}`,
      );
  }

  #pass(ms: number): void {
    this.#world.runUntil(this.#world.now + ms);
  }
}
