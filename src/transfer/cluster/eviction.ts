/** Tells whether a cluster that is a cache has kept what was loaded into it. */
import { PiazzaError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { infoFieldsIn } from '../remote/server.ts';

/** INFO has what slaves have reported, every two seconds, and a standby hears that up to two seconds later. */
const REPORT_MS = 4_500;

/** Empty if INFO fails. */
async function infoOf({ cluster, call }: Context): Promise<ReadonlyMap<string, string>> {
  try {
    const reply = await cluster.command(['INFO'], { ...call, purpose: 'read', failFast: true });
    return infoFieldsIn(Buffer.isBuffer(reply) ? reply.toString() : '');
  } catch (error) {
    if (error instanceof PiazzaError) return new Map();
    throw error;
  }
}

/** Warns if keys were evicted during a load that is done, or are about to be. */
export async function watchingEviction(
  context: Context,
  load: () => Promise<boolean>,
): Promise<{ readonly isDone: boolean; readonly evicts: boolean }> {
  const before = await infoOf(context);
  const isDone = await load();
  if (isDone && Number(before.get('maxmemory')) > 0)
    await context.world.sleep(REPORT_MS, context.call.signal);
  const after = isDone ? await infoOf(context) : new Map<string, string>();
  const figure = (name: string): number => Number(after.get(name));
  const policy = after.get('maxmemory_policy') ?? 'noeviction';
  const isOver = figure('maxmemory') > 0 && figure('used_memory') > figure('maxmemory');
  const evicts =
    figure('evicted_keys') > Number(before.get('evicted_keys')) || (isOver && policy !== 'noeviction');
  if (evicts)
    context.world.complain(`the cluster evicts keys (${policy}), so some may be gone again: raise maxmemory`);
  return { isDone, evicts };
}
