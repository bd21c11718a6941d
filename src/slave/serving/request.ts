/** A client's request as the machine takes it: checked, assigned to a partition, and with a ticket for its answer. */
import type { Mark } from '../../common/mark.ts';
import type { Time } from '../../redis/keyspace/time.ts';
import type { User } from '../../redis/users/rights.ts';
import type { Run } from '../../redis/commands/registry.ts';
import type { Key, Partition, Slot } from '../../common/ids.ts';
import type { Reply } from '../../common/reply.ts';
import type { Once } from '../log/dedup-table.ts';
import { slotsOf } from '../../common/slot.ts';
import type { Write } from '../../redis/keyspace/write-set.ts';
import type { View } from '../../common/view.ts';
import type { Waiter } from './blocking/waiters.ts';
import type { Sender } from './link-order.ts';
import type { Trace } from '../replication/tracing.ts';
import type { Instant, Stamp } from '../../common/time.ts';

/** Looks at a partition as a whole, at this time. */
export type Look = (time: Time) => Reply;

export interface KeyLocation {
  readonly partition: Partition;
  readonly slot: Slot;
}

/** How a client's own write is recognised when it comes again (`PIAZZA ONCE`). */
export interface Own {
  readonly once: Once;
  /** After this time it is done no more. */
  readonly until: Stamp;
}

/** What a client asks for. */
export interface ClientCommand extends KeyLocation {
  readonly keys: readonly Key[];
  readonly args: readonly Buffer[];
  /** In which it runs; 0 if it is left out. */
  readonly database?: number | undefined;
  /** Whose scripts may do only what the user may. Undefined: they may do everything. */
  readonly user?: User | undefined;
  /** `CLIENT NO-TOUCH` */
  readonly isNoTouch?: boolean | undefined;
  /** Under which it is reported. */
  readonly mark?: Mark | undefined;
  readonly run: Run | { readonly kind: 'look'; readonly look: Look };
  /** Whether it may need more space on the disk. */
  readonly grows: boolean;
  /** For a write that its client has numbered, since it may send it again. */
  readonly own?: Own | undefined;
  /** For a gateway's word that it has the answers to its writes up to this number. Nothing else is done then. */
  readonly heard?: { readonly by: Sender; readonly upTo: number } | undefined;
  /** For a blocking command: it blocks as this waiter if it finds nothing. */
  readonly waiter?: Waiter | undefined;
  /** Defined if its client wants to know where the time goes. */
  readonly trace?: Trace | undefined;
}

/** A request that needs the machine: a write, or a read that cannot be answered at once. */
export interface Request extends ClientCommand {
  readonly ticket: number;
  /** Identifies the connection. The requests of one connection take effect in order. */
  readonly from: object;
  /**
   * When it came. Its time limit counts from here, and only questions sent after this can show that it may be answered
   * (P4).
   */
  readonly at: Instant;
  /** Whether its client reads from followers, too, and this slave is a follower that may answer. */
  readonly isAtFollower: boolean;
  /** For a write from a gateway, which may send it again. */
  readonly once?: Once | undefined;
  /** Whether it came behind an unfinished request of its own connection, whose effects it must see. */
  readonly isBehind: boolean;
}

/** What is needed to read. */
export interface Reading extends Pick<
  ClientCommand,
  'partition' | 'slot' | 'keys' | 'args' | 'database' | 'user' | 'isNoTouch' | 'mark' | 'trace'
> {
  readonly run: Run;
}

/** A write to a partition that names no key, and needs no space. */
export const partitionWrite = (
  { view }: { readonly view: View | undefined },
  partition: Partition,
  write: Write,
): ClientCommand => ({
  partition,
  slot: slotsOf(partition, view?.settings.partitions ?? 1).first,
  keys: [],
  args: [],
  run: { kind: 'write', write },
  grows: false,
});
