/**
 * Stops a `piazza-server`'s slave and coordination server, in the order that disturbs the cluster least (protocol F8).
 * The order depends on whether the other servers can continue without this one:
 *
 *     the others can go on    the slave steps down ─► clients are closed ─► dumps ─► the slave ─► the coordination server
 *     they cannot                                     clients are closed ─► dumps ─► the coordination server ─► the slave
 *
 * In the second case the coordination server stops first, so that it cannot remove this slave from its partitions.
 * Otherwise, in a cluster of three, only the last server to stop would have the newest data, and the other two could
 * not continue if they were restarted first.
 *
 * At "dumps" the machine reads its last dump from the cluster, and stays until other stopping machines have theirs. If
 * the cluster does not answer, the dump is read from the slave's store at the end.
 */
import { setTimeout as pause } from 'node:timers/promises';

import { now } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import type { Untimed } from '../../common/io/process.ts';
import type { RunningSlave } from '../../slave/io/running-slave.ts';
import type { Saves } from '../saving/io/saves.ts';
import type { CoordinationThread } from './coordination-thread.ts';

const LOOK_MS = 10;

export interface Stopped {
  readonly coordination: Pick<
    CoordinationThread,
    'isDispensable' | 'announceSaving' | 'isOtherSaving' | 'stop'
  >;
  readonly slave: Pick<RunningSlave, 'stepDown' | 'hasSteppedDown' | 'dismissClients' | 'close'>;
  /** The longest wait for the slave to step down. With 0, it does not step down. */
  readonly boundMs: number;
  readonly log: Pick<Log, 'info' | 'warn'>;
  readonly saves: Pick<Saves, 'isLastDue' | 'beforeStop' | 'afterStop'>;
  readonly untimed: Untimed;
}

/** Resolves with a message for the user if the last dump is missing, or may lack writes. */
export async function stopMachine(machine: Stopped, why: string): Promise<string | undefined> {
  const { coordination, slave, saves, untimed, boundMs } = machine;
  if (saves.isLastDue) await coordination.announceSaving(true);
  if (boundMs > 0 && (await coordination.isDispensable())) await stepDown(machine);
  await slave.dismissClients();
  await untimed(saveTogether(machine));
  const { hasSteppedDown } = slave;
  if (hasSteppedDown) await slave.close();
  await coordination.stop(why);
  if (!hasSteppedDown) await slave.close();
  return untimed(saves.afterStop(hasSteppedDown));
}

/** Without the wait, the first machines to finish would take the quorum, or the last replicas, from the others. */
async function saveTogether({ coordination, saves, log }: Stopped): Promise<void> {
  await saves.beforeStop();
  await coordination.announceSaving(false);
  if (!(await coordination.isOtherSaving())) return;
  log.info('waiting until the other stopping machines have written their last dumps');
  while (await coordination.isOtherSaving()) await pause(LOOK_MS);
}

/**
 * Hands the slave's partitions over to other servers. Keeps checking that they still have a quorum without this server,
 * since they may be stopping too.
 */
async function stepDown({ coordination, slave, boundMs, log }: Stopped): Promise<void> {
  slave.stepDown();
  for (const end = now() + boundMs; now() < end; await pause(LOOK_MS))
    if (slave.hasSteppedDown || !(await coordination.isDispensable())) return;
  log.warn(
    `stopping without a leadership transfer, which took longer than ${boundMs} ms: the others fail over instead`,
  );
}
