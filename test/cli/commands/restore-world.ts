/** A cluster in a map, into which tests restore a file. */
import type { World } from '../../../src/cli/world.ts';
import { OK } from '../../../src/common/reply.ts';
import { mapCluster, stringWorld, told } from '../string-world.ts';

export const instant = (ms: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64LE(BigInt(ms));
  return bytes;
};

/** Takes SET, also with NX, and remembers it. Like a slave, it counts no keys that others own. */
export function cluster(before: Readonly<Record<string, string>> = {}) {
  const asked: string[] = [];
  const map = mapCluster({
    command: ([arg, key = '', value = '', ...options]) => {
      if (arg === 'DBSIZE' || arg === 'PIAZZA') return Promise.resolve(arg === 'DBSIZE' ? 0 : []);
      asked.push(['SET', key, value, ...options].join(' '));
      if (options.includes('NX') && map.table.has(key.toString())) return Promise.resolve(undefined);
      map.table.set(key.toString(), Buffer.from(value));
      return Promise.resolve(OK);
    },
  });
  for (const [key, value] of Object.entries(before)) map.table.set(key, Buffer.from(value));
  return { ...map, asked };
}

export const textOf = ({ table }: ReturnType<typeof mapCluster>): string =>
  [...table].map(([key, value]) => `${key}=${value.toString()}`).join(' ');

export async function restored(
  dump: Buffer,
  there: ReturnType<typeof mapCluster> = cluster(),
  options: readonly string[] = [],
  parts: Partial<World> = {},
) {
  const world = stringWorld(there, parts);
  world.files.set('f', dump.toString('latin1'));
  return { ...(await told(world, 'restore', 'f', ...options)), text: textOf(there) };
}
