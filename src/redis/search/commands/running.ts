/**
 * Runs a search job. If the caller can resume the job with a later request (`Call.step` is set), it runs for one time
 * slice. Otherwise, as in a transaction or script, it runs to completion, within the script time limit.
 */
import { draw, MEASURED_BYTES, endRefusable } from '../../../common/memory/drawing.ts';
import { fault } from '../../../common/fault.ts';
import type { Reply } from '../../../common/reply.ts';
import { below } from '../../../common/util/prng.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { searchError } from '../errors.ts';
import { interimReply, QUEUED } from '../steps.ts';
import { advance } from '../work.ts';
import type { Call } from './call.ts';
import type { Job } from './jobs.ts';
import { SLICE_MS } from '../../../common/scheduler.ts';

/**
 * The least share of a query, however many are running. With less, ordinary queries would be paused too, fill the job
 * table, and starve the long ones.
 */
const SHARE_MS_MIN = 1;

/** The time limit of a query without TIMEOUT. While a query runs, its snapshot keeps the store from reusing space. */
export const QUERY_MS_MAX = 300_000;

/** A timeout is an error here. RediSearch by default returns a partial result, which looks like a complete one. */
export const TIMED_OUT = searchError('Timeout limit was reached');

export const TOO_SLOW = new CommandError(
  fault(
    'LIMIT',
    'the search, or the build of its index, takes longer than --script-time-limit: send it outside of transactions and scripts',
  ),
);

/** A cursor has moved on, or the job is kept, and neither can be undone. The job's account has bounded its reply. */
function acceptRead({ isPart, writtenBytes }: Call['writeSet']): void {
  if (!isPart && writtenBytes === 0) endRefusable();
}

/** `progress`: the name of the job, if it was paused before. */
export function runJob({ step, host: { state }, writeSet }: Call, job: Job, progress?: string): Reply {
  // A query that cannot be paused, because the job table is full, gets a whole slice in which to finish.
  const sliceMs = state.jobs.isFull
    ? SLICE_MS.queries
    : Math.max(SHARE_MS_MIN, SLICE_MS.queries / (state.jobs.size + 1));
  const isLate: (nowMs: number) => boolean =
    step === undefined ? writeSet.timer() : state.sliceTimer(sliceMs);
  let isPaused = false;
  try {
    // Each slice may allocate too little to be measured, but a query keeps what all its slices have allocated.
    if (progress !== undefined) draw(MEASURED_BYTES);
    const { done, value } = advance(job.work, () => {
      const nowMs = state.clock();
      return nowMs > job.deadline || isLate(nowMs);
    });
    acceptRead(writeSet);
    if (done === true) return value;
    if (state.clock() > job.deadline) throw TIMED_OUT;
    if (step === undefined) throw TOO_SLOW;
    if (state.jobs.isFull) return interimReply('wait', QUEUED);
    if (progress === undefined) job.preserve();
    const name = progress ?? `${below(writeSet.random, 2 ** 30)}-${below(writeSet.random, 2 ** 30)}`;
    state.jobs.pause(job, name, writeSet.user?.name);
    isPaused = true;
    return interimReply('work', name);
  } finally {
    if (!isPaused) job.close();
  }
}
