/**
 * Picks the port if none was given: 7000 (a coordination server's gateway), or else 6379 (a `piazza-server`).
 *
 * The two ports never belong to the same cluster, and 6379 is often a real Redis. So the choice is made only once. 6379
 * is used only if 7000 refuses the connection, and the server at 6379 identifies as Piazza. The probes send no
 * password.
 */
import { admin } from '../common/message/admin.ts';
import { wrongArity } from '../redis/resp/errors.ts';
import { PiazzaError } from '../client/errors.ts';
import { ConnectionError } from '../client/io/replies.ts';
import { replyOf } from '../client/io/own-connection.ts';
import type { Settings } from './settings.ts';
import type { World } from './world.ts';

/** The timeout of each probe. After a timeout, port 7000 is still used, but port 6379 is not. */
const REPLY_MS_MAX = 1_000;

export async function withServer(settings: Settings, world: World): Promise<Settings> {
  const { addresses, fallback, timeoutMs } = settings;
  if (fallback === undefined) return settings;
  const target = { ...settings, password: undefined, timeoutMs: Math.min(REPLY_MS_MAX, timeoutMs) };
  const ask = (at: readonly string[]): Promise<unknown> =>
    replyOf([admin.word], { ...target, addresses: at }, world).catch((error: unknown) => {
      if (error instanceof PiazzaError) return error;
      throw error;
    });
  const first = await ask(addresses);
  if (!(first instanceof ConnectionError && first.isRefused)) return settings;
  return isOfPiazza(await ask([fallback])) ? { ...settings, addresses: [fallback] } : settings;
}

/**
 * Only Piazza answers a bare `PIAZZA` with an arity error, even before login. Redis does not know the command, and
 * Valkey demands a login.
 */
const isOfPiazza = (reply: unknown): boolean =>
  reply instanceof PiazzaError && `${reply.code} ${reply.message}` === wrongArity('piazza').text;
