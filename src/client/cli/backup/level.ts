/** Asks what a cluster can store. That depends on its level (`common/level.ts`) while it is being upgraded. */
import { levelOf } from '../../../common/level.ts';
import { RefusedError } from '../../errors.ts';
import type { Context } from '../commands/command.ts';

/** A Redis has no level, and takes everything. */
export async function hasLevel({ cluster, call }: Context, level: number): Promise<boolean> {
  try {
    return levelOf(await cluster.status(call)) >= level;
  } catch (error) {
    if (error instanceof RefusedError) return true;
    throw error;
  }
}
