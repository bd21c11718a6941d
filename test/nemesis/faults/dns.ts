/** DNS that is silent, slow or wrong for a while, and names that move to another address (I18). */
import { type Fault, type FaultDeps, missing, startAgain, victimOf, type World } from '../fault.ts';
import type { NameService, ZoneChange } from '../name-service.ts';
import { type Network, spareAddressOf } from '../network.ts';
import type { Shape, Strike } from '../schedule.ts';

/** Most last long enough for the servers to refresh their names, and for a kill to come meanwhile. */
const LASTS_MS: Shape['lastsMs'] = [6_000, 15_000];

const DELAY_MS_MIN = 300;
const DELAY_MS_MAX = 3_000;

/** The others look a name up again when its old address does not answer. */
const FOUND_MS = 60_000;

const needs = (deps: FaultDeps): string | undefined => deps.noRoom ?? missing(deps, 'ip', 'nsenter');

function partsOf({ names, network }: World): { readonly names: NameService; readonly network: Network } {
  if (names === undefined || network === undefined) throw new Error('the servers have no names');
  return { names, network };
}

const trouble = (name: string, changeOf: (world: World, strike: Strike) => ZoneChange): Fault => ({
  shape: { name, weight: 'light', victims: 0, lastsMs: LASTS_MS },
  takes: 'names',
  needs,
  strike: (world, strike) => Promise.resolve(partsOf(world).names.change(changeOf(world, strike))),
});

const silent = trouble('dns-silent', () => ({ delayMs: -1 }));

const slow = trouble('dns-slow', (_world, { chance }) => ({
  delayMs: Math.round(DELAY_MS_MIN + chance * (DELAY_MS_MAX - DELAY_MS_MIN)),
}));

/** Each name leads to nobody, or to the next server. */
const wrong = trouble('dns-wrong', (world, { chance }) => {
  const right = world.servers.map(({ id }) => partsOf(world).network.addressOf(id));
  const given = chance < 0.5 ? right.map(spareAddressOf) : [...right.slice(1), ...right.slice(0, 1)];
  return { addresses: new Map(world.servers.map(({ id }, at) => [id, given[at]])) };
});

/** A server dies, and returns at a new address. It has the time to itself, so the others must find it there. Then it moves back. */
const moved: Fault = {
  shape: { name: 'dns-moved', weight: 'all', victims: 1, lastsMs: [1_000, 4_000] },
  takes: 'names',
  needs,
  async strike(world, strike) {
    const { names, network } = partsOf(world);
    const server = victimOf(world, strike);
    const address = spareAddressOf(network.addressOf(server.id));
    await server.kill();
    const moveBack = await network.move(server.id, address);
    const nameBack = names.change({ addresses: new Map([[server.id, address]]) });
    await startAgain([server]);
    await world.isWhole(FOUND_MS).catch((error: unknown) => world.finding(`after a move: ${String(error)}`));
    return async () => {
      await server.kill();
      await moveBack();
      nameBack();
      await startAgain([server]);
    };
  },
};

export const dnsFaults: readonly Fault[] = [silent, slow, wrong, moved];
