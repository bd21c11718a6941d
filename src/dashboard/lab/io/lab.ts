/**
 * The controller of the laboratory page. It runs a simulated cluster in a web worker, and keeps a history
 * of all that has happened.
 *
 * Rewinding only shows the recording, so it is instant. If the user acts at a past time, the cluster is simulated again
 * from the start up to that time.
 */
import { SceneHistory } from '../../scene-history.ts';
import { sane } from '../link.ts';
import type { Deed, Fault, Question, Setup, Told, Trail } from '../messages.ts';

/** The simulated time at which a run is first shown. The cluster has finished starting by then. */
const START_MS = 2_000;
/** How long to wait for a traced command's reply, in simulated time. After that, the trace is shown without it. */
const REPLY_MS = 6_000;
const FRAME_MS = 16;
const TRAILS_MAX = 2;

/**
 * After `search` has found a failed correctness check, its replay starts this many simulated milliseconds before the
 * failure.
 */
const LEAD_MS = 2_000;

export class Lab {
  sceneHistory = new SceneHistory();
  setup: Setup = { seed: 1, hasFaults: false };
  deeds: readonly Deed[] = [];
  /** The worker's latest reply. */
  told: Told | undefined;
  /** The faults injected so far, newest first. */
  faults: readonly Fault[] = [];
  /** The traced commands, newest first. */
  trails: readonly Trail[] = [];
  /** The time that is shown. */
  at = 0;
  isPlaying = false;
  /** Simulated seconds per real second. */
  speed = 0.1;
  /** Whether the user is waiting for the simulation to catch up. */
  isBusy = false;
  /** Why the simulation has stopped. */
  trouble: string | undefined;
  readonly #worker = new Worker('world.js');
  readonly #listeners = new Set<() => void>();
  /** Counts operations. Beginning a new one cancels all earlier ones. */
  #turn = 0;
  /** The number of the current simulation run. Worker replies that belong to an earlier run are ignored. */
  #run = 0;
  #last: Promise<void> = Promise.resolve();
  /** Resolves when the simulated cluster exists. User actions wait for this promise. */
  #opening: Promise<void> = Promise.resolve();

