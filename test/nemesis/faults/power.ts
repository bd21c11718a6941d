/** Power that is lost: what was not flushed is gone, which no kill can show. */
import { newBoot } from '../boots.ts';
import { type Disk, type DiskKind } from '../disk.ts';
import { type Fault, type FaultDeps, missing, startAgain, victimsOf, type World } from '../fault.ts';
import type { Server } from '../server.ts';

/** They have disks that can lose their power; the others' page cache outlives their processes. */
const among = ({ slaves, coordination }: FaultDeps): readonly string[] => [
  ...slaves.slice(0, 2),
  ...coordination,
];

/** What a server's data lie on so that power can be lost. */
export const disksOf = (deps: FaultDeps): ReadonlyMap<string, DiskKind> =>
  new Map(among(deps).map((id, at) => [id, at % 2 === 0 ? 'xfs' : 'ext4']));

const needs = (deps: FaultDeps): string | undefined =>
  deps.noRoom ?? missing(deps, 'mount', 'mkfs.xfs', 'mkfs.ext4', 'xfs_io');

const durable = ({ durability }: FaultDeps): string | undefined =>
  durability === 'fsync' ? undefined : 'writes that are not on disk may be lost';

const power: Fault = {
  shape: { name: 'power', weight: 'down', victims: 1, lastsMs: [300, 5_000] },
  among,
  needs: (deps) => needs(deps) ?? durable(deps),
  strike: (world, strike) => dark(world, victimsOf(world, strike)),
};

/** The last writes are lost with it. */
const powerForgets: Fault = {
  shape: { name: 'power-forgets', weight: 'store', victims: 1, lastsMs: [300, 5_000] },
  among,
  needs: (deps) => needs(deps) ?? (deps.durability === 'os' ? undefined : 'every write is on disk'),
  strike: (world, strike) => dark(world, victimsOf(world, strike)),
};

const powerEverything: Fault = {
  shape: { name: 'power-everything', weight: 'all', victims: 0, lastsMs: [100, 3_000] },
  needs: (deps) => needs(deps) ?? durable(deps),
  strike: (world) => dark(world, world.servers),
};

async function dark({ disks, dir }: World, servers: readonly Server[]): Promise<() => Promise<void>> {
  // Killed first: a slave that meets a disk without power calls it broken.
  await Promise.all(servers.map((server) => server.kill()));
  const struck = servers
    .map(({ id }) => disks.get(id))
    .filter((disk): disk is Disk => disk !== undefined && losable.has(disk.kind));
  for (const disk of struck) await disk.losePower();
  for (const { id } of servers) newBoot(dir, id);
  return async () => {
    for (const disk of struck) await disk.regainPower();
    await startAgain(servers);
  };
}

const losable: ReadonlySet<DiskKind> = new Set(['xfs', 'ext4']);

export const powerFaults: readonly Fault[] = [power, powerForgets, powerEverything];
