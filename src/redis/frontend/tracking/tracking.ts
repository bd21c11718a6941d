/**
 * Client-side caching (CLIENT TRACKING): notifies clients when keys that they have read change (protocol, M10 and M11).
 *
 *     GET colour ─► marked ─► the slave reports the read ─► … a change ─► `invalidate colour`, once ─► no longer tracked
 *
 * A command is tagged with an id (its "mark"). The slave that runs it reports reads and changes under that mark, in
 * execution order, so they can be processed here just as in Redis. If a command cannot be marked, its key arguments are
 * tracked from the moment it arrives. A `TrackingClient` is a client with tracking on.
 *
 * Invariant: no stale value stays cached after its invalidation. If changes may have been missed, clients are told to
 * flush their caches.
 */
import { type Key, nameOf } from '../../../common/ids.ts';
import { isModification, isReport, type KeyChange, RAN, READ } from '../../../common/key-change.ts';
import { isMarkOf, isScriptMark, type Mark, type Marked, markedBy, markOf } from '../../../common/mark.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isSwap } from '../../keyspace/database-map.ts';
import { isFlush } from '../../commands/generic/flush.ts';
import { bytesOf, type TrackingClient } from './tracking-client.ts';
import { TrackingClients } from './tracking-clients.ts';
import type { Client, Names } from './invalidation-queue.ts';
import { ReportSources } from './report-sources.ts';
import { TrackedKeys } from './tracked-keys.ts';

/** What tracking needs from the slave or the gateway. */
export interface TrackingHost {
  /** This server's name in marks. Undefined on a server that marks no commands. */
  name(): string | undefined;
  /** Called when a client has turned tracking on or off. */
  listen(): void;
}

/** The sender of a batch of reported changes. */
export interface Origin {
  /** The name of the reporting slave. */
  readonly source: string;
  /** Whether clients may read from replicas. If not, replicas' reports are ignored, since the owner's suffice. */
  readonly areFollowersRead: boolean;
}

export const HERE: Origin = { source: '', areFollowersRead: true };

/** Whether a command gets a mark: all writes do, and so do the reads of a client that tracks. */
const isMarked = (spec: CommandSpec, trackingClient: TrackingClient | undefined): boolean =>
  spec.kind === 'write' ||
  spec.name === 'exec' ||
  isFlush(spec) ||
  (trackingClient !== undefined && spec.kind === 'read');

export class Tracking {
  host: TrackingHost = { name: () => undefined, listen: () => undefined };
  readonly trackingClients = new TrackingClients((count) => {
    // With no tracking clients, changes are not reported, so entries would never leave the table.
    if (count === 0) this.#table.clear();
    this.host.listen();
  });
  readonly #table = new TrackedKeys();
  readonly #sources = new ReportSources();
  /** The tracking clients that have invalidations to send. */
  readonly #told = new Set<TrackingClient>();
  /** The number of the latest command. */
  #commands = 0;

  /** Whether any client wants to know about changes. */
  get isFollowed(): boolean {
    return this.trackingClients.size > 0;
  }

