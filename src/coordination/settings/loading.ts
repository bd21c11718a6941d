/** The stage of loading the files of a Redis: how a machine's order changes it. */
import { type DumpLoad, loadAfter } from '../../common/dump-load.ts';
import type { Shared } from '../membership/order.ts';

export function withDump(shared: Shared, change: DumpLoad): Shared | string {
  const dump = loadAfter(shared.dump, change);
  return dump === undefined ? 'the cluster has decided on its dump' : { ...shared, dump };
}

export function dumpText({ stage, offers }: DumpLoad): string {
  if (stage !== 'claimed' || offers === undefined) return `set the stage of the dump to "${stage}"`;
  return offers[0]?.age === undefined ? 'has no files of a Redis' : 'offers the files of a Redis';
}
