/**
 * The scene history: a recording of a cluster's last minutes, for replay. The server sends moments, each of which is
 * either a full snapshot (a picture) or a change. A scene is the cluster's state at one time.
 *
 *     scene change change … │ scene change … │ scene change …
 *     ◄────── a reel ─────► │                │ ◄─ the present ─
 *
 * A reel is a scene and the changes that follow it. To get the scene at any time, the changes of its reel are applied
 * up to that time. Reels are short, so this takes about a millisecond even with thousands of partitions.
 */
import { addAll } from '../common/util/add-to.ts';
import type { Condition } from '../status/diagnosis/finding.ts';
import type { ClusterEvent } from '../common/message/admin.ts';
import {
  type Head,
  type PictureUpdate,
  NOT_EXPECTED,
  type PictureChange,
  type Traffic,
} from '../status/picture.ts';
import { changed, type Scene, sceneOf } from './scene.ts';

export const FILM_MS = 15 * 60_000;
const REEL_CHANGES = 64;
const EVENTS_MAX = 1_000;

interface Reel {
  readonly first: Scene;
  readonly changes: PictureChange[];
}

interface Timed {
  readonly at: number;
}

/** How many heartbeats arrived in one window, by slave. */
interface Window extends Timed {
  readonly heard: ReadonlyMap<string, number>;
}

export interface Sample extends Timed, Traffic {}

export class SceneHistory {
  #reels: Reel[] = [];
  #windows: Window[] = [];
  #samples: Sample[] = [];
  #events: ClusterEvent[] = [];
  #latest: Scene | undefined;
  #heardAt = 0;

  take(update: PictureUpdate): void {
    this.#heardAt = update.at;
    if (update.kind === 'picture') {
      this.#latest = sceneOf(update, this.#latest);
      this.#begin(this.#latest);
      this.#note(update.events);
    } else if (this.#latest !== undefined) this.#change(update, this.#latest);
  }

  /** Records a gap: the cluster's state is unknown from the last update until the next sample. */
  interrupt(): void {
    if (this.#latest !== undefined && this.#samples.at(-1)?.condition !== 'unknown')
      this.#samples.push({ at: this.#heardAt, condition: 'unknown' });
  }

  /**
   * Merges in a server's recording. Our own older moments are kept, because a new leader's recording starts only when
   * it took over.
   */
  resume(moments: readonly PictureUpdate[]): void {
    const since = moments[0]?.at ?? Infinity;
    if (since > this.#heardAt) this.interrupt();
    const isOlder = ({ at }: Timed): boolean => at < since;
    this.#reels = this.#reels
      .filter(({ first }) => isOlder(first))
      .map(({ first, changes }) => ({ first, changes: changes.filter(isOlder) }));
    this.#windows = this.#windows.filter(isOlder);
    this.#samples = this.#samples.filter(isOlder);
    // Events are dropped: each picture repeats the newest ones, and another cluster would number them differently.
    this.#events = [];
    for (const update of moments) this.take(update);
  }

  /** The time of the last update from the server. */
  get heardAt(): number {
    return this.#heardAt;
  }

  /** The current scene, or undefined until the first picture has arrived. */
  get latest(): Scene | undefined {
    return this.#latest;
  }

  /** When the history begins. */
  get start(): number {
    return this.#reels[0]?.first.at ?? 0;
  }

  /** The scene at this time, or the earliest scene if the time is before the history's start. */
  sceneAt(at: number): Scene | undefined {
    const reel = this.#reels.findLast(({ first }) => first.at <= at) ?? this.#reels[0];
    return reel?.changes.filter((change) => change.at <= at).reduce(changed, reel.first);
  }

  /** The events up to this time, newest first. */
  eventsUntil(at: number): readonly ClusterEvent[] {
    return this.#events.filter((event) => event.at <= at).reverse();
  }

  /** The traffic samples in a time range. Each is valid until the next sample, and the last is repeated at `to`. */
  samplesIn(from: number, to: number): readonly Sample[] {
    const before = this.#samples.findLast(({ at }) => at < from);
    const within = this.#samples.filter(({ at }) => at >= from && at <= to);
    const samples = before === undefined ? within : [{ ...before, at: from }, ...within];
    const last = samples.at(-1);
    return last === undefined ? [] : [...samples, { ...last, at: to }];
  }

  /** The last `count` heartbeat windows up to this time, oldest first. */
  windowsUntil(at: number, count: number): readonly Window[] {
    const end = this.#windows.findLastIndex((window) => window.at <= at) + 1;
    return this.#windows.slice(Math.max(0, end - count), end);
  }

  /** The successive states of the cluster, each with its start time. */
  states(): readonly (Timed & { readonly state: string })[] {
    const moments = this.#reels.flatMap(({ first, changes }) => [first, ...changes]);
    const heads = moments.flatMap(({ at, head }) => (head === undefined ? [] : { at, head }));
    const all: (Timed & { readonly state: string })[] = [];
    let head: Head | undefined;
    let condition: Condition | undefined;
    for (const one of [...heads, ...this.#samples].sort((a, b) => a.at - b.at)) {
      if ('head' in one) head = one.head;
      else condition = one.condition;
      const state = stateOf(head, condition);
      if (state !== all.at(-1)?.state) all.push({ at: one.at, state });
    }
    return all;
  }

  #begin(first: Scene): void {
    this.#reels.push({ first, changes: [] });
    const start = first.at - FILM_MS;
    while ((this.#reels[1]?.first.at ?? Infinity) <= start) this.#reels.shift();
    this.#windows = this.#windows.filter(({ at }) => at >= start);
    this.#samples = this.#samples.filter((_, index, all) => (all[index + 1]?.at ?? start) >= start);
  }

  #change(change: PictureChange, before: Scene): void {
    const { at, head, slaves, gone, rows, events, heard, traffic } = change;
    if (heard !== undefined) this.#windows.push({ at, heard: this.#heardWith(heard) });
    if (traffic !== undefined) this.#samples.push({ at, ...traffic });
    if (events !== undefined) this.#note(events);
    if ((head ?? slaves ?? gone ?? rows) === undefined) return;
    this.#latest = changed(before, change);
    const reel = this.#reels.at(-1);
    if (reel === undefined || reel.changes.length >= REEL_CHANGES) this.#begin(this.#latest);
    else reel.changes.push(change);
  }

  #heardWith(news: Readonly<Record<string, number>>): ReadonlyMap<string, number> {
    const before = this.#windows.at(-1)?.heard ?? new Map<string, number>();
    const changes = Object.entries(news);
    if (changes.length === 0) return before;
    return new Map([...new Map([...before, ...changes])].filter(([, count]) => count !== NOT_EXPECTED));
  }

  /** Adds the events that are not known yet. Duplicates occur because each picture repeats the latest events. */
  #note(events: readonly ClusterEvent[]): void {
    const last = this.#events.at(-1)?.number ?? 0;
    addAll(
      this.#events,
      events.filter(({ number }) => number > last),
    );
    if (this.#events.length > EVENTS_MAX) this.#events = this.#events.slice(-EVENTS_MAX);
  }
}

/**
 * The cluster's state, from the scene's summary (`head`) and the traffic sample (`condition`). `head` has more exact
 * times, but only `condition` shows a lost quorum, refused writes, or a gap in the history.
 */
function stateOf(head: Head | undefined, condition: Condition | undefined): string {
  if (condition === 'unavailable' || condition === 'read-only' || condition === 'unknown') return condition;
  return head === undefined || head.isStarting ? 'starting' : head.state;
}
