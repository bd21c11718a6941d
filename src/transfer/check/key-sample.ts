/**
 * Samples a source's keys to find any that Piazza cannot store. Checking all keys, or the sizes of elements, would need
 * the source's dump.
 */
import { key } from '../../common/ids.ts';
import { isList, type Reply, Simple } from '../../common/reply.ts';
import { KEY_BYTES_MAX } from '../../common/limits.ts';
import { isCollectionType } from '../../redis/datatypes/table.ts';
import { type Kind, type UnsupportedData, MISSING } from '../unsupported-data.ts';
import { AnswerError } from '../../client/errors.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import type { RemoteServer } from '../remote/server.ts';

export type SampledServer = Pick<RemoteServer, 'name' | 'demand'>;

/** The sample size over all databases of a source. Sampling costs the source some tens of milliseconds. */
const KEYS_MAX = 20_000;
const PAGE_KEYS = 500;

export interface Sampling {
  /** The source's non-empty databases, and the number of databases in the cluster. */
  readonly used: readonly number[];
  readonly databases: number;
  readonly isSkipped: IsSkipped;
  readonly unsupported: UnsupportedData;
}

/** Returns whether the sample covered all keys. The connection is left in database 0. */
export async function sampleKeys(server: SampledServer, sampling: Sampling): Promise<boolean> {
  let isAll = true;
  for (const database of sampling.used) {
    if (database !== 0) await server.demand(['SELECT', `${database}`]);
    if (!(await sampleDatabase(server, database, sampling))) isAll = false;
  }
  if (sampling.used.some((database) => database !== 0)) await server.demand(['SELECT', '0']);
  return isAll;
}

async function sampleDatabase(server: SampledServer, database: number, sampling: Sampling): Promise<boolean> {
  const { used, databases, isSkipped, unsupported } = sampling;
  let cursor = '0';
  for (let pages = KEYS_MAX / PAGE_KEYS / used.length; pages > 0; pages -= 1) {
    const reply = await server.demand(['SCAN', cursor, 'COUNT', `${PAGE_KEYS}`]);
    const [next, found] = isList(reply) ? reply : [];
    if (!Buffer.isBuffer(next) || !isList(found))
      throw new AnswerError(`${server.name} does not answer SCAN as Redis does`);
    const names = found.filter((name) => Buffer.isBuffer(name)).filter((name) => !isSkipped(key(name)));
    const types = await Promise.all(names.map((name) => server.demand(['TYPE', name])));
    for (const [index, name] of names.entries()) {
      const kind = database < databases ? misfitOf(name, types[index]) : MISSING;
      if (kind !== undefined) unsupported.add(kind, name);
    }
    cursor = next.toString();
    if (cursor === '0') return true;
  }
  return false;
}

function misfitOf(name: Buffer, type: Reply): Kind | undefined {
  if (name.length > KEY_BYTES_MAX) return 'key of more than 64 KiB';
  const text = type instanceof Simple ? type.text : 'none';
  if (text === 'none' || text === 'string' || isCollectionType(text)) return undefined;
  return text === 'array' ? 'array' : 'module value';
}
