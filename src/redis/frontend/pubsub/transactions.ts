/**
 * PUBLISH inside MULTI. It normally runs on the client's server, after the partition owner has run the commands on
 * keys. Scripts, however, publish from the owner. So to keep messages in order, a PUBLISH that precedes a script must
 * also run at the owner.
 */
import type { Message } from '../../../common/pubsub.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { invariant } from '../../../common/invariant.ts';
import type { CommandNames } from '../../commands/command-names.ts';
import { type CommandSpec, commandOf } from '../../commands/registry.ts';
import { isScript } from '../scripting/script-args.ts';
import { isOnKeys, type Queued, type Step } from '../transactions/transaction.ts';

const EVAL = Buffer.from('EVAL');

/** A script that runs its arguments as a command. Owners of every version support this way of publishing. */
const AT_OWNER = [EVAL, Buffer.from('return redis.call(unpack(ARGV))'), Buffer.from('0')];

export const isPublish = ({ name }: CommandSpec): boolean => name === 'publish' || name === 'spublish';

/** The message of a PUBLISH or SPUBLISH command. */
export const messageIn = (
  { name }: CommandSpec,
  [, channel = EMPTY, payload = EMPTY]: readonly Buffer[],
): Message => ({
  isShard: name === 'spublish',
  channel,
  payload,
});

/** Rewrites a transaction step so that its messages are published in the order of its commands. */
export function withMessagesInOrder(step: Step, names: CommandNames): Step {
  if (step.kind !== 'execute' || step.all === undefined) return step;
  const lastScript = step.all.findLastIndex(({ spec }) => isScript(spec));
  if (lastScript === -1) return step;
  const all = step.all.map((one, index) =>
    index < lastScript && isPublish(one.spec) ? atOwner(one, names) : one,
  );
  return { ...step, all, commands: all.filter(isOnKeys) };
}

/**
 * Wraps a PUBLISH in a script, so that it runs at the owner. The script must use the command name that clients use
 * (S6).
 */
function atOwner({ spec: { name }, args, database = 0 }: Queued, names: CommandNames): Queued {
  const spec = commandOf(EVAL);
  invariant(spec !== undefined, 'EVAL is a command');
  return { spec, args: [...AT_OWNER, Buffer.from(names.nameOf(name), 'latin1'), ...args.slice(1)], database };
}
