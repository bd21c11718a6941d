/** Every fault there is, and which of them a run is to make. */
import { type Fault, type FaultDeps } from './fault.ts';
import { clockFaults } from './faults/clock.ts';
import { damageFaults } from './faults/damage.ts';
import { diskCallFaults } from './faults/disk-calls.ts';
import { diskFullFaults } from './faults/disk-full.ts';
import { dnsFaults } from './faults/dns.ts';
import { metadataLogFaults } from './faults/metadata-log.ts';
import { kills } from './faults/kill.ts';
import { networkFaults } from './faults/network.ts';
import { pauses } from './faults/pause.ts';
import { powerFaults } from './faults/power.ts';
import { sickFaults } from './faults/sick.ts';
import { stops } from './faults/stop.ts';

/** Those of a run that names none. */
export const usualFaults: readonly Fault[] = [
  ...kills,
  ...stops,
  ...pauses,
  ...networkFaults,
  ...diskCallFaults,
  ...diskFullFaults,
  ...powerFaults,
  ...clockFaults,
  ...metadataLogFaults,
];

/**
 * Two families are made only when they are named. Each fault of `sick` has the cluster to itself, for seconds. With `dns`, the
 * servers know each other by name.
 */
const allFaults: readonly Fault[] = [...usualFaults, ...damageFaults, ...sickFaults, ...dnsFaults];

export const nameOf = ({ shape }: Fault): string => shape.name;

/** By name or by family: `kill` is `kill`, `kill-two`, `kill-coordination`, …; or `all`. Throws for a name of none. */
export function faultsNamed(names: readonly string[]): readonly Fault[] {
  const matches = (fault: Fault, name: string): boolean =>
    name === 'all' || nameOf(fault) === name || nameOf(fault).startsWith(`${name}-`);
  for (const name of names)
    if (!allFaults.some((fault) => matches(fault, name)))
      throw new Error(`there is no fault "${name}"; there are: ${allFaults.map(nameOf).join(', ')}`);
  return allFaults.filter((fault) => names.some((name) => matches(fault, name)));
}

export interface Skipped {
  readonly name: string;
  readonly why: string;
}

export interface Choice {
  readonly had: readonly Fault[];
  readonly skipped: readonly Skipped[];
}

export function choiceOf(faults: readonly Fault[], deps: FaultDeps): Choice {
  const reasons = faults.map((fault) => ({ fault, why: fault.needs(deps) }));
  return {
    had: reasons.filter(({ why }) => why === undefined).map(({ fault }) => fault),
    skipped: reasons.flatMap(({ fault, why }) => (why === undefined ? [] : [{ name: nameOf(fault), why }])),
  };
}
