/**
 * Refuses to replace a single node of a Redis Cluster. With `cluster-enabled yes`, a machine without `--servers` is a
 * whole cluster, so each node would become a separate cluster, and clients would see different data on each.
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

import { codeOf } from '../../common/util/thrown.ts';
import type { Setup } from '../config/setup.ts';

/** Throws a user-facing error if the directory's `nodes.conf` describes a Redis Cluster of several nodes. */
export function refuseNodeOfSeveral({ config, redis, workDir }: Setup): void {
  if (redis['cluster-enabled'] === 'no' || config.servers.length > 0) return;
  const file = resolve(workDir, redis['cluster-config-file']);
  const nodes = textOf(file).match(/^[0-9a-f]{40} /gm)?.length ?? 0;
  if (nodes > 1)
    throw new Error(
      `${file} names a Redis Cluster of ${nodes} nodes, and this machine alone would take all slots: ` +
        'start all with the same --servers, and bring the data over with piazza-client move-in',
    );
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'latin1');
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return '';
    throw error;
  }
}
