/**
 * Finds out what the target cluster can store. During an upgrade, this is limited by its feature version
 * (`common/feature-version.ts`).
 */
import { type Feature, versionHas, featureVersionOf } from '../../common/feature-version.ts';
import type { Status } from '../../common/message/admin.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

/** If the target is a Redis, it refuses Piazza's status command, and is assumed to support every feature. */
export async function clusterSupports({ cluster, call }: Context, feature: Feature): Promise<boolean> {
  try {
    return versionHas(featureVersionOf(await cluster.status(call)), feature);
  } catch (error) {
    if (error instanceof RefusedError) return true;
    throw error;
  }
}

/** Whether the cluster is a ring that cannot hold search indexes yet. */
export const lacksSearch = (status: Status): boolean =>
  status.partitions > 1 && !versionHas(featureVersionOf(status), 'ring-search');

/** A Redis, which refuses Piazza's status command, is assumed to have search. */
export async function clusterLacksSearch({ cluster, call }: Context): Promise<boolean> {
  try {
    return lacksSearch(await cluster.status(call));
  } catch (error) {
    if (error instanceof RefusedError) return false;
    throw error;
  }
}