  constructor() {
    this.#worker.onerror = ({ message }) => {
      this.trouble = message;
      this.#tell();
    };
  }

  listen(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** The time that the simulation has reached. */
  get reached(): number {
    return this.told?.at ?? 0;
  }

  /** Starts a run, and shows it at this time. */
  async open(wanted: Setup, deeds: readonly Deed[] = [], at = START_MS): Promise<void> {
    const isWanted = this.#begin();
    const setup = sane(wanted);
    // If only the replication protocol has changed, the last trace is kept for comparison.
    const isSame = setup.seed === this.setup.seed && setup.copies === this.setup.copies;
    this.trails = isSame && setup.replication !== this.setup.replication ? this.trails.slice(0, 1) : [];
    this.setup = setup;
    this.deeds = deeds;
    this.#opening = this.#reopen(at, isWanted);
    await this.#opening;
  }

  /** Simulates until a correctness check fails or the run ends, and then replays the last seconds. */
  async search(setup: Setup): Promise<void> {
    await this.open(setup);
    const isWanted = this.#begin();
    await this.#runTo(Infinity, isWanted);
    if (!isWanted()) return;
    this.at = Math.max(0, (this.told?.broken?.at ?? this.reached) - LEAD_MS);
    this.play();
  }

  /** Shows this time, and simulates until then if necessary. */
  async goTo(at: number): Promise<void> {
    const isWanted = this.#begin();
    await this.#show(Math.max(0, at), isWanted);
  }

  /** Applies a user action at the time that is shown. */
  async do(kind: string, slave: number): Promise<void> {
    await this.#opening;
    const isWanted = this.#begin();
    const { at } = this;
    if (at < this.reached) {
      this.deeds = this.deeds.filter((deed) => deed.at < at);
      this.trails = this.trails.filter((trail) => trail.began < at);
      await this.#reopen(at, isWanted);
      if (!isWanted()) return;
    }
    const deed = { kind, slave, at: this.reached };
    this.deeds = [...this.deeds, deed];
    await this.#ask({ kind: 'do', deed });
    const isTraced = kind === 'write' || kind === 'read';
    if (isTraced) await this.#runTo(deed.at + REPLY_MS, isWanted, true);
    this.at = this.reached;
    if (isTraced) this.#tell();
    else this.play();
  }

  play(): void {
    const isWanted = this.#begin();
    this.isPlaying = true;
    void this.#play(isWanted);
  }

  /** Plays `ms` of simulated time, and then pauses. */
  playFor(ms: number, speed: number): void {
    const isWanted = this.#begin();
    this.isPlaying = true;
    void this.#play(isWanted, { end: this.at + ms, speed });
  }

  pause(): void {
    this.#begin();
  }

  setSpeed(speed: number): void {
    this.speed = speed;
    this.#tell();
  }

  #begin(): () => boolean {
    this.#turn += 1;
    this.isPlaying = false;
    this.isBusy = false;
    this.#tell();
    const turn = this.#turn;
    return () => turn === this.#turn;
  }

  async #play(
    isWanted: () => boolean,
    part?: { readonly end: number; readonly speed: number },
  ): Promise<void> {
    const end = part?.end ?? Infinity;
    let last = performance.now();
    while (isWanted()) {
      await new Promise((resolve) => setTimeout(resolve, FRAME_MS));
      const now = performance.now();
      const to = Math.min(end, this.at + Math.min(100, now - last) * (part?.speed ?? this.speed));
      last = now;
      if (!isWanted()) return;
      await this.#show(to, isWanted);
      const isAtEnd = this.told?.isOver === true && this.at >= this.reached;
      if (isWanted() && (isAtEnd || this.at >= end)) return this.pause();
    }
  }

  async #show(at: number, isWanted: () => boolean): Promise<void> {
    if (at > this.reached) await this.#runTo(at, isWanted);
    if (!isWanted()) return;
    this.at = Math.min(at, this.reached);
    this.#tell();
  }

  async #reopen(at: number, isWanted: () => boolean): Promise<void> {
    this.#run += 1;
    this.sceneHistory = new SceneHistory();
    this.told = undefined;
    this.faults = [];
    await this.#ask({ kind: 'open', setup: this.setup, deeds: this.deeds });
    await this.#show(at, isWanted);
  }

  async #runTo(to: number, isWanted: () => boolean, untilAnswered = false): Promise<void> {
    const isDone = (): boolean =>
      this.reached >= to ||
      this.told?.isOver === true ||
      (untilAnswered && this.told?.trail?.answer !== undefined);
    do {
      await this.#ask({ kind: 'run', to, untilAnswered });
      this.isBusy = !isDone();
      this.#tell();
    } while (isWanted() && !isDone());
  }

  #take(told: Told): void {
    this.told = told;
    for (const update of told.moments) this.sceneHistory.take(update);
    this.faults = [...told.faults.toReversed(), ...this.faults];
    const { trail } = told;
    if (trail === undefined) return;
    const others = this.trails.filter(
      ({ began, replication }) => began !== trail.began || replication !== trail.replication,
    );
    this.trails = [trail, ...others].slice(0, TRAILS_MAX);
  }

  /** Sends a request to the worker, and applies its reply. Requests go one at a time, because replies have no ids. */
  #ask(question: Question): Promise<void> {
    const run = this.#run;
    this.#last = this.#last.then(
      () =>
        new Promise((resolve) => {
          this.#worker.onmessage = ({ data }) => {
            if (run === this.#run) this.#take(data as Told); // From our own worker.
            resolve();
          };
          this.#worker.postMessage(question);
        }),
    );
    return this.#last;
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }
}
