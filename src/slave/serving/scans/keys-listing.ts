/**
 * Keeps KEYS atomic although it waits for the disk between pages: the reply shows the state at its last page.
 *
 *     page ─ wait ─ page ─ wait ─ page ─► the keys found, corrected by what the logs have committed during the waits
 *
 * A replaced table, a SWAPDB or a change of ownership affects keys that no log entry names, so KEYS must then restart.
 */
import { databaseOf, key, type Key, keyBytes, nameOf, type Partition } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Reply } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import { keysOfRing, tooManyKeys } from '../../../redis/commands/key-listing.ts';
import type { ScatterGather } from '../../../redis/commands/scatter-gather.ts';
import { isGone } from '../../../redis/keyspace/field-times.ts';
import { replyBytesMax, gatheredBytesOf } from '../../../redis/keyspace/result-budget.ts';
import { maySee, type User } from '../../../redis/keyspace/rights.ts';
import { effectsOf } from '../../log/entry.ts';
import type { LoggedEffect } from '../../log/patch.ts';
import type { Position } from '../../log/position.ts';
import { clockOf, type Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import type { Table } from '../../tables/tables.ts';

/** What a KEYS asks for. */
export interface WantedKeys {
  readonly database: number;
  readonly isWanted: (name: Key) => boolean;
  readonly beginAgain: () => ScatterGather;
}

export function keysAskedBy(
  { user, database }: { readonly user: User | undefined; readonly database: number },
  [, pattern = EMPTY]: readonly Buffer[],
  partitions: number,
): WantedKeys {
  const match = pattern.toString('latin1');
  const matches = matcherOf(match);
  const isVisible = (name: string): boolean => user === undefined || maySee(user, name, database);
  return {
    database,
    isWanted: (name) => matches(name) && isVisible(name),
    beginAgain: () => keysOfRing(match, { partitions, database, isVisible }),
  };
}

/** The state of an owned partition when the command last read a page. */
interface Seen {
  readonly table: Table;
  /** The number under which the database is stored. */
  readonly stored: number | undefined;
  readonly applied: Position;
}

export function isElsewhere(state: State, partition: Partition): boolean {
  const configuration = state.view?.configurations[partition];
  const isOurs = configuration?.members[0]?.slave === state.host.self.slave;
  const replica = state.replicas[partition];
  return !isOurs && replica?.role.kind !== 'owner';
}

export class KeysListing {
  readonly #state: State;
  readonly #wanted: WantedKeys;
  #seen: ReadonlyMap<Replica, Seen>;
  /** Whether each wanted key that was written meanwhile exists now. */
  readonly #written = new KeyMap<boolean>();
  /** The bytes left for `#written`, which may grow to the maximum size of a reply. */
  #room = replyBytesMax();

  /** Must be created in the same turn as the first page is read. */
  constructor(state: State, wanted: WantedKeys) {
    this.#state = state;
    this.#wanted = wanted;
    this.#seen = this.#seenNow();
  }

  /** Reads the writes committed during a wait. Returns false if the pages read so far are invalid. */
  catchUp(now: Instant): boolean {
    const before = this.#seen;
    this.#seen = this.#seenNow();
    if (before.size !== this.#seen.size) return false;
    for (const [replica, { table, stored }] of this.#seen) {
      const seen = before.get(replica);
      if (seen?.table !== table || seen.stored !== stored || !replica.log.has(seen.applied)) return false;
      this.#readLog(replica, seen, now);
    }
    return this.#room >= 0;
  }

  /** Corrects `found`, the keys from the pages, by the writes committed since. */
  corrected(found: Reply): Reply {
    if (!Array.isArray(found) || this.#written.size === 0) return found;
    // The reply of KEYS is a list of names.
    const names = (found as readonly Buffer[]).filter((name) => {
      noteProgress();
      return !this.#written.has(key(name));
    });
    for (const [name, exists] of this.#written) {
      noteProgress();
      if (exists) names.push(keyBytes(name));
    }
    return gatheredBytesOf(names) > replyBytesMax() ? tooManyKeys : names;
  }

  #seenNow(): ReadonlyMap<Replica, Seen> {
    const seen = new Map<Replica, Seen>();
    for (const replica of this.#state.replicas) {
      if (replica === undefined || isElsewhere(this.#state, replica.partition)) continue;
      const { table } = replica;
      const stored = table.databaseMap?.stored(this.#wanted.database);
      seen.set(replica, { table, stored, applied: table.applied });
    }
    return seen;
  }

  #readLog(replica: Replica, { table, stored, applied }: Seen, now: Instant): void {
    for (let seq = applied.seq + 1; seq <= table.applied.seq; seq += 1) {
      const entry = replica.log.entryAt(seq);
      for (const effect of entry === undefined ? [] : effectsOf(entry)) {
        noteProgress();
        if (databaseOf(effect.key) === stored) this.#note(effect, replica, now);
      }
    }
  }

  #note(effect: LoggedEffect, replica: Replica, now: Instant): void {
    const name = nameOf(effect.key);
    if (!this.#wanted.isWanted(name)) return;
    if (!this.#written.has(name)) this.#room -= gatheredBytesOf([keyBytes(name)]);
    const exists =
      effect.kind !== 'delete' && !isGone({ isCollection: false, ...effect }, clockOf(replica, now));
    this.#written.set(name, exists);
  }
}
