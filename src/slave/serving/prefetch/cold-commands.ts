/**
 * Suspends a client while its keys are prefetched from disk, so that other clients are not blocked.
 *
 *     a batch of commands ─► prefetch all its keys ─► suspend the connection ─► keys are in memory ─► resume
 *
 * To the rest of the slave, the commands simply arrive later. Any data still missing by then is read synchronously.
 *
 * Invariant: a command waits once, or once for each page of a scan, and each time `WAIT_MS_MAX` at most.
 */
import type { Key } from '../../../common/ids.ts';
import type { Clock } from '../../../common/runner.ts';
import { after, type Instant } from '../../../common/time.ts';
import type { Request } from '../../../redis/resp/request.ts';
import type { ColdClient } from '../../../redis/frontend/session/local-slave.ts';
import { denialOf } from '../../../redis/acl/permission.ts';
import { isCounting } from './cold-counts.ts';
import { type ReadingCommand, readingCommandOf } from './cold-keys.ts';
import { type Scan, scanOf } from './cold-scans.ts';
import type { Prefetch } from '../../../storage/table-store.ts';
import { suspend } from '../../../redis/resp/suspension/suspended-command.ts';

/**
 * The longest wait for the disk. It is well below the request timeout, since the suspended connection may come from a
 * gateway, which would otherwise time out its forwarded commands.
 */
export const WAIT_MS_MAX = 1_000;

/** The time spent on prefetching per turn, and the maximum number of prefetches in flight per client. */
const SLICE_MS = 1;
const OPEN_KEYS_MAX = 128;

/** The maximum number of clients resumed per event-loop turn, since their commands delay all other clients. */
const RELEASED_MAX = 4;

/**
 * For this long after any activity, prefetches are polled in every event-loop turn, since an SSD responds faster than
 * the shortest timer.
 */
const SPIN_MS = 0.3;

export interface ColdHost extends Pick<Clock, 'now' | 'after'> {
  isCold(): boolean;
  /** Undefined if the key can be read without the disk. */
  prefetch(key: Key): Prefetch | undefined;
  /** Like `prefetch`, for the pages of a command's collections. */
  prefetchPages(command: ReadingCommand): Prefetch | undefined;
  prefetchScan(scan: Scan): Prefetch | undefined;
  /** Like `prefetch`, for the records that a count of keys looks up. */
  prefetchCounts(): Prefetch | undefined;
  /** Whether a write looks at the value that it replaces. */
  readsReplaced(): boolean;
  atTurnEnd(then: () => void): void;
}

interface Prefetches {
  /** What is still to be prefetched, in reverse order. */
  readonly keys: (Key | ReadingCommand | Scan)[];
  open: Prefetch[];
}

interface Wait extends Prefetches {
  readonly until: Instant;
  /** Absent for a command that reads page after page. */
  readonly client?: ColdClient;
  readonly resume: () => void;
}

const isAllowed = ({ user, database }: ColdClient, { spec, args }: ReadingCommand): boolean =>
  user === undefined ||
  user.mayDoAll ||
  denialOf(user, spec, args, { database, databases: undefined }) === undefined;

export class ColdCommands {
  readonly #host: ColdHost;
  readonly #waits = new Set<Wait>();
  readonly #seen = new WeakSet<Request>();
  #spinUntil: Instant | undefined;
  #isLookDue = false;

  constructor(host: ColdHost) {
    this.#host = host;
  }

  /** Whether these commands have to wait. If so, the client is held back. */
  holds(client: ColdClient, requests: readonly Request[]): boolean {
    return this.#host.isCold() && this.#begins(client, requests);
  }

  /** Calls `resume` when the prefetches in `open` are done. */
  awaitAll(open: Prefetch[], resume: () => void): void {
    const now = this.#host.now();
    this.#waits.add({ resume, keys: [], open, until: after(now, WAIT_MS_MAX) });
    this.#spinUntil = after(now, SPIN_MS);
    this.#lookLater();
  }

  #begins(client: ColdClient, requests: readonly Request[]): boolean {
    const unseen = requests.filter((request) => !this.#seen.has(request));
    for (const request of unseen) this.#seen.add(request);
    const commands = unseen.flatMap(
      ({ args }) => readingCommandOf(args, client.database, this.#host.readsReplaced()) ?? [],
    );
    const scans =
      client.isFromServer === true ? unseen.flatMap(({ args }) => scanOf(args, client.database) ?? []) : [];
    const keys = [
      ...commands
        .filter((command) => isAllowed(client, command))
        .flatMap((command) => [...command.keys, command]),
      ...scans,
    ].reverse();
    const counts = unseen.some(({ args }) => isCounting(args)) ? this.#host.prefetchCounts() : undefined;
    const wait = {
      keys,
      open: counts === undefined ? [] : [counts],
      until: after(this.#host.now(), WAIT_MS_MAX),
    };
    if (this.#advance(wait)) return false;
    const command = suspend(client);
    this.#waits.add({ client, resume: () => command.resume(), ...wait });
    this.#lookLater();
    return true;
  }

  /** Starts more prefetches. Returns whether all keys are in memory. */
  #advance(wait: Prefetches): boolean {
    const host = this.#host;
    const open = (wait.open = wait.open.filter((one) => !one.isDone()));
    const sliceEnd = after(host.now(), SLICE_MS);
    while (open.length < OPEN_KEYS_MAX && host.now() < sliceEnd) {
      const key = wait.keys.pop();
      if (key === undefined) break;
      const begun = this.#prefetch(key);
      if (begun !== undefined) open.push(begun);
      this.#spinUntil = after(host.now(), SPIN_MS);
    }
    return wait.keys.length + open.length === 0;
  }

  #prefetch(wanted: Key | ReadingCommand | Scan): Prefetch | undefined {
    if (typeof wanted === 'string') return this.#host.prefetch(wanted);
    return 'spec' in wanted ? this.#host.prefetchPages(wanted) : this.#host.prefetchScan(wanted);
  }

  #lookLater(): void {
    if (this.#isLookDue || this.#waits.size === 0) return;
    this.#isLookDue = true;
    const host = this.#host;
    if (this.#spinUntil !== undefined && host.now() < this.#spinUntil) host.atTurnEnd(() => this.#look());
    else host.after(1, () => this.#look());
  }

  #look(): void {
    this.#isLookDue = false;
    const host = this.#host;
    const now = host.now();
    let released = 0;
    for (const wait of [...this.#waits]) {
      if (released === RELEASED_MAX || host.now() - now >= SLICE_MS) {
        this.#spinUntil = after(host.now(), SPIN_MS);
        break;
      }
      this.#waits.delete(wait);
      if (now < wait.until && !wait.client?.isClosing && !this.#advance(wait)) this.#waits.add(wait);
      else {
        released += 1;
        wait.resume();
      }
    }
    this.#lookLater();
  }
}
