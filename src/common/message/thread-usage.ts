/** What a process reports about the thread that runs its commands, as a part of its `Usage`. */
import { number, optional, record, type TypeOf } from '../wire/shape.ts';
import { histogram } from './value-shapes.ts';

const time = number(0, Number.MAX_VALUE);
const share = number(0, 1);

/** The parts of a period in which the thread was not waiting for input, and in which it had a processor. */
const load = record({ busy: share, processor: share });
export type Load = TypeOf<typeof load>;

export const threadUsage = record({
  /** The processor time of the whole process since its start, and that of the thread alone. */
  processMs: time,
  processorMs: time,
  /** The time in which the thread has worked, or has waited for a processor or a page of the disk. */
  busyMs: time,
  /** How late the event loop has run a periodic timer. */
  delays: histogram,
  /** The load of the last five seconds, or since the start if that is shorter. Omitted at first. */
  recent: optional(load),
  /** The load of the last minute. Omitted until the first minute, which has the start, is no part of it. */
  sustained: optional(load),
});
export type ThreadUsage = TypeOf<typeof threadUsage>;
