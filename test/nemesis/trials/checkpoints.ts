/** Finding keys in the files of a machine, by their bytes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { Server } from '../server.ts';
import type { Machines } from './machines.ts';

export const TABLES = 'piazza-server/slave/data.mdb';

export const bytesOf = ({ spec }: Server, file: string): Buffer => readFileSync(join(spec.dir, file));

/** Until every machine has these texts in its tables, and not only in its WAL. */
export function untilCheckpointed(machines: Machines, texts: readonly string[]): Promise<void> {
  const missing = new Map(machines.servers.map((server) => [server, texts]));
  return machines.until('checkpointed', async () => {
    for (const [server, some] of missing) {
      const bytes = bytesOf(server, TABLES);
      const at = some.findIndex((text) => !bytes.includes(text));
      missing.set(server, at === -1 ? [] : some.slice(at));
      if (at !== -1) return `${server.id} lacks ${some[at]}`;
    }
    return undefined;
  });
}
