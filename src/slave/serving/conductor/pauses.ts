/**
 * Pauses between two rounds, in which searches take their snapshots (protocol, Y9). A search checks its snapshots
 * anyway, so a pause may end at any time.
 *
 * Invariant: while a batch waits, no search joins the running pause. So a round runs between any two pauses.
 */
import type { Clock } from '../../../common/runner.ts';
import { type Task, until } from '../../../common/task.ts';

/** The longest pause, which is what a search costs all rounds if its gateway dies. */
const PAUSE_MS_MAX = 1_000;

/** A request is refused if the running round outlasts this time, since its link answers in order. */
const WAIT_MS_MAX = 100;

type Cancel = () => void;

export interface PauseRequest {
  readonly name: string;
  readonly ms: number;
  readonly answer: (isGranted: boolean) => void;
}

export class Pauses {
  readonly #clock: Clock;
  readonly #waiting = new Map<PauseRequest, Cancel>();
  readonly #granted = new Map<string, Cancel>();
  /** Ends the running pause. */
  #resume: (() => void) | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isWanted(): boolean {
    return this.#waiting.size > 0;
  }

  ask(request: PauseRequest, isBatchWaiting: boolean): void {
    if (this.#resume !== undefined) return isBatchWaiting ? request.answer(false) : this.#grant(request);
    const refuse = (): void => {
      this.#waiting.delete(request);
      request.answer(false);
    };
    this.#waiting.set(request, this.#clock.after(WAIT_MS_MAX, refuse));
  }

  /** Grants the waiting requests, and returns when each has ended. Call it only if a pause is wanted. */
  *hold(): Task {
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    yield* until((resume) => {
      this.#resume = resume;
      for (const [request, cancel] of waiting) {
        cancel();
        this.#grant(request);
      }
    });
  }

  #grant({ name, ms, answer }: PauseRequest): void {
    this.#granted.get(name)?.();
    this.#granted.set(
      name,
      this.#clock.after(ms < PAUSE_MS_MAX ? ms : PAUSE_MS_MAX, () => this.end(name)),
    );
    answer(true);
  }

  end(name: string): void {
    this.#granted.get(name)?.();
    if (!this.#granted.delete(name) || this.#granted.size > 0) return;
    const resume = this.#resume;
    this.#resume = undefined;
    resume?.();
  }
}
