/**
 * Finds out what the target cluster can store. During an upgrade, this is limited by its feature version
 * (`common/feature-version.ts`).
 */
import { type Feature, versionHas, featureVersionOf } from '../../common/feature-version.ts';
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

/** The target's number of partitions. A Redis, which refuses Piazza's status command, counts as one partition. */
export async function partitionsOf({ cluster, call }: Context): Promise<number> {
  try {
    return (await cluster.status(call)).partitions;
  } catch (error) {
    if (error instanceof RefusedError) return 1;
    throw error;
  }
}
