/**
 * Lets `compare` wait until a move (a live migration from or to Redis) in another process has caught up, whatever the
 * move's method and direction. The two processes communicate through this cluster's pub/sub:
 *
 *     compare ── PUBLISH piazza:move:catch-up token ──► the move catches up ── PUBLISH piazza:move:caught-up token ──► compare
 *
 * Messages can be lost, so `compare` repeats its request until the move answers, or the channel has no subscriber.
 */
import { randomUUID } from 'node:crypto';

import { isList } from '../../common/reply.ts';
import type { Context } from '../context.ts';
import { repliesOf } from '../../client/io/own-connection.ts';
import { AbortedError, PiazzaError } from '../../client/errors.ts';
import { inScope } from '../tasks.ts';

const QUESTIONS = 'piazza:move:catch-up';
const REPLIES = 'piazza:move:caught-up';

/** The pause before repeating a catch-up request, or reopening a broken subscription. */
const PAUSE_MS = 1_000;

/**
 * The maximum number of pending catch-up requests. Further requests are dropped, and answered when they are repeated.
 */
const OPEN_QUESTIONS_MAX = 16;

/**
 * Runs in a move, and lets `compare` wait for `catchUp`. Resolves when the signal aborts, and rejects only on a bug.
 */
export async function serveBarriers(
  context: Context,
  catchUp: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  const open = new Set<string>();
  const answer = async (token: string): Promise<void> => {
    open.add(token);
    await catchUp()
      .then(() => publish(context, REPLIES, token))
      .catch(leaveToRepetition);
    open.delete(token);
  };
  const listen = async (): Promise<void> => {
    for await (const token of messagesOf(context, QUESTIONS, signal))
      if (token !== undefined && !open.has(token) && open.size < OPEN_QUESTIONS_MAX) void answer(token);
  };
  while (!signal.aborted) {
    await listen().catch(leaveToRepetition);
    await context.world.sleep(PAUSE_MS, signal);
  }
}

/** Ignores a `PiazzaError`: the move reports its own failures, and `compare` repeats its request. */
function leaveToRepetition(error: unknown): void {
  if (!(error instanceof PiazzaError)) throw error;
}

/**
 * Resolves with true once the move has copied all writes made before this call, or with false if no move is running.
 * Calls `onSlow` each second while waiting.
 */
export function awaitBarrier(context: Context, onSlow: () => void): Promise<boolean> {
  return inScope(context.call.signal, async (signal) => {
    const token = randomUUID();
    const messages = messagesOf(context, REPLIES, signal);
    await messages.next();
    const hear = async (): Promise<boolean> => {
      for await (const heard of messages) if (heard === token) return true;
      throw new AbortedError(true);
    };
    const ask = async (): Promise<boolean> => {
      while (await publish(context, QUESTIONS, token)) {
        await context.world.sleep(PAUSE_MS, signal);
        if (signal.aborted) throw new AbortedError(true);
        onSlow();
      }
      return false;
    };
    return Promise.race([hear(), ask()]);
  });
}

/** Publishes the token, and resolves with whether the channel has subscribers. Pattern subscribers do not count. */
async function publish({ cluster, call }: Context, channel: string, token: string): Promise<boolean> {
  const options = { ...call, purpose: 'read' } as const;
  const counts = await cluster.command(['PUBSUB', 'NUMSUB', channel], options);
  if (!isList(counts) || counts[1] === 0) return false;
  await cluster.command(['PUBLISH', channel, token], options);
  return true;
}

/** Yields undefined when the subscription is confirmed, and then the channel's messages. */
async function* messagesOf(
  { target, world }: Context,
  channel: string,
  signal: AbortSignal,
): AsyncGenerator<string | undefined> {
  for await (const reply of repliesOf(['SUBSCRIBE', channel], target, { ...world, signal })) {
    const [, , message] = isList(reply) ? reply : [];
    yield message instanceof Buffer ? message.toString() : undefined;
  }
}
