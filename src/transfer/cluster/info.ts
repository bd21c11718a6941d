/** The cluster's INFO, for commands that go on without it. */
import { PiazzaError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { infoFieldsIn } from '../remote/server.ts';

export interface Info {
  /** Empty after a failure. */
  readonly fields: ReadonlyMap<string, string>;
  readonly failure?: string;
}

export async function infoOf({ cluster, call }: Context): Promise<Info> {
  try {
    const reply = await cluster.command(['INFO'], { ...call, purpose: 'read', failFast: true });
    return { fields: infoFieldsIn(Buffer.isBuffer(reply) ? reply.toString() : '') };
  } catch (error) {
    if (error instanceof PiazzaError) return { fields: new Map(), failure: error.message };
    throw error;
  }
}

/**
 * Whether a server that has refused FUNCTION DUMP with this error is known to have no library. Without a count in INFO,
 * that is so only if the server lacks the command.
 */
export function hasNoLibraries(error: string, info: ReadonlyMap<string, string>): boolean {
  const count = info.get('number_of_libraries');
  if (error.includes('unknown command')) return count === undefined || count === '0';
  return error.startsWith('NOPERM') && count === '0';
}
