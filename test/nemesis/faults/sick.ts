/**
 * One machine at a time that is sick but not dead (`../sicknesses.ts`), or starts with a wrong clock; and machines that restart together
 * but become ready one by one.
 */
import { prng } from '../../../src/common/util/prng.ts';
import { oneOf } from '../damage.ts';
import type { DiskKind } from '../disk.ts';
import { type Fault, type FaultDeps, missing, startAgain, theSlaves, victimOf } from '../fault.ts';
import { delayFlushes } from '../flushes.ts';
import { shuffled } from '../schedule.ts';
import { type Sickness, SICKNESS_NAMES, sicknesses } from '../sicknesses.ts';
import { needs as needsClocks, restarted, wrongClock } from './clock.ts';

const SICK_MS = [3_000, 12_000] as const;

const HOUR_S = 3_600;

/** What each server's flushes take longer than those of the one before it, while they start. */
const START_FLUSH_STEP_MS = 200;
const READY_MS = 30_000;

const NEEDS: Readonly<Record<Sickness['takes'], Fault['needs']>> = {
  flushes: (deps) => missing(deps, 'cc'),
  'small-disk': (deps) => deps.noRoom ?? missing(deps, 'mount', 'fallocate'),
  network: (deps) => deps.noRoom ?? missing(deps, 'ip', 'iptables', 'nsenter'),
};

const sick = SICKNESS_NAMES.map((name): Fault => {
  const { takes, strike }: Sickness = sicknesses[name];
  return {
    shape: { name: `sick-${name}`, weight: 'store', victims: 1, lastsMs: SICK_MS },
    takes,
    among: theSlaves,
    needs: NEEDS[takes],
    strike: async (world, planned) => strike(world, victimOf(world, planned).id),
  };
});

/** For the faults that take a `small-disk`. */
export const diskForEachSlave = ({ slaves }: FaultDeps): ReadonlyMap<string, DiskKind> =>
  new Map(slaves.map((id) => [id, 'tmpfs']));

const clock = (name: string, seconds: number): Fault => ({
  shape: { name, weight: 'store', victims: 1, lastsMs: SICK_MS },
  // The last one has a clock that can jump.
  among: ({ slaves }) => slaves.slice(0, -1),
  needs: (deps) =>
    needsClocks(deps) ?? (deps.slaves.length < 3 ? 'it takes two clocks to contradict one' : undefined),
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    await restarted(server, wrongClock(seconds));
    // Its restart has cost it what it owned. A failover gives it a chance to own something again.
    const others = [...world.slaves.values()].filter((other) => other !== server);
    const other = oneOf(others, prng(Math.floor(strike.chance * 2 ** 32)));
    await other.kill();
    await startAgain([other]);
    return () => restarted(server, {});
  },
});

const oneByOne: Fault = {
  shape: { name: 'sick-start', weight: 'all', victims: 0, lastsMs: [100, 3_000] },
  takes: 'flushes',
  needs: NEEDS.flushes,
  strike: async ({ servers, dir }, { chance }) => {
    await Promise.all(servers.map((server) => server.kill()));
    const order = shuffled(servers, prng(Math.floor(chance * 2 ** 32)));
    return async () => {
      const starts = order.map(async (server, place) => {
        const undo = delayFlushes(dir, server.id, place * START_FLUSH_STEP_MS);
        server.start();
        await server.served(READY_MS);
        undo();
      });
      await Promise.all(starts);
    };
  },
};

export const sickFaults: readonly Fault[] = [
  ...sick,
  clock('sick-clock-ahead', 365 * 24 * HOUR_S),
  clock('sick-clock-behind', -HOUR_S),
  oneByOne,
];
