/**
 * The simulated cluster of the laboratory: runs a trial step by step, does to it what the user wants, and tells what the
 * dashboard of such a cluster would be told.
 */
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { slaveId } from '../../../src/common/ids.ts';
import type { ClusterEvent } from '../../../src/common/message/admin.ts';
import type { PictureUpdate, PictureChange } from '../../../src/status/picture.ts';
import { REPLICATIONS } from '../../../src/common/replication.ts';
import { PictureChanges, pictureOf } from '../../../src/coordination/reporting/picture.ts';
import type { State } from '../../../src/coordination/state.ts';
import {
  COORDINATION,
  type Deed,
  type Question,
  type Setup,
  type Told,
} from '../../../src/dashboard/lab/messages.ts';
import { type Scene, sceneOf } from '../../../src/dashboard/scene.ts';
import type { Cluster } from '../cluster.ts';
import { strike } from '../faults.ts';
import { ALL_FAULTS, faultsNamed, type Plan, planOf, USUAL_PACE } from '../plan.ts';
import { complaintOf, Trial } from '../trial.ts';
import { QUIET, COORDINATION as SERVER } from '../weather.ts';
import { Follower } from './trail.ts';

/** How often the cluster is looked at. */
const LOOK_MS = 10;
/** So many look good on the ring. */
const PARTITIONS = 128;
/** Longer than anybody plays. */
const QUIET_MS = 3_600_000;
/** A killed slave stays down until somebody starts it. */
const FOR_EVER_MS = 1e9;
/** What the user does lasts so long. The rest lasts a second. */
const LASTING: Readonly<Record<string, number>> = {
  crash: FOR_EVER_MS,
  pause: 3_000,
  // Away from everybody, in both directions (`faults.ts`).
  'cut-off': 4_003,
  'crash-coordination': 4_000,
};
const USUALLY_MS = 1_000;

const KEY = 'hello';

/** Marks in the story what was done to the cluster. */
const FAULT = /^ *([\d.]+) ── (.*)/;

export class LabWorld {
  readonly #trial: Trial;
  readonly #follower = new Follower();
  /** What is still to be done, in order. */
  #deeds: readonly Deed[];
  #changes = new PictureChanges();
  #state: State | undefined;
  /** How many lines of the cluster's story were read. */
  #read = 0;

  constructor(setup: Setup, deeds: readonly Deed[]) {
    this.#trial = new Trial(planFor(setup), this.#follower);
    this.#deeds = [...deeds].sort((a, b) => a.at - b.at);
  }

  /** All that the coordination server knows now. */
  get scene(): Scene {
    const { coordination, world } = this.#trial.cluster;
    return sceneOf(pictureOf(coordination.state, world.now));
  }

  do(deed: Deed): void {
    this.#deeds = [...this.#deeds, deed];
    this.#doWhatIsDue();
  }

