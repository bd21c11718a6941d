/** Stops the two parts of a machine. */
import type { Running } from '../../common/io/process.ts';
import type { CoordinationThread } from './coordination-thread.ts';

export async function stopMachine(
  coordination: CoordinationThread,
  slave: Running,
  why: string,
): Promise<void> {
  await coordination.stop(why);
  await slave.stop(why);
}
