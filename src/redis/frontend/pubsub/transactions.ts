/**
 * PUBLISH inside MULTI. In a transaction that writes or has a script, the owner publishes, as it does for a script (M5).
 * So the messages keep their order, and are not lost if the client's server dies after the commit. In any other
 * transaction the client's server publishes, once the owner has run the commands on keys.
 */
import type { Message } from '../../../common/pubsub.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import { invariant } from '../../../common/invariant.ts';
import type { CommandNames } from '../../commands/command-names.ts';
import { type CommandSpec, commandOf } from '../../commands/registry.ts';
import { isScript } from '../scripting/script-args.ts';
import { isOnKeys, type Queued, type Step } from '../transactions/transaction.ts';

const EVAL = Buffer.from('EVAL');

/** The script by which an owner publishes. It runs its arguments as a command. */
const PUBLISHING = Buffer.from("return redis.call(unpack(ARGV)) -- a transaction's message");

export const PUBLISHING_SHA = sha1(PUBLISHING);

const NO_KEYS = Buffer.from('0');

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

const isSubscribing = ({ spec }: Queued): boolean => spec.name.endsWith('subscribe');

export const mayPublishAtOwner = (all: readonly Queued[]): boolean =>
  all.some(({ spec }) => isScript(spec)) ||
  (all.some(({ spec }) => isPublish(spec)) && all.some(({ spec }) => spec.kind === 'write'));

/**
 * Rewrites a transaction step so that the owner publishes its messages, if it must. A transaction that changes its
 * client's subscriptions must deliver between those changes, so its owner gets only the messages before a script.
 */
export function withMessagesAtOwner(step: Step, names: CommandNames): Step {
  if (step.kind !== 'execute' || step.all === undefined || !mayPublishAtOwner(step.all)) return step;
  const end = step.all.some(isSubscribing) ? step.all.findLastIndex(({ spec }) => isScript(spec)) : Infinity;
  const all = step.all.map((one, place) => (place < end && isPublish(one.spec) ? atOwner(one, names) : one));
  return { ...step, all, commands: all.filter(isOnKeys) };
}

/** The messages of these commands. */
export const messagesIn = (all: readonly Queued[]): readonly Message[] =>
  all.filter(({ spec }) => isPublish(spec)).map(({ spec, args }) => messageIn(spec, args));

/**
 * Wraps a PUBLISH in a script, so that it runs at the owner. The script must use the command name that clients use
 * (S6).
 */
function atOwner(sent: Queued, names: CommandNames): Queued {
  const spec = commandOf(EVAL);
  invariant(spec !== undefined, 'EVAL is a command');
  const name = Buffer.from(names.nameOf(sent.spec.name), 'latin1');
  return {
    spec,
    sent,
    args: [EVAL, PUBLISHING, NO_KEYS, name, ...sent.args.slice(1)],
    database: sent.database ?? 0,
  };
}
