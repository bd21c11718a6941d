/**
 * Opens the client for a command or the prompt. If the server rejects the trimmed password, retries with its
 * surrounding whitespace.
 */
import { RefusedError } from '../client/errors.ts';
import type { Context } from '../transfer/context.ts';
import type { Settings } from './settings.ts';
import type { Cluster, World } from './world.ts';

/** Lazy, so that connecting counts towards the timeout of a command instead of having one of its own. */
export async function clusterOf(
  settings: Context['target'] & Partial<Pick<Settings, 'spacedPassword'>>,
  world: World,
): Promise<Cluster> {
  const cluster = await world.connect({ ...settings, lazy: true });
  const { spacedPassword, timeoutMs } = settings;
  if (spacedPassword === undefined) return cluster;
  try {
    await cluster.command(['PING'], { purpose: 'read', signal: world.signal, timeoutMs });
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'WRONGPASS') {
      await cluster.close();
      return world.connect({ ...settings, password: spacedPassword, lazy: true });
    }
    // Ignore other errors: the actual command will hit and report them.
  }
  return cluster;
}
