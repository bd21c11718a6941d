/** Servers that do not hear each other, hear in one direction only, or hear only some of what is said. */
import { below, prng } from '../../../src/common/util/prng.ts';
import { type Fault, type FaultDeps, missing, theSlaves, victimOf, type World } from '../fault.ts';
import { DRIVER, type Network, type Rule } from '../network.ts';
import { type Shape, shuffled, type Strike } from '../schedule.ts';

const CUT_MS: Shape['lastsMs'] = [300, 6_000];

const LOSS_MIN = 0.1;
const LOSS_MAX = 0.3;

const needs = (deps: FaultDeps): string | undefined =>
  deps.noRoom ?? missing(deps, 'ip', 'iptables', 'nsenter');

const networkOf = ({ network }: World): Network => {
  if (network === undefined) throw new Error('the servers have no network of their own');
  return network;
};

const apart = (some: readonly string[], others: readonly string[]): readonly Rule[] => [
  ...some.map((at) => ({ at, from: others })),
  ...others.map((at) => ({ at, from: some })),
];

type Rules = (world: World, strike: Strike) => readonly Rule[];

const cut = (name: string, { weight, victims }: Pick<Shape, 'weight' | 'victims'>, rules: Rules): Fault => ({
  shape: { name, weight, victims, lastsMs: CUT_MS },
  needs,
  strike: (world, strike) => {
    const all = rules(world, strike);
    world.tell(all.map(({ at, from = [] }) => `${at} hears no ${from.join(' ')}`).join(', '));
    return networkOf(world).drop(all);
  },
});

const othersThan = ({ servers }: World, ...ids: readonly string[]): readonly string[] =>
  servers.map(({ id }) => id).filter((id) => !ids.includes(id));

/** At least one of them, and perhaps all. */
function someOf(ids: readonly string[], { chance }: Strike): readonly string[] {
  const random = prng(Math.floor(chance * 2 ** 32));
  return shuffled(ids, random).slice(0, 1 + below(random, ids.length));
}

const two = cut('cut-two', { weight: 'light', victims: 2 }, (_world, { victims }) =>
  apart(victims.slice(0, 1), victims.slice(1)),
);

const fromCoordination: Fault = {
  ...cut('cut-coordination', { weight: 'down', victims: 1 }, (world, strike) =>
    apart(strike.victims, someOf([...world.coordination.keys()], strike)),
  ),
  only: 'coordination-server',
  among: theSlaves,
};

/** The victim hears some other servers no more, or is not heard by them. */
const oneWay = cut('cut-one-way', { weight: 'down', victims: 1 }, (world, strike) => {
  const id = victimOf(world, strike).id;
  const isDeaf = strike.chance < 0.5;
  const others = someOf(othersThan(world, id), strike);
  return isDeaf ? [{ at: id, from: others }] : others.map((at) => ({ at, from: [id] }));
});

/** From all servers, while clients still reach it: who would read something old, reads it there. */
const fromServers = cut('cut-servers', { weight: 'down', victims: 1 }, (world, { victims }) =>
  apart(victims, othersThan(world, ...victims)),
);

/** The same with a coordination server beside it, which may lead: who would be told something old, is told it there. */
const together: Fault = {
  ...cut('cut-together', { weight: 'down', victims: 1 }, (world, strike) => {
    const [beside = ''] = someOf([...world.coordination.keys()], strike);
    const island = [...strike.victims, beside];
    return apart(island, othersThan(world, ...island));
  }),
  only: 'coordination-server',
  among: theSlaves,
};

const fromAll = cut('cut-all', { weight: 'down', victims: 1 }, (world, { victims }) => [
  ...victims.map((at) => ({ at, from: [DRIVER] })),
  ...apart(victims, othersThan(world, ...victims)),
]);

const loss: Fault = {
  shape: { name: 'loss', weight: 'light', victims: 1, lastsMs: CUT_MS },
  needs,
  strike: (world, strike) => {
    const share = LOSS_MIN + strike.chance * (LOSS_MAX - LOSS_MIN);
    const id = victimOf(world, strike).id;
    world.tell(`${id} loses ${Math.round(share * 100)} % of what it is sent`);
    return networkOf(world).drop([{ at: id, share }]);
  },
};

export const networkFaults: readonly Fault[] = [
  two,
  fromCoordination,
  oneWay,
  fromServers,
  together,
  fromAll,
  loss,
];
