/**
 * Which unreachable voters (keepers) keep their vote: those of coordination servers, while fewer are here than the list
 * names (J15).
 *
 * The journal names directories, and not what runs in them. So a server remembers who has left it. Of a keeper that was
 * away when it started it knows nothing, and takes it for a coordination server unless all missing ones are accounted for.
 */
import type { StoreId } from '../../common/ids.ts';
import { keepersOf, type List } from '../../common/journal/votes.ts';
import { type Caller, isServer } from './callers.ts';
import type { Seat } from './seats.ts';

export interface Presence {
  /** Who has votes. */
  readonly lists: readonly List[];
  /** The directories that could keep the journal now, our own among them. */
  readonly seats: readonly Seat[];
  /** The other coordination servers that attend. */
  readonly servers: readonly Caller[];
  /** How many coordination servers the list names. */
  readonly listed: number;
}

export class AbsentKeepers {
  /** As each last called. Only those with a vote, so there are few. */
  readonly #left = new Map<StoreId, Caller>();

  /** The link of a caller has ended. */
  left(caller: Caller, lists: readonly List[]): void {
    if (caller.keeper !== undefined) this.#left.set(caller.keeper.store, caller);
    const keepers = keepersOf(lists);
    for (const keeper of this.#left.keys()) if (!keepers.has(keeper)) this.#left.delete(keeper);
  }

  get callers(): readonly Caller[] {
    return [...this.#left.values()];
  }

  /** The seats that are kept for coordination servers. */
  seatsOf({ lists, seats, servers, listed }: Presence): readonly Seat[] {
    const missing = listed - seats.filter((seat) => seat.isServer).length;
    if (missing <= 0) return [];
    const away = [...keepersOf(lists)].filter((keeper) => !seats.some((seat) => seat.keeper === keeper));
    const isReplaced = (keeper: StoreId): boolean =>
      servers.some(({ name }) => name === this.#left.get(keeper)?.name);
    const sure = away.filter((keeper) => this.#wasServer(keeper) && !isReplaced(keeper));
    // A name proves little: behind NAT several servers may have the same.
    const possible = away.filter((keeper) => !this.#left.has(keeper) || this.#wasServer(keeper));
    return (sure.length >= missing ? sure : possible).map((keeper) => ({
      keeper,
      machine: this.#left.get(keeper)?.machine ?? keeper,
      zone: this.#left.get(keeper)?.zone,
      isServer: true,
      isLeaving: false,
      isAway: true,
    }));
  }

  #wasServer(keeper: StoreId): boolean {
    const caller = this.#left.get(keeper);
    return caller !== undefined && isServer(caller);
  }
}
