/** Brings about the situation that a test is named for, whatever story a change of the code gives each seed. */
import type { FaultKind } from './fault-kinds.ts';
import { type Choice, type Plan, planOf } from './plan.ts';

/** If half of all seeds reach a situation, the chance that so many miss it is 1 in 4,096. */
const SEEDS_MAX = 12;

/** The result of the first seed that reaches the situation. `run` returns undefined for a seed that misses it. */
export function firstReaching<Result>(situation: string, run: (seed: number) => Result | undefined): Result {
  for (let seed = 1; seed <= SEEDS_MAX; seed += 1) {
    const result = run(seed);
    if (result !== undefined) return result;
  }
  throw new Error(`no seed has reached ${situation}`);
}

/** The seed's plan, with one more fault for each required kind that the seed has not drawn. */
export function planWith(seed: number, choice: Choice, required: readonly FaultKind[]): Plan {
  const plan = planOf(seed, choice);
  const missing = required.filter((kind) => !plan.faults.some((fault) => fault.kind === kind));
  const added = missing.map((kind, index) => {
    const { faults } = planOf(seed, { ...choice, kinds: [kind] });
    return faults[index % faults.length];
  });
  return { ...plan, faults: [...added, ...plan.faults].sort((one, other) => one.at - other.at) };
}
