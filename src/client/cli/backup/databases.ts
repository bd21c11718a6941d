/** Which databases of a cluster have keys, for commands that take all of them. */
import { DATABASES_MAX } from '../../../common/ids.ts';
import { RefusedError } from '../../errors.ts';
import type { Context } from '../commands/command.ts';

/** Database 0 is always among them. */
export async function databasesWithKeys(context: Context): Promise<readonly number[]> {
  const found = [0];
  for (let database = 1; database < DATABASES_MAX; database += 1) {
    const keys = await keysIn(context, database);
    if (keys === undefined) break;
    if (keys > 0) found.push(database);
  }
  return found;
}

/** Undefined: there is no such database. */
export async function keysIn(
  { cluster, call }: Pick<Context, 'cluster' | 'call'>,
  database: number,
): Promise<number | undefined> {
  try {
    const keys = await cluster.command(['DBSIZE'], { ...call, database, purpose: 'read' });
    return typeof keys === 'number' ? keys : undefined;
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    if (error.code === 'ERR') return undefined;
    if (error.code !== 'NOPERM') throw error;
    // The user may not count keys. Then the last reports of the slaves must do.
    const { slaves } = await cluster.status(call);
    const counts = slaves.flatMap(({ ownElsewhere = [] }) => ownElsewhere);
    return counts.reduce((sum, one) => sum + (one.database === database ? one.keys : 0), 0);
  }
}
