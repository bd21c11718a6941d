import { availableParallelism, loadavg } from 'node:os';

/** The tests themselves cause about this load on each processor. */
const OWN_LOAD = 2;

/** How many times longer everything takes because other programs keep the machine busy. Bounds on waiting grow by that. */
export function slowness(): number {
  const load = loadavg()[0] / availableParallelism();
  return load > OWN_LOAD ? load : 1;
}
