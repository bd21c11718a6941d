/** What a search needs of its gateway, and the requests that it sends to slaves. */
import { type Partition, partition as partitionAt } from '../../common/ids.ts';
import type { MemoryAccount } from '../../common/memory/account.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { until } from '../../common/task.ts';
import type { Prng } from '../../common/util/prng.ts';
import type { View } from '../../common/view.ts';
import { decoded } from '../../common/wire/layout.ts';
import { invalidReply } from '../../redis/commands/scatter-gather.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import type { SearchState } from '../../redis/search/commands/search-state.ts';
import type { Asker } from '../../redis/search/commands/target.ts';
import { CATALOG, type Catalog } from '../../redis/search/ring/messages.ts';
import type { ScatterGatherHost } from '../commands/scatter-gather-runner.ts';
import type { Routed } from '../routing.ts';
import type { SearchTask } from './search-task.ts';

export interface SearchGateway extends ScatterGatherHost {
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
  view(): View | undefined;
}

/** Whose requests these are. */
export interface Sender {
  readonly gateway: SearchGateway;
  readonly client: number;
}

/** One command of a client. */
export interface Search extends Sender, Asker {
  readonly args: readonly Buffer[];
  readonly database: number;
  readonly protocol: 2 | 3;
  readonly state: SearchState;
  readonly random: Prng;
  /** No other command at this gateway has it. */
  readonly token: string;
  /** Returns an account that is closed when the command ends. */
  account(): MemoryAccount;
  /**
   * Waits for a turn of the event loop, for a moment, or ever longer. It also waits while CLIENT PAUSE holds the command.
   * Calls `then` with the error that ends the command, if any.
   */
  pause(length: 'turn' | 'poll' | 'backoff', then: (error: Failure | undefined) => void): void;
  /** From now on, an error of the command must not claim that nothing was done. */
  noteDeletion(): void;
  /** Runs a command on keys or on the catalog, as the client would. */
  run(args: readonly Buffer[], then: (reply: Reply) => void): void;
}

type Unnumbered<One> = One extends unknown ? Omit<One, 'request'> : never;

export function ask(
  { gateway, client }: Sender,
  routed: Unnumbered<Routed>,
  then: (reply: Reply) => void,
): void {
  const request = gateway.expect({ answer: then, answerRaw: (raw) => then(decodeReply(raw)) });
  gateway.ask(client, [{ request, ...routed }]);
}

/** A request that goes through the partition's lane, and so is sent again after a failover. */
export const inLane = (
  partition: Partition,
  write: boolean,
  args: readonly (Buffer | string)[],
): Unnumbered<Routed> => ({
  kind: 'single',
  partition,
  write,
  isForOwner: true,
  bytes: encodeCommand(['PIAZZA', ...args]),
});

export function checked(reply: Reply): Reply {
  if (reply instanceof Failure) throw new CommandError(reply);
  return reply;
}

/** Reads the definition of one index, or of all, at the owner of partition 0. */
export function* catalogOf(sender: Sender, name?: Buffer): SearchTask<Catalog> {
  const request = inLane(partitionAt(0), false, name === undefined ? ['INDEXES'] : ['INDEXES', name]);
  const reply = checked(yield* until<Reply>((then) => ask(sender, request, then)));
  const catalog = Buffer.isBuffer(reply) ? decoded(CATALOG, Buffer.from(reply)) : undefined;
  if (catalog === undefined) throw new CommandError(invalidReply);
  return catalog;
}
