/** Runs commands, such as SUBSCRIBE, that need a dedicated connection instead of one from the client's shared pool. */
import type { ConnectionOptions } from 'node:tls';

import { parseRedisAddress } from '../../common/address.ts';
import { invariant } from '../../common/invariant.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { AbortedError, UnreachableError } from '../errors.ts';
import { errorOf } from '../outcome-error.ts';
import type { Args } from '../args.ts';
import type { Dial } from './replies.ts';

export interface ConnectionTarget {
  readonly addresses: readonly string[];
  readonly user: string;
  readonly password: string | Buffer | undefined;
  readonly tls: ConnectionOptions | undefined;
  readonly timeoutMs: number;
}

export interface Connector {
  readonly signal: AbortSignal;
  /** Sends one command over a connection of its own (`replies.ts`). */
  repliesTo(args: Args, dial: Dial): AsyncIterable<Reply>;
}

/**
 * Yields all replies of the first server that answers, until `world.signal` aborts.
 *
 * @throws RefusedError for an error reply; UnreachableError if none answers, or when the connection ends.
 */
export async function* repliesOf(
  args: Args,
  target: ConnectionTarget,
  world: Connector,
): AsyncGenerator<Reply, void> {
  const { addresses, user, password, tls } = target;
  const login = password === undefined ? undefined : { user, password };
  const entry = { login, tls, timeoutMs: target.timeoutMs / addresses.length, signal: world.signal };
  for (const [index, text] of addresses.entries()) {
    const address = parseRedisAddress(text);
    invariant(address, 'the settings have been checked');
    let hasAnswered = false;
    try {
      for await (const reply of world.repliesTo(args, { ...address, ...entry })) {
        hasAnswered = true;
        yield unlessRefused(reply);
      }
      return;
    } catch (error) {
      if (hasAnswered || index === addresses.length - 1 || !(error instanceof UnreachableError)) throw error;
    }
  }
}

function unlessRefused(reply: Reply): Reply {
  if (reply instanceof Failure) throw errorOf({ kind: 'refused', text: reply.text });
  return reply;
}

/** Like `repliesOf`, for a command with a single reply. */
export async function replyOf(args: Args, target: ConnectionTarget, world: Connector): Promise<Reply> {
  for await (const reply of repliesOf(args, target, world)) return reply;
  throw new AbortedError(true);
}
