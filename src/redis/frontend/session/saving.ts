/**
 * SAVE, BGSAVE, BGREWRITEAOF and LASTSAVE. `piazza-server` and `coordination-server` write dumps (`redis/frontend/saving`).
 *
 * Invariant: a dump starts only after the client's earlier commands are answered, so it includes their writes.
 */
import { Failure, type Reply, Simple } from '../../../common/reply.ts';
import { syntaxError } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import type { InfoField } from '../info/info.ts';
import { type Suspendable, suspendUntilReply } from '../../resp/suspension/suspended-command.ts';

/** Whether SHUTDOWN asks for a last dump. If undefined, the `save` setting decides. */
export type LastDump = 'save' | 'nosave' | undefined;

export interface Saving {
  /** In seconds since 1970. */
  readonly lastSave: number;
  /** The fields for `INFO persistence`. */
  readonly info: readonly InfoField[];
  save(then: (reply: Reply) => void): void;
  saveInBackground(): Reply;
  cancel(): Reply;
  rewrite(): Reply;
  /** Writes a final dump if one is required. `then` gets false if that failed. */
  beforeShutdown(lastDump: LastDump, then: (isDone: boolean) => void): void;
}

type DumpCommand = (
  args: readonly Buffer[],
  _: unknown,
  deps: { readonly saving?: Saving | undefined },
) => Reply;

const notHere = (name: string): Failure =>
  new Failure(`ERR unknown command '${name}': a slave writes no dumps, so send this to a gateway`);

export const asksForDump = (name: string): boolean =>
  name === 'save' || name === 'bgsave' || name === 'bgrewriteaof';

const SCHEDULED: ReadonlyMap<string, Simple> = new Map([
  ['Background saving started', new Simple('Background saving scheduled')],
  [
    'Background append only file rewriting started',
    new Simple('Background append only file rewriting scheduled'),
  ],
]);

/**
 * In a transaction, Redis replies that a dump is "scheduled" instead of "started". Here, too, it begins after the
 * transaction.
 */
export const asQueued = (name: string, reply: Reply): Reply =>
  asksForDump(name) && reply instanceof Simple ? (SCHEDULED.get(reply.text) ?? reply) : reply;

/** SAVE. It blocks only its own client. */
export function save(
  client: Suspendable & { reply(reply: Reply): void; defer(): Ticket },
  saving: Saving | undefined,
): void {
  if (saving === undefined) return client.reply(notHere('save'));
  const ticket = suspendUntilReply(client, client.defer());
  saving.save((reply) => ticket.answer(reply));
}

/** `BGSAVE [SCHEDULE | CANCEL]`. SCHEDULE has no effect, because only another dump can block a BGSAVE here. */
export const bgsave: DumpCommand = ([, arg, ...more], _, { saving }) => {
  if (saving === undefined) return notHere('bgsave');
  if (more.length > 0) return syntaxError;
  if (arg === undefined || isKeyword(arg, 'schedule')) return saving.saveInBackground();
  return isKeyword(arg, 'cancel') ? saving.cancel() : syntaxError;
};

export const bgrewriteaof: DumpCommand = (_, __, { saving }) => saving?.rewrite() ?? notHere('bgrewriteaof');

export const lastsave: DumpCommand = (_, __, { saving }) => saving?.lastSave ?? 0;
