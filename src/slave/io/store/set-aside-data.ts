/** Deletes older data that a slave has set aside, once it cannot be the last copy of anything (I15). */
import type { Log } from '../../../common/io/log.ts';
import { deleteOlderSetAside } from '../../../common/store/io/set-aside.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { hasMember, type Member, type View } from '../../../common/view.ts';

export class SetAsideData {
  readonly #dir: string;
  readonly #log: Log;
  #isDone = false;

  constructor(dir: string, log: Log) {
    this.#dir = dir;
    this.#log = log;
  }

  follow(view: View, self: Member): void {
    if (this.#isDone || !isReplaced(view, self)) return;
    this.#isDone = true;
    deleteOlderSetAside(this.#dir).catch((error: unknown) =>
      this.#log.warn(`cannot delete old damaged data in ${this.#dir}: ${messageOf(error)}`),
    );
  }
}

/** Whether this store is a member, and every partition has a live one. After a forfeit, only old folders have the data. */
export function isReplaced({ slaves, configurations }: View, self: Member): boolean {
  const isLive = ({ slave, store }: Member): boolean =>
    slaves.get(slave)?.store === store && slaves.get(slave)?.stage === 'alive';
  return (
    configurations.some((configuration) => hasMember(configuration, self)) &&
    configurations.every(({ members, since }) => since === undefined && members.some(isLive))
  );
}
