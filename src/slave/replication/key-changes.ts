/**
 * Collects notifications of changed keys, and of the keys read under CLIENT TRACKING (M10). They are delivered
 * in order after the commit, and collected only while there are listeners.
 *
 *     command ─► log entry and keyspace events ─► … ─► committed ─► delivered
 *
 * Keyspace events are neither logged nor replicated. A follower reports only that a key has changed, to invalidate its
 * clients' caches. So does a new owner for the entries of its predecessor. An owner that steps down before its
 * entries are committed reports that their events are lost (M12).
 */
import { isSwap, UNSWAPPED } from '../../redis/keyspace/database-map.ts';
import { addAll } from '../../common/util/add-to.ts';
import { type Epoch, isHidden, type Partition } from '../../common/ids.ts';
import { INHERITED, isReport, type KeyChange, LOST_EVENTS } from '../../common/key-change.ts';
import { effectsOf, type Entry } from '../log/entry.ts';
import type { LoggedEffect } from '../log/patch.ts';
import { type Position, samePosition } from '../log/position.ts';

interface Drafted {
  readonly at: Position;
  readonly changes: KeyChange[];
  /** Whether `changes` covers all effects of the log entry. False if there were no listeners when it was proposed. */
  isWhole: boolean;
}

const NOTHING: readonly string[] = [];

/** The partitions whose changes have listeners. */
export type WantedNotifications = 'none' | 'all';

export interface NotificationRequest {
  readonly kind: 'notifications';
  readonly wanted: WantedNotifications;
  /** `notify-keyspace-events`, if it is set. */
  readonly events?: string | undefined;
}

export class Notifications {
  /** `notify-keyspace-events` */
  events = '';
  /** Whether `events` has the classes for overwritten keys, and those for the fields of hashes. */
  wantsOverwrites = false;
  wantsFields = false;
  /** Changes in entries that are not committed yet, in order. */
  readonly #drafted = new Map<Partition, Drafted[]>();
  #told: KeyChange[] = [];

  /** Notes what a command did, in an entry that this slave proposes as the owner. */
  proposal(partition: Partition, at: Position, changes: readonly KeyChange[]): void {
    this.#draft(partition, at, changes).isWhole = true;
  }

  /**
   * Like `proposal`, for a command without effects. `at` is the last entry that it saw, or undefined if it saw only
   * committed data.
   */
  note(partition: Partition, at: Position | undefined, changes: readonly KeyChange[]): void {
    if (at === undefined) addAll(this.#told, changes);
    else if (changes.length > 0) this.#draft(partition, at, changes);
  }

  #draft(partition: Partition, { epoch, seq }: Position, changes: readonly KeyChange[]): Drafted {
    const drafted = this.#drafted.get(partition) ?? [];
    const at = { epoch, seq };
    let last = drafted.at(-1);
    if (last === undefined || !samePosition(last.at, at))
      drafted.push((last = { at, changes: [], isWhole: false }));
    addAll(last.changes, changes);
    this.#drafted.set(partition, drafted);
    return last;
  }

  /** Queues the notifications for an entry that has been committed. `ownedIn` is the present epoch, if this slave is its owner. */
  settle(entry: Entry, ownedIn: Epoch | undefined, map = UNSWAPPED): void {
    const isOwner = ownedIn !== undefined;
    const drafted = this.#draftedAt(entry.partition, entry);
    if (!(isOwner && drafted?.isWhole === true)) {
      const shown = effectsOf(entry).filter((effect) => !isHidden(effect.key) || isSwap(effect));
      addAll(this.#told, map.selectedChanges(shown.map((effect) => changeOf(effect, entry, ownedIn))));
    }
    if (drafted !== undefined)
      addAll(this.#told, isOwner ? drafted.changes : drafted.changes.filter(isReport));
  }

  /** This slave is no longer the partition's owner. Another one may still commit its entries. */
  stepDown(partition: Partition): void {
    const drafted = this.#drafted.get(partition) ?? [];
    if (drafted.some(({ changes }) => !changes.every(isReport))) this.#told.push(LOST_EVENTS);
  }

  /** Removes and returns the changes noted for this entry. Changes of earlier entries are discarded. */
  #draftedAt(partition: Partition, at: Position): Drafted | undefined {
    const drafted = this.#drafted.get(partition);
    if (drafted === undefined) return undefined;
    const next = drafted.findIndex((entry) => entry.at.seq > at.seq);
    const passed = drafted.splice(0, next === -1 ? drafted.length : next);
    return passed.find((entry) => samePosition(entry.at, at));
  }

  /** Removes and returns the notifications that are ready to send. */
  take(): readonly KeyChange[] {
    const told = this.#told;
    if (told.length > 0) this.#told = [];
    return told;
  }
}

/** The `Notifications` for a changed subscription. Reuses `before`, so that the changes noted so far are kept. */
export function notificationsFor(
  { wanted, events = '' }: NotificationRequest,
  before: Notifications | undefined,
): Notifications | undefined {
  if (wanted === 'none') return undefined;
  const notifications = before ?? new Notifications();
  notifications.events = events;
  notifications.wantsOverwrites = /[oc]/.test(events);
  notifications.wantsFields = /[STIV]/.test(events);
  return notifications;
}

/** The change by an entry without noted events. An own entry has none if it is older than the first listener. */
function changeOf({ key, kind }: LoggedEffect, { epoch }: Entry, ownedIn: Epoch | undefined): KeyChange {
  if (ownedIn === undefined) return { key, events: NOTHING };
  return { key, events: epoch < ownedIn ? INHERITED : [kind === 'delete' ? 'del' : 'set'] };
}
