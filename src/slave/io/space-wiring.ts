/** Passes the checks of a slave's disk on to its state machine, its store and its log. */
import type { Log } from '../../common/io/log.ts';
import type { DurableStore } from '../../storage/io/durable-store.ts';
import type { State } from '../state.ts';
import { lowSpaceLine, watchDiskSpace } from './disk-space.ts';
import type { MachineRunner } from './machine-runner.ts';

interface SpaceParts {
  readonly dir: string;
  readonly log: Log;
  readonly store: DurableStore;
  readonly runner: MachineRunner;
}

/** Returns a function that ends the checks. */
export const followSpace = ({ dir, log, store, runner }: SpaceParts, { host }: State): (() => void) =>
  watchDiskSpace({
    dir,
    reusableBytes: () => store.reusableBytes ?? 0,
    growthBytes: () => store.growthBytes ?? Infinity,
    heldBytes: () => host.heldBytes,
    onChange: (isLow) => {
      if (isLow) log.warn(lowSpaceLine(dir, store.growthBytes));
      else if (host.isLowOnSpace) log.info(`the disk of ${dir} has enough space again`);
      store.noteSpace?.(isLow);
    },
    onRoom: (roomBytes, isLow, freeBytes) => {
      const isSame = roomBytes === host.roomBytes && freeBytes === host.freeBytes;
      const isKnown = isLow === host.isLowOnSpace && isSame && host.admittedBytes === 0;
      if (!isKnown) runner.feed({ kind: 'space', isLow, roomBytes, freeBytes });
    },
    onError: (error) => log.warn(`cannot read the free space on the disk of ${dir}: ${error.message}`),
  });
