/** Asks what a cluster can store. That depends on its level (`common/level.ts`) while it is being upgraded. */
import { type Feature, levelHas, levelOf } from '../../common/level.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

/** A Redis has no level, and takes everything. */
export async function clusterSupports({ cluster, call }: Context, feature: Feature): Promise<boolean> {
  try {
    return levelHas(levelOf(await cluster.status(call)), feature);
  } catch (error) {
    if (error instanceof RefusedError) return true;
    throw error;
  }
}
