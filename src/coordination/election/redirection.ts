/** Decides which of the slaves that wait at a server without the leadership should try the next server (J11). */
import { after, type Instant } from '../../common/time.ts';
import type { LinkId } from '../state.ts';
import type { Caller } from './callers.ts';
import type { ElectionContext } from './election-context.ts';

/**
 * Without a leader, slaves try one server after another, but an election needs the voting slaves to be connected to the
 * same server. So the server with the lowest store id keeps slaves waiting longest. Other servers send slaves on
 * sooner: by `SHORTER_MS` if the server has no metadata log, and otherwise by up to `SPREAD_MS`, varying per slave.
 */
const SHORTER_MS = 3_000;
const SPREAD_MS = 2_000;

/** The golden ratio spreads consecutive link numbers evenly between 0 and 1. */
const GOLDEN = 0.618_034;

interface Patience {
  /** Whether another server leads, or is meant to. All slaves are then redirected. */
  readonly isLedElsewhere: boolean;
  /** Slaves that have been waiting since this time, or longer, are redirected. */
  readonly waitingSince: Instant;
}

export function slavesToRedirect(
  context: ElectionContext,
  { isLedElsewhere, waitingSince }: Patience,
): readonly LinkId[] {
  const { options, callers } = context;
  const isInVain = (link: LinkId, { since, clusterId }: Caller): boolean =>
    isLedElsewhere ||
    since <= after(waitingSince, soonerMsOf(context, link)) ||
    (options.serverPosition().place > 0 && clusterId === undefined);
  return callers.all.flatMap(([link, caller]) =>
    caller.registration !== undefined && isInVain(link, caller) ? [link] : [],
  );
}

/** How much earlier than usual a waiting slave is sent to the next server (see `SHORTER_MS`). */
function soonerMsOf({ options: { own, chance }, callers }: ElectionContext, link: LinkId): number {
  const hasLowestId = callers.servers.every(([, { voter }]) => !voter || own.store < voter.store);
  if (hasLowestId) return 0;
  return own.mark.isWhole ? ((link * GOLDEN + chance) % 1) * SPREAD_MS : SHORTER_MS;
}
