/** Whether there is any key in the cluster: asked quickly, or exactly. */
import type { CallOptions } from '../../client/client.ts';
import type { Cluster } from '../context.ts';

const FIRST = '0';

/** One question. If a slave answers it, that one counts only its own keys, and there may be others. */
export async function countsKeys(cluster: Cluster, call: CallOptions): Promise<boolean> {
  const count = await cluster.command(['DBSIZE'], { ...call, purpose: 'read' });
  return typeof count === 'number' && count > 0;
}

/** Looks into every partition until there is a key. Slaves refuse this. */
export async function findsKeys(cluster: Cluster, call: CallOptions): Promise<boolean> {
  let cursor = FIRST;
  do {
    const page = await cluster.scan(cursor, 1, call);
    if (page.records.length > 0) return true;
    ({ cursor } = page);
  } while (cursor !== FIRST);
  return false;
}
