/**
 * The plan of a run in which one machine after the other is sick, and nothing else goes wrong. It has the usual pace, three
 * copies of everything, and acknowledges no write on fewer than two.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { REPLICATIONS, traits } from '../../../src/common/replication.ts';
import { below, prng } from '../../../src/common/util/prng.ts';
import { QUIET_POLICY } from '../../../src/coordination/membership/grace.ts';
import { type Choice, type Plan, planOf, USUAL_PACE } from '../plan.ts';
import { QUIET } from '../weather.ts';
import { ROLES, type Sickness, SICKNESS_MS, SICKNESSES, type SicknessKind } from './kinds.ts';

/** Far from every seed that anybody begins with. */
const SICK_SEED = 0x9eed_0000;

const SICKNESSES_PER_RUN = 4;

/** Mostly three `piazza-server`, as one Redis or as a ring. */
const SHAPES = [
  { servers: 3, slaves: 3, partitions: 1 },
  { servers: 3, slaves: 3, partitions: 1 },
  { servers: 3, slaves: 3, partitions: 1 },
  { servers: 3, slaves: 3, partitions: 8 },
  { servers: 3, slaves: 5, partitions: 8 },
  { servers: 1, slaves: 4, partitions: 8 },
] as const;

export interface SickChoice extends Omit<Choice, 'kinds' | 'troubledMs'>, Pick<Sickness, 'sequel'> {
  readonly sicknesses?: readonly SicknessKind[] | undefined;
  /** How many come in turn. */
  readonly count?: number;
}

export function sickPlanOf(seed: number, choice: SickChoice = {}): Plan {
  const random = prng(seed + SICK_SEED);
  const oneOf = <Item>(items: readonly Item[]): Item => {
    const item = items[below(random, items.length)];
    invariant(item !== undefined, 'there is something to draw from');
    return item;
  };
  const shape = oneOf(SHAPES);
  const drawn = oneOf(['successor', 'successor', 'raft', ...REPLICATIONS] as const);
  const { replication = drawn, sicknesses = SICKNESSES, count = SICKNESSES_PER_RUN } = choice;
  // Members that elect their owner must not forget what they have acknowledged.
  const kinds = sicknesses.filter((kind) => kind !== 'lost-wal-end' || !traits[replication].isSelfGoverned);
  const sicknessOf = (): Sickness => {
    const kind = oneOf(kinds);
    const [least, most] = SICKNESS_MS[kind];
    return { kind, role: oneOf(ROLES), ms: least + below(random, most - least + 1), sequel: choice.sequel };
  };
  const usual = planOf(seed, {
    weather: QUIET,
    pace: USUAL_PACE,
    ...choice,
    servers: choice.servers ?? shape.servers,
    slaves: choice.slaves ?? shape.slaves,
    partitions: choice.partitions ?? shape.partitions,
    replicas: choice.replicas ?? 3,
    replication,
    kinds: ['rush'],
    troubledMs: 0,
  });
  return {
    ...usual,
    replicas: choice.replicas ?? 3,
    zones: 0,
    graces: QUIET_POLICY,
    delays: undefined,
    faults: [],
    sicknesses: kinds.length === 0 ? [] : Array.from({ length: count }, sicknessOf),
  };
}
