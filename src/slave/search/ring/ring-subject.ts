/**
 * Ties the saved indexes of a ring's slave to the logs of its tables (protocol, Q20). A partition whose log cannot tell
 * what has changed is read again, and the rest of the saved index is still used.
 */
import { type Partition, partition as partitionAt } from '../../../common/ids.ts';
import type { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { Replica } from '../../replication/replica.ts';
import type { Table } from '../../tables/tables.ts';
import type { Recovery, Subject } from '../cache/cache-context.ts';
import {
  idleOriginOf,
  isAging,
  isStillAt,
  type Origin,
  originOf,
  visitChanges,
  type Visitor,
} from '../cache/log-origin.ts';

/** A table from when the indexes begin to cover it until it leaves. */
export interface Covered {
  readonly replica: Replica;
  readonly table: Table;
  /** The stored number of database 0. If that changes, the table leaves and comes again. */
  readonly database: number;
  isScanned: boolean;
}

interface Tables {
  readonly manager: IndexManager;
  readonly isSettled: boolean;
  /** The tables as they are now, by partition. */
  review(): readonly (Covered | undefined)[];
  readAgain(partition: Partition): void;
}

/** One of many logs is nearly always about to lose its origin, so origins are renewed at most this often. */
const RENEWAL_MS = 1_000;

export class RingSubject implements Subject {
  readonly manager: IndexManager;
  readonly identity = 'ring';
  readonly #tables: Tables;
  readonly #now: () => number;
  #renewalAt = -Infinity;

  constructor(tables: Tables, now: () => number) {
    this.manager = tables.manager;
    this.#tables = tables;
    this.#now = now;
  }

  isCurrent(): boolean {
    return true;
  }

  origins(): readonly Origin[] | undefined {
    const covered = this.#tables.review().filter((one) => one !== undefined);
    return this.#tables.isSettled
      ? covered.map(({ replica }) => originOf(replica) ?? idleOriginOf(replica))
      : undefined;
  }

  isAging(origins: readonly Origin[]): boolean {
    if (this.#now() < this.#renewalAt) return false;
    this.#renewalAt = this.#now() + RENEWAL_MS;
    const covered = this.#tables.review();
    const isOld = (origin: Origin): boolean => {
      const replica = covered[origin.partition]?.replica;
      return replica?.table.incarnation !== origin.incarnation || isAging(origin, replica);
    };
    return origins.length !== covered.filter((one) => one !== undefined).length || origins.some(isOld);
  }

  visitChanges(origins: readonly Origin[], visit: Visitor): Recovery {
    const covered = this.#tables.review();
    const known = new Map<number, Covered>();
    for (const origin of origins) {
      const one = covered[origin.partition];
      if (
        one !== undefined &&
        (isStillAt(origin, one.replica) || visitChanges(origin, one.replica, one.database, visit))
      )
        known.set(origin.partition, one);
    }
    return { onLoaded: () => this.#readUnknown(origins, known) };
  }

  /** A table may also have come or left while the index was loaded. */
  #readUnknown(origins: readonly Origin[], known: ReadonlyMap<number, Covered>): void {
    const covered = this.#tables.review();
    const partitions = [...origins, ...covered.flatMap((one) => one?.table ?? [])].map(
      ({ partition }) => partition,
    );
    for (const partition of new Set(partitions))
      if (covered[partition] === undefined || known.get(partition) !== covered[partition])
        this.#tables.readAgain(partitionAt(partition));
  }
}