  /** Stops early if `isLate` says so, and tells how far it got. */
  run({ to, untilAnswered = false }: Question & { kind: 'run' }, isLate: () => boolean): Told {
    const trial = this.#trial;
    const { world } = trial.cluster;
    const moments: PictureUpdate[] = [];
    const isOver = (): boolean =>
      trial.isOver || world.now >= to || (untilAnswered && this.#follower.trail?.answer !== undefined);
    do {
      this.#doWhatIsDue();
      const look = LOOK_MS * (Math.floor(world.now / LOOK_MS) + 1);
      trial.runTo(Math.min(to, look, this.#deeds[0]?.at ?? Infinity));
      moments.push(...this.#look());
    } while (!isOver() && !isLate());
    this.#doWhatIsDue();
    return this.#told(moments);
  }

  #doWhatIsDue(): void {
    const { cluster } = this.#trial;
    for (let [deed] = this.#deeds; deed !== undefined && deed.at <= cluster.world.now; [deed] = this.#deeds) {
      this.#deeds = this.#deeds.slice(1);
      this.#perform(cluster, deed);
    }
  }

  #perform(cluster: Cluster, { kind, slave, at }: Deed): void {
    const target = slave === 0 ? undefined : cluster.slaves.get(slaveId(`s${slave}`));
    if (kind === 'write') return this.#follower.follow(cluster, ['SET', KEY, 'world'], target);
    if (kind === 'read') return this.#follower.follow(cluster, ['GET', KEY], target);
    if (kind === 'start') return target && cluster.startSlave(target);
    const known = ALL_FAULTS.find((one) => one === kind);
    const ms = LASTING[kind] ?? USUALLY_MS;
    if (known !== undefined)
      strike(cluster, { at, kind: known, slave: Math.max(1, slave), other: slave + 1, ms });
  }

  #newFaults({ story }: Cluster): Told['faults'] {
    const lines = story.slice(this.#read);
    this.#read = story.length;
    return lines.flatMap((line) => {
      const [, at, text] = FAULT.exec(line) ?? [];
      return text === undefined ? [] : [{ at: Number(at), text }];
    });
  }

  /** What has changed for whoever looks at the coordination server. */
  #look(): readonly PictureUpdate[] {
    const { coordination, world } = this.#trial.cluster;
    const { state } = coordination;
    const at = world.now;
    const aheadMs = coordination.process.clock.wall() - at;
    if (state !== this.#state) {
      this.#state = state;
      this.#changes = new PictureChanges();
      this.#changes.look(state, at);
      const picture = pictureOf(state, at);
      return [{ kind: 'picture', ...picture, events: picture.events.map((one) => timed(one, aheadMs)) }];
    }
    const change = coordination.isUp ? this.#changes.look(state, at) : undefined;
    return change === undefined ? [] : [{ kind: 'change', ...inWorldTime(change, aheadMs) }];
  }

  #told(moments: readonly PictureUpdate[]): Told {
    const trial = this.#trial;
    const { cluster } = trial;
    return {
      at: cluster.world.now,
      moments,
      truth: truthOf(cluster),
      trail: this.#follower.trail,
      faults: this.#newFaults(cluster),
      isOver: trial.isOver,
      broken: trial.isOver ? brokenIn(trial) : undefined,
    };
  }
}

/** Events have the time of the coordination server's clock, which may be wrong. */
const timed = (event: ClusterEvent, aheadMs: number): ClusterEvent => ({
  ...event,
  at: event.at - aheadMs,
  ...(event.since === undefined ? {} : { since: event.since - aheadMs }),
  ...(event.until === undefined ? {} : { until: event.until - aheadMs }),
});

const inWorldTime = (change: PictureChange, aheadMs: number): PictureChange =>
  change.events === undefined
    ? change
    : { ...change, events: change.events.map((event) => timed(event, aheadMs)) };

function brokenIn(trial: Trial): Told['broken'] {
  const outcome = trial.outcome();
  // Of an error in the machines, the first line says what it is, and the rest where in the code.
  const why = trial.broken?.split('\n', 1)[0] ?? complaintOf(outcome);
  return why === undefined ? undefined : { at: outcome.failedAt ?? outcome.simulatedMs, why };
}

function truthOf({ slaves, coordination, cuts }: Cluster): Told['truth'] {
  const truth: Record<string, string> = {};
  for (const { id, isUp, process } of slaves.values()) {
    const isCut = !cuts.joins(id, SERVER);
    truth[id] = !isUp ? 'down' : process.isPaused ? 'paused' : isCut ? 'cut off' : 'up';
  }
  truth[COORDINATION] = !coordination.isUp ? 'down' : coordination.process.isPaused ? 'paused' : 'up';
  return truth;
}

/** The plan of a seed, or that of a cluster to which only the user does anything. */
export function planFor({ seed, hasFaults, servers, slaves, partitions, ...chosen }: Setup): Plan {
  const replication = REPLICATIONS.find((name) => name === chosen.replication);
  const choice = { replication, slaves, replicas: chosen.copies };
  if (hasFaults) return planOf(seed, { ...choice, servers, partitions, kinds: faultsNamed(chosen.kinds) });
  const few = { servers: 1, partitions: partitions ?? PARTITIONS };
  const plan = planOf(seed, { ...choice, ...few, weather: QUIET });
  const quiet = { faults: [], clients: [], zones: 0, readFrom: 'owner', troubledMs: QUIET_MS } as const;
  return { ...plan, ...quiet, pace: USUAL_PACE, graces: QUIET_POLICY };
}