  /** The numbers of tracked keys, of their readers, and of BCAST prefixes, for INFO. */
  get totals(): { readonly keys: number; readonly items: number; readonly prefixes: number } {
    return { keys: this.#table.size, items: this.#table.items, prefixes: this.trackingClients.prefixes };
  }

  /** `tracking-table-max-keys` */
  limitTo(keysMax: number): void {
    this.#table.keysMax = keysMax;
    this.#evict();
  }

  /**
   * Called before each command runs. Returns the command's mark, if any. With `isByName`, the command is not marked,
   * and its key arguments are tracked instead.
   */
  notice(client: Client, spec: CommandSpec, args: readonly Buffer[], isByName = false): Mark | undefined {
    this.#evict();
    const number = (this.#commands += 1);
    const server = isByName ? undefined : this.host.name();
    const trackingClient = this.trackingClients.get(client.id);
    const named = trackingClient?.take(spec, args);
    const isTracked = named !== undefined;
    trackingClient?.outbox.begin(number, server === undefined && isTracked);
    if (server === undefined) {
      this.#noteNamed(client.id, named);
      return undefined;
    }
    return isMarked(spec, trackingClient)
      ? markOf({ server, client: client.id, number, isTracked })
      : undefined;
  }

  #noteNamed(id: number, named: (() => readonly Key[]) | undefined): void {
    for (const key of named?.() ?? []) this.#note(id, key);
  }

  /** Handles the reads and changes that a slave reports. */
  changed(changes: readonly KeyChange[], origin = HERE): void {
    const server = this.host.name();
    let mark: Mark | undefined;
    let marked: Marked | undefined;
    for (const change of changes) {
      noteProgress();
      if (change.by !== mark) marked = isMarkOf(change.by, server) ? markedBy(change.by) : undefined;
      mark = change.by;
      const [event] = change.events;
      if (marked !== undefined && isReport(change)) this.#onReport(change, marked, origin);
      else if (event === undefined ? origin.areFollowersRead : isModification(change))
        this.#onChange(change, marked, origin);
    }
    this.#send();
  }

  /**
   * Handles a marked command that was answered without a report. Its reads are unknown, so flush the client's cache.
   */
  unreported(mark: Mark): void {
    const { client, number, isTracked } = markedBy(mark);
    const trackingClient = isTracked ? this.trackingClients.get(client) : undefined;
    if (trackingClient === undefined) return;
    trackingClient.outbox.ran(number);
    this.#tell(trackingClient, undefined);
    this.#send();
  }

  /** Treats a marked command, which no slave will report, as run now. Its client's later commands must wait for it. */
  ranUnreported(mark: Mark): void {
    const { client, number } = markedBy(mark);
    this.trackingClients.get(client)?.outbox.ran(number);
  }

  /** Tells all clients to drop their caches, because changes may have been missed. */
  forgetAll(): void {
    this.#forgetAll();
    this.#send();
  }

  /** Handles the loss of a redirect target at another machine. Invalidations for it may have been lost. */
  loseTarget(id: number): void {
    for (const trackingClient of this.trackingClients.loseTarget(id)) this.#tell(trackingClient, undefined);
    this.#send();
  }

  #onReport({ key, events: [event] }: KeyChange, marked: Marked, origin: Origin): void {
    const trackingClient = this.trackingClients.get(marked.client);
    if (event === READ[0]) this.#onRead(nameOf(key), marked, origin);
    else if (event === RAN[0]) trackingClient?.ran(marked.number);
    else if (trackingClient !== undefined) trackingClient.lastBlocked = marked.number;
  }

  #onRead(key: Key, { client, number }: Marked, { source }: Origin): void {
    const trackingClient = this.trackingClients.get(client);
    if (trackingClient !== undefined && this.#sources.mayBeOvertaken(key, source, number))
      this.#tell(trackingClient, [bytesOf(key)]);
    else this.#note(client, key);
  }

  #note(id: number, key: Key): void {
    noteProgress();
    const mode = this.trackingClients.get(id)?.mode;
    if (mode !== undefined && mode !== 'bcast') this.#table.note(key, id);
  }

  #onChange(change: KeyChange, marked: Marked | undefined, { source }: Origin): void {
    if (isSwap(change)) return this.#forgetAll();
    const key = nameOf(change.key);
    const writer = marked && this.trackingClients.get(marked.client);
    const spared = writer?.isNoLoop === true ? writer : undefined;
    this.#sources.noteChange(key, source, this.#commands);
    this.#invalidate(key, spared);
    // As in Valkey, BCAST with NOLOOP does not suppress invalidations for the writes of a client's own scripts.
    const author = isScriptMark(change.by) ? undefined : spared;
    for (const trackingClient of this.trackingClients.broadcast) {
      if (trackingClient === author) trackingClient.spare(key);
      else if (trackingClient.gather(key)) this.#told.add(trackingClient);
    }
  }

  #invalidate(key: Key, spared?: TrackingClient): void {
    for (const id of this.#table.take(key)) {
      const trackingClient = this.trackingClients.get(id);
      // A client that has since switched to `bcast` is told only of keys with its prefixes.
      if (trackingClient !== undefined && trackingClient !== spared && trackingClient.mode !== 'bcast')
        this.#tell(trackingClient, [bytesOf(key)]);
    }
  }

  /**
   * Evicts keys beyond the limit. Call it only between commands: a read's reply must be queued before an invalidation
   * can follow it.
   */
  #evict(): void {
    for (let key = this.#table.surplus(); key !== undefined; key = this.#table.surplus()) {
      noteProgress();
      this.#invalidate(key);
    }
    this.#send();
  }

  #forgetAll(): void {
    this.#table.clear();
    for (const trackingClient of this.trackingClients.all()) this.#tell(trackingClient, undefined);
  }

  #tell(trackingClient: TrackingClient, names: Names): void {
    trackingClient.outbox.add(names);
    this.#told.add(trackingClient);
  }

  #send(): void {
    if (this.#told.size === 0) return;
    const told = [...this.#told];
    this.#told.clear();
    for (const trackingClient of told) trackingClient.send();
  }
}
