/**
 * Finds the server if no port was given: the gateway of a coordination server, or else a `piazza-server`.
 *
 * These are different clusters, and what is at the port of Redis is often a Redis. So it is chosen once, only if nobody listens at
 * the first port, and only if it is Piazza. Nobody is sent a password before that.
 */
import { admin } from '../common/message/admin.ts';
import { wrongArity } from '../redis/commands/errors.ts';
import { PiazzaError } from '../client/errors.ts';
import { ConnectionError } from '../client/io/replies.ts';
import { replyOf } from '../client/io/own-connection.ts';
import type { Settings } from './settings.ts';
import type { World } from './world.ts';

/** A server that is slower is not passed over, and not taken for a `piazza-server` either. */
const ANSWER_MS_MAX = 1_000;

export async function withServer(settings: Settings, world: World): Promise<Settings> {
  const { addresses, fallback, timeoutMs } = settings;
  if (fallback === undefined) return settings;
  const target = { ...settings, password: undefined, timeoutMs: Math.min(ANSWER_MS_MAX, timeoutMs) };
  const ask = (at: readonly string[]): Promise<unknown> =>
    replyOf([admin.word], { ...target, addresses: at }, world).catch((error: unknown) => {
      if (error instanceof PiazzaError) return error;
      throw error;
    });
  const first = await ask(addresses);
  if (!(first instanceof ConnectionError && first.isRefused)) return settings;
  return isOfPiazza(await ask([fallback])) ? { ...settings, addresses: [fallback] } : settings;
}

/** Only Piazza misses the rest of this command, and says so before a log-in. Redis does not know it, and Valkey wants the log-in. */
const isOfPiazza = (answer: unknown): boolean =>
  answer instanceof PiazzaError && `${answer.code} ${answer.message}` === wrongArity('piazza').text;
