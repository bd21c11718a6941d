/** A client's request for the state machine: checked, assigned to a partition, and with a ticket for its reply. */
import { type CommandContext, DEFAULT_CONTEXT } from '../redis/commands/context.ts';
import type { Time } from '../redis/keyspace/time.ts';
import type { Run } from '../redis/commands/registry.ts';
import type { Key, Partition, Slot } from '../common/ids.ts';
import type { Reply } from '../common/reply.ts';
import type { Once, Sender } from './log/dedup-table.ts';
import { slotsOf } from '../common/slot.ts';
import type { Write, WriteSet } from '../redis/keyspace/write-set.ts';
import type { View } from '../common/view.ts';
import type { Waiter } from './owner-state/waiters.ts';
import type { Trace } from './replication/tracing.ts';
import type { Instant, Stamp } from '../common/time.ts';

/** A read of a whole partition, such as a scan, at the given time. */
export type Look = (time: Time) => Reply;

/**
 * A step of a round that writes nothing (Y3). `read` sees all uncommitted writes. `hold` follows once the expired keys
 * that it has found are removed, and `look` gives the reply once all of that is committed.
 */
export interface HoldingStep {
  readonly kind: 'step';
  read(writeSet: WriteSet): void;
  hold(): void;
  readonly look: Look;
}

export interface KeyLocation {
  readonly partition: Partition;
  readonly slot: Slot;
  /** The keys, of which the first has given the slot. */
  readonly keys?: readonly Key[];
}

/** Identifies a write that the client itself has numbered (`PIAZZA ONCE`), so that a retry is recognised. */
export interface Own {
  readonly once: Once;
  /** The write is not executed after this time. */
  readonly until: Stamp;
}

/** A parsed client command, with its execution context. */
export interface ClientCommand extends KeyLocation {
  readonly keys: readonly Key[];
  readonly args: readonly Buffer[];
  /** Its user is the one whose permissions limit the command's scripts. */
  readonly context: CommandContext;
  readonly run: Run | { readonly kind: 'look'; readonly look: Look } | HoldingStep;
  /** Whether a gateway has sent the command, and sends it again after a refusal. */
  readonly isFromGateway?: boolean | undefined;
  /** Whether the command may need more disk space. */
  readonly grows: boolean;
  /** Set for a write that its client has numbered, in order to retry it safely. */
  readonly own?: Own | undefined;
  /**
   * Set if this is not a client's command, but a gateway's acknowledgement that it has received the replies to its
   * writes up to the sequence number `upTo`.
   */
  readonly heard?: { readonly by: Sender; readonly upTo: number } | undefined;
  /** Set for a blocking command: the waiter to queue if the command finds nothing. */
  readonly waiter?: Waiter | undefined;
  /** Set if the client has asked for a timing trace. */
  readonly trace?: Trace | undefined;
}

/** A request that needs the state machine: a write, or a read that cannot be answered at once. */
export interface Request extends ClientCommand {
  readonly ticket: number;
  /** Identifies the connection. The requests of one connection take effect in order. */
  readonly from: object;
  /**
   * When the request arrived. Its timeout counts from here. If leases have expired, only a confirmation of ownership
   * requested after this time allows a reply (P4).
   */
  readonly at: Instant;
  /** Whether this is a READONLY client's read, and this slave is a follower that may answer it. */
  readonly isAtFollower: boolean;
  /** Set for a write from a gateway, which may resend it. */
  readonly once?: Once | undefined;
  /** Whether the request follows an unfinished request of its connection, whose effects it must see. */
  readonly isBehind: boolean;
}

/** The parts of a command that are needed to evaluate a read. */
export interface ReadCommand extends Pick<
  ClientCommand,
  'partition' | 'slot' | 'keys' | 'args' | 'context' | 'trace' | 'isFromGateway'
> {
  readonly run: Run;
}

interface ViewHolder {
  readonly view: View | undefined;
}

/** A command on a partition that names no key, and needs no space. */
export const partitionCommand = <Kind extends ClientCommand['run']>(
  { view }: ViewHolder,
  partition: Partition,
  run: Kind,
  args: readonly Buffer[] = [],
): ClientCommand & { readonly run: Kind } => ({
  partition,
  slot: slotsOf(partition, view?.settings.partitions ?? 1).first,
  keys: [],
  args,
  context: DEFAULT_CONTEXT,
  run,
  grows: false,
});

export const partitionWrite = (
  state: ViewHolder,
  partition: Partition,
  write: Write,
  args?: readonly Buffer[],
): ClientCommand => partitionCommand(state, partition, { kind: 'write', write }, args);

/** Whether the command's sender can run it over several partitions if it turns out to need them (Y1). */
export const maySpan = ({ isFromGateway }: Pick<ClientCommand, 'isFromGateway'>, run: Run): boolean =>
  isFromGateway === true && run.step === undefined && (run.kind === 'read' || run.isLocal !== true);

export const isOfRound = ({ run }: Pick<ClientCommand, 'run'>): boolean =>
  run.kind === 'step' || (run.kind === 'write' && run.step !== undefined);

/** Whether the request decides or finishes a round, which no limit may stop (Y5). */
export const isSettling = ({ run }: Pick<ClientCommand, 'run'>): boolean =>
  run.kind === 'write' && run.step === 'settles';
