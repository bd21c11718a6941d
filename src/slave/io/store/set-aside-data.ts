/**
 * A slave moves a damaged store into a separate folder, and is rebuilt from other replicas. This file deletes such
 * folders once they cannot hold the last copy of anything (I15). The newest folder is kept for diagnosis, unless disk
 * space is low: a store that fills half the disk could otherwise never be rebuilt.
 */
import type { Log } from '../../../common/io/log.ts';
import { deleteSetAside } from '../../../storage/integrity/io/set-aside.ts';
import { after, type Instant } from '../../../common/time.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { hasMember, type Member, type View } from '../../../common/view.ts';
import type { State } from '../../state.ts';

/**
 * How long all partitions must seem to have a healthy replica before the last folder is deleted. A newly elected
 * coordination server at first assumes that every slave is alive and healthy.
 */
const CERTAIN_MS = 30_000;

export class SetAsideData {
  readonly #dir: string;
  readonly #log: Log;
  /** How many folders the last deletion has left. */
  #kept = Infinity;
  #wanted: { readonly kept: number; readonly since: Instant } | undefined;

  constructor(dir: string, log: Log) {
    this.#dir = dir;
    this.#log = log;
  }

  /** To be called with each heartbeat. */
  look({ view, isRegistered, host: { self, isLowOnSpace, now } }: State): void {
    if (this.#kept === 0) return;
    const kept = view === undefined || !isRegistered ? Infinity : keptBy(view, self, isLowOnSpace);
    if (kept !== this.#wanted?.kept) this.#wanted = { kept, since: now };
    if (kept >= this.#kept || now < after(this.#wanted.since, kept === 0 ? CERTAIN_MS : 0)) return;
    this.#kept = kept;
    deleteSetAside(this.#dir, kept).then(
      (folders) => folders.forEach((folder) => this.#log.info(`deleted the damaged data in ${folder}`)),
      (error: unknown) => this.#log.warn(`cannot delete damaged data in ${this.#dir}: ${messageOf(error)}`),
    );
  }
}

/** How many of the newest folders of damaged data to keep. */
export function keptBy({ slaves, configurations }: View, self: Member, isLowOnSpace: boolean): number {
  const isSound = ({ slave, store }: Member): boolean => {
    const record = slaves.get(slave);
    return record?.store === store && record.stage === 'alive' && record.sick === undefined;
  };
  // If an operator has reset a lost partition to empty (`since`), only these folders may still have its data.
  if (!configurations.every(({ members, since }) => since === undefined && members.some(isSound)))
    return Infinity;
  if (isLowOnSpace) return 0;
  return configurations.some((configuration) => hasMember(configuration, self)) ? 1 : Infinity;
}
