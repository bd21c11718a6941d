/** Ends a slave whose store has failed, or is damaged (I3, I15). */
import { BrokenStore } from '../../../common/store/sealed.ts';
import type { SlaveOptions } from '../running-slave.ts';
import { failureLine, lackedSpace, markFailed } from '../store-identity.ts';
import { mayRebuild } from './store-opening.ts';

/**
 * If the data is corrupt, restarts the process with an empty store, to be rebuilt from other replicas, if that is
 * allowed. After a write error, exits: the disk would fail again.
 */
export function giveUpStore(options: SlaveOptions, error: Error): void {
  const { config, ending } = options;
  const isMarked = !lackedSpace(error) && config.storage === 'lmdb' && markFailed(config.dir, error.message);
  const restarts = isMarked && error instanceof BrokenStore && mayRebuild(options);
  // Wait for the end of this turn, when the slave's last messages have reached the operating system.
  setImmediate(() => {
    if (restarts) ending.restart(`the data in ${config.dir} is damaged: ${error.message}`);
    else ending.fail(failureLine(options, error));
  });
}
