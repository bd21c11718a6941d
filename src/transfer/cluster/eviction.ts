/** Detects whether a cluster with `maxmemory` has evicted keys while data was loaded into it. */
import { PiazzaError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { infoFieldsIn } from '../remote/server.ts';

/** How far INFO can lag: slaves report every two seconds, and a standby gets the reports up to two seconds later. */
const REPORT_MS = 4_500;

interface Info {
  /** Empty after a failure. */
  readonly fields: ReadonlyMap<string, string>;
  readonly failure?: string;
}

async function infoOf({ cluster, call }: Context): Promise<Info> {
  try {
    const reply = await cluster.command(['INFO'], { ...call, purpose: 'read', failFast: true });
    return { fields: infoFieldsIn(Buffer.isBuffer(reply) ? reply.toString() : '') };
  } catch (error) {
    if (error instanceof PiazzaError) return { fields: new Map(), failure: error.message };
    throw error;
  }
}

const figureIn = ({ fields }: Info, name: string): number => Number(fields.get(name));

const isCache = (info: Info): boolean =>
  figureIn(info, 'maxmemory') > 0 && info.fields.get('maxmemory_policy') !== 'noeviction';

const mayBeCache = (info: Info): boolean => info.failure !== undefined || isCache(info);

/**
 * Runs `load`. If it completes, warns if keys were evicted, are about to be, or if INFO failed and eviction cannot be
 * ruled out.
 */
export async function watchingEviction(
  context: Context,
  load: () => Promise<boolean>,
): Promise<{ readonly isDone: boolean; readonly evicts: boolean }> {
  const { world, call } = context;
  const before = await infoOf(context);
  const isDone = await load();
  if (!isDone) return { isDone, evicts: false };
  if (isCache(before)) await world.sleep(REPORT_MS, call.signal);
  const after = await infoOf(context);
  const evicts =
    figureIn(after, 'evicted_keys') > figureIn(before, 'evicted_keys') ||
    (isCache(after) && figureIn(after, 'used_memory') > figureIn(after, 'maxmemory'));
  const policy = after.fields.get('maxmemory_policy');
  const failure = before.failure ?? after.failure;
  if (evicts)
    world.complain(`the cluster evicts keys (${policy}), so some may be gone again: raise maxmemory`);
  else if (failure !== undefined && [before, after].every(mayBeCache))
    world.complain(`it is unknown whether the cluster has evicted keys: INFO failed: ${failure}`);
  return { isDone, evicts };
}
