/**
 * Prints a move's messages to standard output, and shows its progress: as a bar on a terminal, and otherwise as
 * periodic lines.
 */
import type { Context } from '../context.ts';
import { RateEstimator } from '../rate-estimator.ts';
import { barText, ProgressBar } from '../progress.ts';
import { isCaughtUp, leftOf, type MoveProgress, progressLine, secondsText } from './progress.ts';

const LOOK_MS = 100;
/**
 * How often progress is sampled to estimate the remaining time. Sampling faster would mistake the lag's normal rise
 * between two measurements for a trend.
 */
const PACE_MS = 1_000;
const PLAIN_LINE_MS = 10_000;
/**
 * The lag that is reported as `behind`. Well above the lag for `caught up`, so that the two messages do not alternate.
 */
const BEHIND_MS = 5_000;

export class Reporter {
  /**
   * Receives a copy of every line, for another process that has sent `--cut-over` or `--give-up` and awaits the
   * outcome.
   */
  echo: ((line: string) => void) | undefined;
  readonly #context: Pick<Context, 'world' | 'json'>;
  readonly #bar: ProgressBar;

  constructor(context: Pick<Context, 'world' | 'json'>) {
    this.#context = context;
    this.#bar = new ProgressBar('', context.world);
  }

  readonly say = (line: string): void => {
    this.#print(line, { message: line });
    this.echo?.(line);
  };

  /** Shows the progress until the signal aborts, and says `caught up`. */
  async follow(mover: { readonly progress: MoveProgress }, signal: AbortSignal): Promise<void> {
    const { world, json } = this.#context;
    const shown = { phase: '', rate: new RateEstimator(), pacedMs: 0, printedMs: 0, isCaughtUp: false };
    for (; !signal.aborted; await world.sleep(LOOK_MS, signal)) {
      const { progress } = mover;
      const nowMs = world.monotonicMs();
      if (progress.phase !== shown.phase)
        Object.assign(shown, {
          phase: progress.phase,
          rate: new RateEstimator(),
          pacedMs: -Infinity,
          printedMs: -Infinity,
        });
      if (nowMs - shown.pacedMs >= PACE_MS && Number.isFinite(leftOf(progress))) {
        shown.rate.add(nowMs, leftOf(progress));
        shown.pacedMs = nowMs;
      }
      shown.isCaughtUp = this.#noteLag(progress, shown.isCaughtUp);
      const { leftMs } = shown.rate;
      if (world.terminal.err && !json) this.#bar.draw(() => this.#barLine(progress, leftMs));
      else if (!shown.isCaughtUp && nowMs - shown.printedMs >= PLAIN_LINE_MS) {
        this.#print(progressLine(progress, leftMs, percentText), { ...progress, leftMs });
        shown.printedMs = nowMs;
      }
    }
    this.#bar.end();
  }

  /** Announces `caught up` or `behind`, and returns whether the move now counts as caught up. */
  #noteLag(progress: MoveProgress, was: boolean): boolean {
    const { lagMs = Infinity } = progress;
    if (!was && isCaughtUp(progress)) this.say('caught up');
    if (was && lagMs >= BEHIND_MS && progress.phase === 'following')
      this.say(`behind by more than ${secondsText(BEHIND_MS)}`);
    return was ? lagMs < BEHIND_MS : isCaughtUp(progress);
  }

  /** Fits the progress line into the terminal, since a line that wraps cannot be redrawn. */
  #barLine(progress: MoveProgress, leftMs: number | undefined): string {
    const width = this.#context.world.terminal.columns() - 1;
    const line = progressLine(progress, leftMs, barText);
    return line.length <= width ? line : progressLine(progress, leftMs, percentText).slice(0, width);
  }

  #print(line: string, value: object): void {
    const { world, json } = this.#context;
    this.#bar.end();
    void world.out(`${json ? JSON.stringify(value) : line}\n`);
  }
}

export const percentText = (share: number): string => `${Math.floor(share * 100)}%`;
