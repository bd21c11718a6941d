/**
 * A directory with the metadata log that is gone when its server comes back: the others have it, and give it a new
 * copy.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';

import { type Fault, nothing, startAgain, victimOf } from '../fault.ts';

const lost: Fault = {
  shape: { name: 'metadata-log-lost', weight: 'store', victims: 1, lastsMs: [100, 6_000] },
  needs: nothing,
  strike: async (world, strike) => {
    const server = victimOf(world, strike);
    await server.kill();
    // A slave has its data beside it, and they stay.
    const { dir, program } = server.spec;
    const folder = program === 'piazza-server' ? 'piazza-server/coordination' : 'journal';
    if (world.slaves.has(server.id)) rmSync(join(dir, folder), { recursive: true, force: true });
    else server.empty();
    return () => startAgain([server]);
  },
};

export const metadataLogFaults: readonly Fault[] = [lost];
