/** Runs the preflight check of `move-in` against the source servers. */
import type { Context } from '../context.ts';
import { type CheckFinding, checkMove } from '../check/check.ts';
import { type Endpoint, RemoteServer } from '../remote/server.ts';
import type { Sources } from '../remote/sources.ts';
import { freeBytesAt } from '../spool/spool.ts';

export interface CheckOptions {
  readonly skip: readonly string[];
  readonly isByScan: boolean;
  /** The directory that will buffer the source's dump and replication stream, if the migration needs one. */
  readonly dir: string | undefined;
}

/** Opens separate connections, because the check changes the selected database. */
export async function findingsAbout(
  sources: Sources,
  { skip, dir, isByScan }: CheckOptions,
  context: Context,
): Promise<readonly CheckFinding[]> {
  const open = (endpoint: Endpoint): Promise<RemoteServer> =>
    RemoteServer.open(endpoint, { signal: context.call.signal });
  const servers: RemoteServer[] = [];
  try {
    for (const { endpoint } of sources.all) servers.push(await open(endpoint));
    const spoolFreeBytes = dir === undefined ? undefined : await freeBytesAt(dir);
    return await checkMove(context, { sources: servers, skip, isByScan, spoolFreeBytes });
  } finally {
    for (const server of servers) server.close();
  }
}
