/**
 * Clocks that are wrong: a wall clock that jumps, and clocks that all run a little fast or slow.
 *
 * libfaketime stands between the server and its clocks. It reads the wall clock's error from a file, so that the
 * clock can jump while the server runs; a rate it is given at its start.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { type Fault, type FaultDeps, startAgain, victimOf, type World } from '../fault.ts';
import type { Server } from '../server.ts';

const LIBRARY = '/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1';

const JUMPS_S = [0.3, -0.3, 5, -5, 3_600, -3_600];

/** Two of them may drift apart by one percent. */
const RATES = [1.004, 0.996];

export const needs = ({ hasFile }: Pick<FaultDeps, 'hasFile'>): string | undefined =>
  hasFile(LIBRARY) ? undefined : 'libfaketime not installed';

const fileOf = ({ dir }: Pick<World, 'dir'>, id: string): string => join(dir, `clock-of-${id}`);

/** What the file says: the wall clock is ahead by so much. */
export const says = (seconds: number): string => `${seconds < 0 ? '' : '+'}${seconds}\n`;

/** Only the last slave and the last coordination server: the others show what happens without. */
const jumpers = ({ slaves, coordination }: FaultDeps): readonly string[] => [
  ...slaves.slice(-1),
  ...coordination.slice(-1),
];

const jump: Fault = {
  shape: { name: 'clock-jump', weight: 'light', victims: 1, lastsMs: [500, 6_000] },
  among: jumpers,
  needs,
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    const seconds = JUMPS_S[Math.floor(strike.chance * JUMPS_S.length)] ?? 0;
    const file = fileOf(world, server.id);
    world.tell(`the wall clock of ${server.id} jumps by ${seconds} s`);
    writeFileSync(file, says(seconds));
    return () => writeFileSync(file, says(0));
  },
};

const rate: Fault = {
  shape: { name: 'clock-rate', weight: 'down', victims: 1, lastsMs: [3_000, 12_000] },
  among: ({ slaves, coordination }) => [...slaves.slice(0, -1), ...coordination.slice(0, -1)],
  needs,
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    const times = RATES[Math.floor(strike.chance * RATES.length)] ?? 1;
    world.tell(`all clocks of ${server.id} run ${times} times as fast`);
    await restarted(server, { ...common, FAKETIME: `+0 x${times}` });
    return () => restarted(server, {});
  },
};

const common = { LD_PRELOAD: LIBRARY, FAKETIME_DISABLE_SHM: '1' };

export async function restarted(server: Server, environment: NodeJS.ProcessEnv): Promise<void> {
  await server.kill();
  server.wear(environment);
  await startAgain([server]);
}

/** Before they start: servers whose wall clocks are to jump while they run. */
export function prepareClocks(world: Pick<World, 'dir' | 'servers'>, deps: FaultDeps): void {
  const ids = jumpers(deps);
  for (const server of world.servers.filter(({ id }) => ids.includes(id))) {
    const file = fileOf(world, server.id);
    writeFileSync(file, says(0));
    server.wear(jumpingClock(file));
  }
}

/** For a program whose wall clock is wrong by so much from its start on. */
export const wrongClock = (seconds: number): NodeJS.ProcessEnv => ({
  ...common,
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  FAKETIME: says(seconds).trim(),
});

/** For a program whose wall clock is wrong by what this file says. */
export const jumpingClock = (file: string): NodeJS.ProcessEnv => ({
  ...common,
  FAKETIME_DONT_FAKE_MONOTONIC: '1',
  FAKETIME_TIMESTAMP_FILE: file,
  FAKETIME_CACHE_DURATION: '1',
});

export const clockFaults: readonly Fault[] = [jump, rate];
