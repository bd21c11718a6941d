/**
 * How far a new cluster has come with the dump that one of its machines has found in its directory. It is in the journal, and all
 * servers hear of it with the users.
 *
 *     none ─► claimed ─► loading ─► over
 *                └────────────────────▲
 *
 * Invariants (protocol S3)
 *   1. Only one machine ever claims it, and only that one takes it further. So no second dump is loaded, not even after FLUSHALL.
 *   2. From `claimed` until `over`, clients of every machine get LOADING. So half a dump is never served.
 *   3. Keys are written only at `loading`, which begins when the cluster had none although clients were kept out.
 */
import { oneOf, record, text } from './wire/shape.ts';

const LOAD_STAGES = ['claimed', 'loading', 'over'] as const;

export interface DumpLoad {
  /** The slave of that machine. */
  readonly by: string;
  readonly stage: (typeof LOAD_STAGES)[number];
}

const NAME_MAX = 256;

/** As it comes from another server. */
export const dumpLoad = record<DumpLoad>({ by: text(NAME_MAX), stage: oneOf(...LOAD_STAGES) });

export const isLoading = (load: DumpLoad | undefined): boolean => load !== undefined && load.stage !== 'over';

export const isLoadingAt = (load: DumpLoad | undefined, slave: string): boolean =>
  isLoading(load) && load?.by === slave;

/** A step may be repeated, since its answer may get lost. */
export const mayFollow = (load: DumpLoad | undefined, next: DumpLoad): boolean =>
  load === undefined
    ? next.stage === 'claimed'
    : load.by === next.by && LOAD_STAGES.indexOf(next.stage) >= LOAD_STAGES.indexOf(load.stage);
