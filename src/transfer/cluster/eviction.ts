/** Tells whether a cluster that is a cache has kept what was loaded into it. */
import { PiazzaError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { infoFieldsIn } from '../remote/server.ts';

/** INFO has what slaves have reported, every two seconds, and a standby hears that up to two seconds later. */
const REPORT_MS = 4_500;

type Info = ReadonlyMap<string, string>;

async function infoOf({ cluster, call }: Context): Promise<Info | PiazzaError> {
  try {
    const reply = await cluster.command(['INFO'], { ...call, purpose: 'read', failFast: true });
    return infoFieldsIn(Buffer.isBuffer(reply) ? reply.toString() : '');
  } catch (error) {
    if (error instanceof PiazzaError) return error;
    throw error;
  }
}

const mayEvict = (info: Info): boolean =>
  Number(info.get('maxmemory')) > 0 && info.get('maxmemory_policy') !== 'noeviction';

function evictsSince(before: Info, after: Info): boolean {
  const figure = (name: string): number => Number(after.get(name));
  return (
    figure('evicted_keys') > Number(before.get('evicted_keys')) ||
    (mayEvict(after) && figure('used_memory') > figure('maxmemory'))
  );
}

/** Warns if keys were evicted during a load that is done, or are about to be, or if that cannot be told. */
export async function watchingEviction(
  context: Context,
  load: () => Promise<boolean>,
): Promise<{ readonly isDone: boolean; readonly evicts: boolean }> {
  const { world, call } = context;
  const before = await infoOf(context);
  const isDone = await load();
  if (!isDone) return { isDone, evicts: false };
  if (!(before instanceof PiazzaError) && mayEvict(before)) await world.sleep(REPORT_MS, call.signal);
  const after = await infoOf(context);
  if (before instanceof PiazzaError || after instanceof PiazzaError) {
    const isSafe = [before, after].some((info) => !(info instanceof PiazzaError || mayEvict(info)));
    const why = [before, after].find((info) => info instanceof PiazzaError)?.message;
    if (!isSafe) world.complain(`it is unknown whether the cluster has evicted keys: INFO failed: ${why}`);
    return { isDone, evicts: false };
  }
  const evicts = evictsSince(before, after);
  const policy = after.get('maxmemory_policy');
  if (evicts)
    world.complain(`the cluster evicts keys (${policy}), so some may be gone again: raise maxmemory`);
  return { isDone, evicts };
}
