/**
 * When clients' commands are fed to the machine. An entry of the log costs more than ten commands, and one that follows closely on
 * another would wait for the same disks anyway. So with one partition, writes gather while an entry is open.
 *
 * Invariant: they are fed in the order in which they came: with the next answers, or after `HELD_MS_MAX`.
 */
import type { Clock } from '../../../common/runner.ts';
import type { State } from '../../state.ts';
import type { Request } from '../request.ts';

/** So many commands are worth an entry of their own. */
const HELD_MAX = 128;

/** Where a commit takes longer, as between regions, several entries should be under way. */
const HELD_MS_MAX = 4;

type Take = () => { readonly kind: 'requests'; readonly requests: readonly Request[] } | undefined;

export interface BatchHost {
  readonly state: State;
  /** Feeds what `take` returns, with everything else that this turn brings. `isDue`: as the next step. */
  feedSoon(take: Take, isDue?: boolean): void;
}

export class Batches {
  readonly #host: BatchHost;
  readonly #clock: Pick<Clock, 'after'> | undefined;
  #gathered: Request[] = [];
  #isFeeding = false;
  #hasTimer = false;

  /** Without a clock, nothing is held. */
  constructor(host: BatchHost, clock: Pick<Clock, 'after'> | undefined) {
    this.#host = host;
    this.#clock = clock;
  }

  add(request: Request): void {
    this.#gathered.push(request);
    if (this.#isFeeding) return;
    if (this.#clock === undefined || !this.#mayHold(request)) return this.#feed(false);
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    this.#clock.after(HELD_MS_MAX, () => {
      this.#hasTimer = false;
      this.#feed(false);
    });
  }

  /** The machine has given answers. */
  goOn(): void {
    this.#feed(true);
  }

  /** Returns those that are not fed yet, and forgets them. */
  take(): readonly Request[] {
    const requests = this.#gathered;
    this.#gathered = [];
    return requests;
  }

  #mayHold({ run, isBehind }: Request): boolean {
    const { replicas, view } = this.#host.state;
    const isOpen = view?.settings.partitions === 1 && (replicas[0]?.waiting.length ?? 0) > 0;
    return isOpen && this.#gathered.length < HELD_MAX && (run.kind === 'write' || isBehind);
  }

  #feed(isDue: boolean): void {
    if (this.#isFeeding || this.#gathered.length === 0) return;
    this.#isFeeding = true;
    this.#host.feedSoon(this.#arrival, isDue);
  }

  readonly #arrival: Take = () => {
    const requests = this.take();
    this.#isFeeding = false;
    return requests.length === 0 ? undefined : { kind: 'requests', requests };
  };
}
