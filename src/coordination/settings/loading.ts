/** Tracks the stage of loading a Redis dump into the cluster, which the servers advance by admin commands. */
import { type DumpLoad, loadAfter } from '../../common/dump-load.ts';
import type { Registration } from '../../common/message/control.ts';
import { isFounded } from '../../common/view.ts';
import type { Shared } from '../membership/order.ts';
import { note, type State } from '../state.ts';
import { publish, sharedOf } from './shared-record.ts';
import { REDIS_8 } from '../../common/redis-version.ts';
import { isLoadingRedis8, takenVersionText } from './redis-version.ts';

/**
 * Reserves a new cluster for loading a dump, as soon as a slave with a dump registers. Waiting for that slave's load
 * request would be too late: it arrives after the cluster is created, when clients may already have written elsewhere.
 */
export function claimForDump(state: State, { slave, expectsDump }: Registration): void {
  if (expectsDump !== true || isFounded(state.view) || state.users.dump !== undefined) return;
  publish(state, { ...sharedOf(state), dump: { by: slave, stage: 'claimed', offers: [] } });
}

export function withDump(state: State, shared: Shared, change: DumpLoad): Shared | string {
  const dump = loadAfter(shared.dump, change);
  if (dump === undefined) return 'the cluster has already decided whether to load a dump, and which';
  if (shared.redisVersion !== undefined || !isLoadingRedis8(dump)) return { ...shared, dump };
  note(state, 'ordered', takenVersionText(`the data at ${dump.by}`));
  return { ...shared, dump, redisVersion: REDIS_8 };
}

export function dumpText({ stage, offers }: DumpLoad): string {
  if (stage !== 'claimed' || offers === undefined) return `set the stage of the dump to "${stage}"`;
  return offers[0]?.age === undefined ? 'has no Redis data files' : 'offers its Redis data files';
}
