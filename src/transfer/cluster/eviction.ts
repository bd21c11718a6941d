/** Detects whether a cluster with `maxmemory` has evicted keys while data was loaded into it. */
import type { Context } from '../context.ts';
import { leftOut, type Omission, unverified } from '../omission.ts';
import { type Info, infoOf } from './info.ts';

/** How far INFO can lag: slaves report every two seconds, and a standby gets the reports up to two seconds later. */
const REPORT_MS = 4_500;

const figureIn = ({ fields }: Info, name: string): number => Number(fields.get(name));

const isCache = (info: Info): boolean =>
  figureIn(info, 'maxmemory') > 0 && info.fields.get('maxmemory_policy') !== 'noeviction';

const mayBeCache = (info: Info): boolean => info.failure !== undefined || isCache(info);

/**
 * Runs `load`, and returns its omissions. If it has none, then keys that were evicted, or are about to be, are one.
 * Unless the cluster `wasEmpty`, it is unknown whether those were keys of the load.
 */
export async function watchingEviction(
  context: Context,
  wasEmpty: boolean,
  load: () => Promise<readonly Omission[]>,
): Promise<readonly Omission[]> {
  const { world, call } = context;
  const before = await infoOf(context);
  const omissions = await load();
  if (omissions.length > 0) return omissions;
  if (isCache(before)) await world.sleep(REPORT_MS, call.signal);
  const after = await infoOf(context);
  const evicts =
    figureIn(after, 'evicted_keys') > figureIn(before, 'evicted_keys') ||
    (isCache(after) && figureIn(after, 'used_memory') > figureIn(after, 'maxmemory'));
  const text = `the cluster evicts keys (${after.fields.get('maxmemory_policy')}), so some may be gone again: raise maxmemory`;
  if (evicts) return [wasEmpty ? leftOut(text) : unverified(text)];
  const failure = before.failure ?? after.failure;
  if (failure === undefined || ![before, after].every(mayBeCache)) return [];
  return [unverified(`it is unknown whether the cluster has evicted keys: INFO failed: ${failure}`)];
}
