/** A dispatcher's *followers*, the clients that have tracking on, and the CLIENT subcommands that control tracking. */
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { syntaxError } from '../../resp/errors.ts';
import { isWord } from '../../resp/parse/word.ts';
import { descriptionOf, Follower } from './follower.ts';
import type { Client, RemoteTarget, Target } from './outbox.ts';
import { type TrackingOptions, trackingOptionsOf } from './tracking-options.ts';

type Identified = Pick<Client, 'id'>;

export class Followers {
  remoteTargetOf: (id: number) => RemoteTarget | undefined = () => undefined;
  /** The followers in BCAST mode, which are told of all keys with their prefixes. */
  readonly broadcast = new Set<Follower>();
  /** All followers, by client id. */
  readonly #all = new Map<number, Follower>();
  /** The followers that redirect their invalidations, by the id of the target. */
  readonly #byTarget = new Map<number, Set<Follower>>();
  readonly #onCount: (count: number) => void;

  /** `onCount` is called with the number of followers whenever it may have changed. */
  constructor(onCount: (count: number) => void) {
    this.#onCount = onCount;
  }

  get size(): number {
    return this.#all.size;
  }

  /** The number of distinct BCAST prefixes. */
  get prefixes(): number {
    const prefixes = new KeyMap<true, string>();
    for (const follower of this.broadcast)
      for (const prefix of follower.prefixes.all) {
        noteProgress();
        prefixes.set(prefix, true);
      }
    return prefixes.size;
  }

  get(id: number): Follower | undefined {
    return this.#all.get(id);
  }

  all(): Iterable<Follower> {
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
    const word = args[2] ?? EMPTY;
    if (isWord(word, 'on'))
      return this.#begin(client, options, options.redirect === 0 ? client : find(options.redirect));
    if (!isWord(word, 'off')) return syntaxError;
    this.#remove(client);
    return OK;
  }

  /** `CLIENT CACHING YES | NO` */
  choose([, , word = EMPTY]: readonly Buffer[], { id }: Identified): Reply {
    return this.#all.get(id)?.choose(word) ?? noTracking;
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

  /** Removes a client as a redirect target. Returns the followers that redirected to it. */
  loseTarget(id: number): readonly Follower[] {
    const followers = [...(this.#byTarget.get(id) ?? [])];
    for (const { outbox } of followers) outbox.target = undefined;
    this.#byTarget.delete(id);
    return followers;
  }

  #begin(client: Client, options: TrackingOptions, target: Target | undefined): Reply {
    const follower = this.#all.get(client.id) ?? new Follower(client);
    const before = follower.outbox.redirect;
    const failure = follower.set(options, target);
    if (failure !== undefined) return failure;
    this.#leave(before, follower);
    const { redirect } = options;
    if (redirect !== 0)
      this.#byTarget.set(redirect, (this.#byTarget.get(redirect) ?? new Set()).add(follower));
    if (follower.mode === 'bcast') this.broadcast.add(follower);
    this.#all.set(client.id, follower);
    this.#onCount(this.size);
    return OK;
  }

  #remove({ id }: Identified): void {
    const follower = this.#all.get(id);
    if (follower === undefined) return;
    this.#all.delete(id);
    this.broadcast.delete(follower);
    this.#leave(follower.outbox.redirect, follower);
    this.#onCount(this.size);
  }

  #leave(target: number, follower: Follower): void {
    const followers = this.#byTarget.get(target);
    followers?.delete(follower);
    if (followers?.size === 0) this.#byTarget.delete(target);
  }
}

const noTracking = new Failure(
  'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
);
