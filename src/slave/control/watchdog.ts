/**
 * Watchdog: decides whether a late main loop is busy or hung (B1). It runs in the heartbeat worker. Long work notes its
 * progress in shared memory, and heartbeats carry a loop counter, by which the cluster sees that the loop is alive.
 *
 *     its timer runs in time          healthy
 *     late, with progress             busy: the loop counter advances, and other servers wait (B2)
 *     late, without progress          hung: the loop counter stands still, and the slave is declared dead
 *
 * Long work leaves much garbage, and garbage collection notes no progress. So the loop may pause for as long as it was
 * recently busy. A large command also gets an allowance of processor time. An ordinary command gets no such grace, so
 * its hang is detected within a failure timeout.
 */
import type { Progress } from '../../common/progress.ts';
import { NO_WORK, type Work } from '../quarantine/crash-record.ts';

/** A measurement of the process at one moment. */
export interface Sample extends Omit<Progress, 'command'> {
  readonly work: Work;
  readonly atMs: number;
  /** How long ago the main loop's timer was due. At 0 or less, it is on time. */
  readonly lateMs: number;
  /** Costs a system call, so it is called only while the loop is late. */
  usage(): Usage;
}

export interface Usage {
  readonly processorMs: number;
  readonly residentBytes: number;
}

/** What heartbeats report about the main loop. */
export interface LoopHealth {
  /** The number of checks that found the loop working. Heartbeats add this to the loop counter. */
  readonly steps: number;
  readonly isBusy: boolean;
  /** The work that is suspected if the slave dies now (B4). */
  readonly suspect: Work;
}

/** A timer that is later than this was held up by something longer than a normal time slice of commands. */
export const LATE_MS = 100;

const CREDIT_MS_MAX = 3_000;

/**
 * The processor time without progress after which a command counts as stuck in a loop, not as waiting for a processor.
 * It is short so that the next heartbeat names the command before the slave is declared dead, even if the process gets
 * only an eighth of a processor.
 */
const SPIN_MS = 25;

/** Work that grows memory by this much is a suspect, also far from any limit: V8 aborts on an array of this size. */
const GROWTH_BYTES = 1 << 30;

/** An event-loop turn that makes progress may exceed `turnMsMax` by this multiple of `Sample.allowanceMs`. */
export const ALLOWANCES_A_TURN = 5;

/** Below this share of a processor, the process counts as blocked, and its allowance does not apply. */
const SHARE_MIN = 1 / 32;

/** An event-loop turn that is running late. */
interface Stall {
  readonly began: Usage;
  /** The processor time at the last progress. */
  movedMs: number;
  /** The processor time at the last check. */
  lookedMs: number;
}

export class Watchdog {
  verdict: LoopHealth = { steps: 0, isBusy: false, suspect: NO_WORK };
  /** The processor time after which a turn counts as endless, even if it notes progress. */
  turnMsMax = Infinity;
  #last: Sample | undefined;
  #stall: Stall | undefined;
  #creditMs = 0;

  look(sample: Sample): void {
    const last = this.#last ?? sample;
    this.#last = sample;
    const hasMoved = sample.progress !== last.progress;
    const isLate = sample.lateMs > LATE_MS;
    const passedMs = sample.atMs - last.atMs;
    const creditMs = this.#creditMs + (isLate && hasMoved ? passedMs : -passedMs);
    this.#creditMs = Math.max(0, Math.min(CREDIT_MS_MAX, creditMs));
    if (isLate) return this.#judge(sample, hasMoved, passedMs);
    this.#stall = undefined;
    this.verdict = { steps: this.verdict.steps + Number(hasMoved), isBusy: false, suspect: NO_WORK };
  }

  #judge(sample: Sample, hasMoved: boolean, passedMs: number): void {
    const usage = sample.usage();
    const { processorMs, residentBytes } = usage;
    const isFirst = this.#stall === undefined;
    const stall = (this.#stall ??= { began: usage, movedMs: processorMs, lookedMs: processorMs });
    if (hasMoved) stall.movedMs = processorMs;
    const isRunning = isFirst || processorMs - stall.lookedMs >= SHARE_MIN * passedMs;
    stall.lookedMs = processorMs;
    const isAllowed = isRunning && processorMs - stall.movedMs < sample.allowanceMs;
    const turnMsMax = this.turnMsMax + ALLOWANCES_A_TURN * sample.allowanceMs;
    const isEndless = processorMs - stall.began.processorMs > turnMsMax;
    const isBusy = !isEndless && (hasMoved || isAllowed || this.#creditMs > 0);
    const spins = isEndless || (!isBusy && processorMs - stall.movedMs >= SPIN_MS);
    const grows = residentBytes - stall.began.residentBytes >= GROWTH_BYTES;
    const suspect = spins || grows ? sample.work : NO_WORK;
    this.verdict = { steps: this.verdict.steps + Number(isBusy), isBusy, suspect };
  }
}
