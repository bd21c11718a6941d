/** What a gateway needs from the slave in its own process to hand it commands without a connection (`gateway/direct/direct.ts`). */
import type { KeyChange } from '../../common/key-change.ts';
import type { Mark } from '../../common/mark.ts';
import type { Reply } from '../../common/reply.ts';
import type { Input, Output } from '../../common/wire/in-place.ts';
import type { Command, Wait } from '../blocking/wait.ts';
import type { CommandSpec } from '../commands/registry.ts';
import type { Ticket } from '../protocol/answer-queue.ts';
import type { Request } from '../protocol/request.ts';
import type { Protocol } from '../protocol/writer.ts';
import type { User } from '../users/rights.ts';
import type { CommandFigures } from './info/command-figures.ts';
import type { OwnerStep } from './transactions/transaction.ts';

/** What a connection must be able to do. Its answers are sent in the order of the commands. */
export interface Answering {
  /** The client has said READONLY. */
  readonly readOnly: boolean;
  /** In which its commands run. */
  readonly database: number;
  /** As whom. Undefined: it may do everything. */
  readonly user?: User | undefined;
  /** `CLIENT NO-TOUCH` */
  readonly isNoTouch?: boolean;
  /** That of its present command. */
  readonly mark?: Mark | undefined;
  /** In which version of RESP its present command is answered. */
  readonly protocol: Protocol;
  readonly open?: { isForMany: boolean };
  /** The number of the current command on this connection. */
  readonly nextAnswer: number;
  /** Instead of a large reply to a read. True: the command is held back, and comes again. */
  awaitsRoom?(bytes: number): boolean;
  reply(reply: Reply): void;
  defer(): Ticket;
}

/** A connection that can wait for the disk. */
export interface ColdClient {
  readonly user?: User | undefined;
  readonly database: number;
  readonly isForReads?: boolean;
  readonly isFromServer?: boolean;
  readonly isClosing?: boolean;
  holdBack(): void;
  letGo(): void;
}

/** One client at the slave. Each command is answered or deferred during the call. */
export interface LocalClient {
  command(spec: CommandSpec, args: readonly Buffer[]): void;
  transaction(step: OwnerStep): void;
  /** Begins the wait of a blocking command. Returns what withdraws it. */
  wait(command: Command, wait: Wait): () => void;
  /** Takes a plain SET from the bytes in which it came. It asks `accept` first. Returns whether it did. */
  takeInPlace(input: Input, accept: (args: readonly Buffer[], size: number) => boolean): boolean;
}

/** Answers plain reads from the bytes in which they came. */
export interface LocalReads {
  readonly lastCommand: string;
  /** Returns how many it has answered. */
  answer(input: Input, output: Output, protocol: Protocol): number;
}

/** The cluster has one partition. */
export interface LocalSlave {
  /** Whether it owns the partition and holds its leases. `isFollowerEnough`: or may read it as a follower. */
  serves(isFollowerEnough: boolean): boolean;
  /** As in `RoleCommands`. */
  awaitsDisk?(connection: ColdClient, requests: readonly Request[]): boolean;
  clientOf(connection: Answering): LocalClient;
  readsFor(figures: CommandFigures): LocalReads;
  /** Whether clients of the gateway want to hear which keys change. */
  listen(isWanted: boolean): void;
  /** Hears them meanwhile. Set by the gateway. */
  onChanges: (changes: readonly KeyChange[]) => void;
  /** Ends these watches. Returns whether it had all of them. */
  unwatch(numbers: readonly number[]): boolean;
  atTurnEnd(then: () => void): void;
}
