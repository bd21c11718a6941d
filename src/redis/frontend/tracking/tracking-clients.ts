/** A dispatcher's clients that have tracking on, and the CLIENT subcommands that control tracking. */
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { syntaxError } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { descriptionOf, TrackingClient } from './tracking-client.ts';
import type { Client, RemoteTarget, Target } from './invalidation-queue.ts';
import { type TrackingOptions, trackingOptionsOf } from './tracking-options.ts';

type Identified = Pick<Client, 'id'>;

export class TrackingClients {
  remoteTargetOf: (id: number) => RemoteTarget | undefined = () => undefined;
  /** The tracking clients in BCAST mode, which are told of all keys with their prefixes. */
  readonly broadcast = new Set<TrackingClient>();
  /** All tracking clients, by client id. */
  readonly #all = new Map<number, TrackingClient>();
  /** The tracking clients that redirect their invalidations, by the id of the target. */
  readonly #byTarget = new Map<number, Set<TrackingClient>>();
  readonly #onCount: (count: number) => void;

  /** `onCount` is called with the number of tracking clients whenever it may have changed. */
  constructor(onCount: (count: number) => void) {
    this.#onCount = onCount;
  }

  get size(): number {
    return this.#all.size;
  }

  /** The number of distinct BCAST prefixes. */
  get prefixes(): number {
    const prefixes = new KeyMap<true, string>();
    for (const trackingClient of this.broadcast)
      for (const prefix of trackingClient.prefixes.all) {
        noteProgress();
        prefixes.set(prefix, true);
      }
    return prefixes.size;
  }

  get(id: number): TrackingClient | undefined {
    return this.#all.get(id);
  }

  all(): Iterable<TrackingClient> {
    return this.#all.values();
  }

  /** Whether this client gets invalidations, its own or those of others. */
  isTold({ id }: Identified): boolean {
    return this.#all.has(id) || this.#byTarget.has(id);
  }

  /** `CLIENT TRACKING ON | OFF …`. `sessionOf` gives this machine's client with an id, for REDIRECT. */
  follow(args: readonly Buffer[], client: Client, sessionOf: (id: number) => Client | undefined): Reply {
    const find = (id: number): Target | undefined => sessionOf(id) ?? this.remoteTargetOf(id);
    const options = trackingOptionsOf(args.slice(3), (id) => find(id) !== undefined);
    if (options instanceof Failure) return options;
    const arg = args[2] ?? EMPTY;
    if (isKeyword(arg, 'on'))
      return this.#begin(client, options, options.redirect === 0 ? client : find(options.redirect));
    if (!isKeyword(arg, 'off')) return syntaxError;
    this.#remove(client);
    return OK;
  }

  /** `CLIENT CACHING YES | NO` */
  choose([, , arg = EMPTY]: readonly Buffer[], { id }: Identified): Reply {
    return this.#all.get(id)?.choose(arg) ?? noTracking;
  }

  /** `CLIENT GETREDIR` */
  redirectionOf({ id }: Identified): number {
    return this.#all.get(id)?.outbox.redirect ?? -1;
  }

  /** `CLIENT TRACKINGINFO` */
  describe({ id }: Identified): Reply {
    return descriptionOf(this.#all.get(id));
  }

  /** Forgets a connection that has closed or was reset. */
  forget(client: Identified): void {
    this.#remove(client);
    this.loseTarget(client.id);
  }

  /** Removes a client as a redirect target. Returns the tracking clients that redirected to it. */
  loseTarget(id: number): readonly TrackingClient[] {
    const trackingClients = [...(this.#byTarget.get(id) ?? [])];
    for (const { outbox } of trackingClients) outbox.target = undefined;
    this.#byTarget.delete(id);
    return trackingClients;
  }

  #begin(client: Client, options: TrackingOptions, target: Target | undefined): Reply {
    const trackingClient = this.#all.get(client.id) ?? new TrackingClient(client);
    const before = trackingClient.outbox.redirect;
    const failure = trackingClient.set(options, target);
    if (failure !== undefined) return failure;
    this.#leave(before, trackingClient);
    const { redirect } = options;
    if (redirect !== 0)
      this.#byTarget.set(redirect, (this.#byTarget.get(redirect) ?? new Set()).add(trackingClient));
    if (trackingClient.mode === 'bcast') this.broadcast.add(trackingClient);
    this.#all.set(client.id, trackingClient);
    this.#onCount(this.size);
    return OK;
  }

  #remove({ id }: Identified): void {
    const trackingClient = this.#all.get(id);
    if (trackingClient === undefined) return;
    this.#all.delete(id);
    this.broadcast.delete(trackingClient);
    this.#leave(trackingClient.outbox.redirect, trackingClient);
    this.#onCount(this.size);
  }

  #leave(target: number, trackingClient: TrackingClient): void {
    const trackingClients = this.#byTarget.get(target);
    trackingClients?.delete(trackingClient);
    if (trackingClients?.size === 0) this.#byTarget.delete(target);
  }
}

const noTracking = new Failure(
  'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
);
