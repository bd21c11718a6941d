/** Checkpoints and compactions go on after writes, and would take processor time from whatever is measured next. */
import { processorMsOf } from '../support/processes/processor-time.ts';
import { pause } from '../support/processes/program.ts';

/** The servers are at rest if together they take at most this share of a processor during one poll. */
const REST_SHARE_MAX = 0.3;
const REST_POLL_MS = 100;
const REST_POLLS_MAX = 10;

/** Piazza begins a checkpoint at most this long after a write. */
const CHECKPOINT_MS = 8_000;

export interface Servers {
  readonly pids: readonly number[];
}

export async function untilAtRest(all: readonly Servers[]): Promise<void> {
  const usedMs = (): number =>
    all.flatMap(({ pids }) => pids).reduce((sum, pid) => sum + processorMsOf(pid), 0);
  for (let poll = 0; poll < REST_POLLS_MAX; poll += 1) {
    const before = usedMs();
    await pause(REST_POLL_MS);
    if (usedMs() - before <= REST_SHARE_MAX * REST_POLL_MS) return;
  }
}

/** Reads wait for this, or they would pay for the checkpoints of earlier writes. */
export async function untilCheckpointed(all: readonly Servers[]): Promise<void> {
  await pause(CHECKPOINT_MS);
  await untilAtRest(all);
}
