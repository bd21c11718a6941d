/**
 * Damage in a file of one server (`../damage.ts`), which runs or is stopped. It must heal by itself; a server that ends of it is only
 * started again. The fault lasts until the cluster is whole, and both the scrub and a start have had their look.
 */
import { prng } from '../../../src/common/util/prng.ts';
import { pause } from '../../support/processes/program.ts';
import { damageIn, damageText, inflict, setAsideIn } from '../damage.ts';
import { type Fault, nothing, victimOf, type World } from '../fault.ts';
import type { Server } from '../server.ts';

export const SCRUB_INTERVAL_MS = 1_000;

/** A pass may just have gone by the damage, and the next takes its time. */
const SCRUB_INTERVALS = 3;

const HEAL_MS = 60_000;
const LOOK_MS = 100;

/** After so many ends in a row systemd gives up, too. */
const RESTARTS_MAX = 5;

const damage = (state: 'running' | 'stopped'): Fault => ({
  shape: { name: `sick-damage-${state}`, weight: 'store', victims: 1, lastsMs: [500, 3_000] },
  needs: nothing,
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    const { dir } = server.spec;
    if (state === 'stopped') await server.kill();
    server.mayEnd();
    const asideBefore = setAsideIn(dir);
    const one = damageIn(dir, prng(Math.floor(strike.chance * 2 ** 32)));
    world.tell(`at ${server.id}, ${damageText(one)}`);
    inflict(dir, one);
    return async () => {
      await heals(world, server);
      const isHealed = setAsideIn(dir) !== asideBefore;
      if (!isHealed && state === 'running') await server.kill().then(() => heals(world, server));
      world.tell(`${server.id} has set ${setAsideIn(dir) === asideBefore ? 'nothing' : 'a directory'} aside`);
      server.mustRun();
    };
  },
});

async function heals(world: World, server: Server): Promise<void> {
  let isOver = false;
  const settle = async (): Promise<void> => {
    await world.isWhole(HEAL_MS);
    await pause(SCRUB_INTERVALS * SCRUB_INTERVAL_MS);
    await world.isWhole(HEAL_MS);
  };
  const settled = settle()
    .catch((error: unknown) => world.finding(`after damage at ${server.id}: ${String(error)}`))
    .finally(() => (isOver = true));
  for (let starts = 0; !isOver && starts <= RESTARTS_MAX; await pause(LOOK_MS)) {
    if (server.isUp) continue;
    const end = await server.endWithin(0);
    if (end?.signal !== 'SIGKILL') world.tell(`${server.id} has ended with ${end?.signal ?? end?.status}`);
    server.start();
    server.mayEnd();
    starts += 1;
  }
  await settled;
}

export const damageFaults: readonly Fault[] = [damage('running'), damage('stopped')];
