/**
 * Finds the server if no port was given: the gateway of a coordination server, or else a `piazza-server`.
 *
 * The two ports belong to different clusters, and the server at Redis' port often is a Redis. So the choice is made
 * once, and falls on that port only if nobody listens at the first, and only if its server is Piazza. No password is
 * sent before then.
 */
import { admin } from '../common/message/admin.ts';
import { wrongArity } from '../redis/commands/errors.ts';
import { PiazzaError } from '../client/errors.ts';
import { ConnectionError } from '../client/io/replies.ts';
import { replyOf } from '../client/io/own-connection.ts';
import type { Settings } from './settings.ts';
import type { World } from './world.ts';

/** The probe's timeout. A slower server at the first port is still used, but a slower one at Redis' port is not. */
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

/**
 * Only Piazza answers a bare `PIAZZA` with an arity error, even before login. Redis does not know the command, and
 * Valkey demands a login.
 */
const isOfPiazza = (answer: unknown): boolean =>
  answer instanceof PiazzaError && `${answer.code} ${answer.message}` === wrongArity('piazza').text;
