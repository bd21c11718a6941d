/** What a fault is: why it cannot be had here, if so; how it strikes; and how it is healed. */
import type { Disk } from './disk.ts';
import type { NameService } from './name-service.ts';
import type { Network } from './network.ts';
import type { RunPlan } from './plan.ts';
import type { Shape, Strike } from './schedule.ts';
import type { ServerSpec, Server } from './server.ts';
import type { Durability } from '../../src/storage/wal/group-commit.ts';

/** What this machine, and this run, has for making faults. */
export interface FaultDeps {
  readonly replicas: number;
  readonly durability: Durability;
  /** The coordination servers. None with `piazza-server`, whose machines count as slaves. */
  readonly coordination: readonly string[];
  readonly slaves: readonly string[];
  /** Why there are no namespaces of our own, in which alone networks and disks are touched; undefined: there are. */
  readonly noRoom: string | undefined;
  hasTool(name: string): boolean;
  hasFile(path: string): boolean;
}

/** What a fault may touch. */
export interface World {
  readonly coordination: ReadonlyMap<string, Server>;
  readonly slaves: ReadonlyMap<string, Server>;
  /** All of them. */
  readonly servers: readonly Server[];
  /** The ports that take any command. */
  readonly gateways: readonly ServerSpec[];
  /** Undefined: all servers are on the loopback. */
  readonly network: Network | undefined;
  /** Undefined: they know each other by address. */
  readonly names: NameService | undefined;
  readonly disks: ReadonlyMap<string, Disk>;
  /** A directory for files that faults need. */
  readonly dir: string;
  /** Resolves when every replica and every vote is there; fails after that time. */
  isWhole(withinMs: number): Promise<void>;
  /** Something that must not be, which no history would show. */
  finding(text: string): void;
  /** Something worth a line in the story. */
  tell(text: string): void;
}

export type Heal = () => void | Promise<void>;

export interface Fault {
  readonly shape: Omit<Shape, 'among'>;
  /** It makes sense only in a cluster of this program. */
  readonly only?: RunPlan['program'];
  /** What must be prepared before the servers start. `flushes`: they can be delayed. `small-disk`: one for each slave. */
  readonly takes?: 'flushes' | 'small-disk' | 'network' | 'names';
  /** Which servers can be struck; left out: each. */
  among?(deps: FaultDeps): readonly string[];
  /** Why it cannot be had here; undefined: it can. */
  needs(deps: FaultDeps): string | undefined;
  /** It has struck when this resolves. */
  strike(world: World, strike: Strike): Promise<Heal>;
}

export function victimsOf({ servers }: World, { victims }: Strike): readonly Server[] {
  return victims.map((id) => {
    const server = servers.find((one) => one.id === id);
    if (server === undefined) throw new Error(`there is no server ${id}`);
    return server;
  });
}

/** The only victim of a fault that has one. */
export function victimOf(world: World, strike: Strike): Server {
  const [server] = victimsOf(world, strike);
  if (server === undefined) throw new Error(`${strike.name} was given nobody to strike`);
  return server;
}

/** A slave that finds no coordination server does not serve; so long is waited. */
const SERVE_MS = 8_000;

/** They are counted as down until they serve again. */
export async function startAgain(servers: readonly Server[]): Promise<void> {
  for (const server of servers) server.start();
  await Promise.all(servers.map((server) => server.served(SERVE_MS)));
}

export const theCoordination = ({ coordination }: FaultDeps): readonly string[] => coordination;

export const theSlaves = ({ slaves }: FaultDeps): readonly string[] => slaves;

export const nothing = (): undefined => undefined;

/** The first of these programs that is missing, as a reason. */
export function missing(deps: FaultDeps, ...tools: readonly string[]): string | undefined {
  const lacking = tools.filter((tool) => !deps.hasTool(tool));
  return lacking.length === 0 ? undefined : `${lacking.join(', ')} not installed`;
}
