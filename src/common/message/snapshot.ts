/** What slaves, gateways and backups must agree on about snapshots (`slave/serving/backup/snapshots.ts`). */
import { isName, type SlaveId, slaveId } from '../ids.ts';

/** A snapshot's name ends with its slave, by which gateways route the commands that read it. */
export const snapshotNameOf = (unique: string, slave: SlaveId): string => `${unique}@${slave}`;

export function holderIn(name: string): SlaveId | undefined {
  const [, slave = ''] = name.split('@');
  return isName(slave) ? slaveId(slave) : undefined;
}

/** The error of a slave that has no room for another snapshot. */
export const TOO_MANY_BACKUPS =
  'too many backups are running: wait until one finishes. An interrupted backup expires after a minute';
