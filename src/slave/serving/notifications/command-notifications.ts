/**
 * The notifications that a request produces (`replication/key-changes.ts`). These are its keyspace events and,
 * if the client's server has tagged the request with an id for CLIENT TRACKING (a `Mark`), a report that it ran (M10).
 */
import { key } from '../../../common/ids.ts';
import { type KeyChange, RAN, WAITS } from '../../../common/key-change.ts';
import { isTracked, type Mark } from '../../../common/mark.ts';
import { noteProgress } from '../../../common/progress.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { withLookupEvents } from '../../../redis/commands/lookup-events.ts';
import { commandOf } from '../../../redis/commands/registry.ts';
import type { Interest } from '../../../redis/keyspace/lookups.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { Notifications } from '../../replication/key-changes.ts';

const NO_KEY = key(EMPTY);

/** What to report about a command's lookups, or undefined if only its changes are wanted. */
export function interestIn(
  notifications: Notifications | undefined,
  mark: Mark | undefined,
): Interest | undefined {
  if (notifications === undefined) return undefined;
  const wantsMisses = notifications.events.includes('m');
  const wantsNew = notifications.events.includes('n');
  const { wantsOverwrites, wantsFields } = notifications;
  if (mark === undefined && !wantsMisses && !wantsNew && !wantsOverwrites && !wantsFields) return undefined;
  return {
    mark,
    isTracked: mark !== undefined && isTracked(mark),
    wantsMisses,
    wantsNew,
    wantsOverwrites,
    wantsFields,
  };
}

/** A command's notifications: its `changes`, plus any requested reports of its key lookups and of its execution. */
export function notificationsOf(
  writeSet: WriteSet,
  args: readonly Buffer[],
  changes: readonly KeyChange[],
): readonly KeyChange[] {
  const { lookups } = writeSet;
  if (lookups?.interest === undefined) return changes;
  const spec = commandOf(args[0] ?? EMPTY);
  const all = withLookupEvents(writeSet, { spec, args }, changes);
  const by = lookups.interest.mark;
  if (by === undefined) return all;
  const marked = all.map((change) => {
    noteProgress();
    return change.by === undefined ? { key: change.key, events: change.events, by } : change;
  });
  // Do not report a still blocked command as run, or its client's invalidations would wait for its reply.
  const staysBlocked = lookups.isBlocked || (lookups.wouldBlock && spec?.blocks !== undefined);
  return [{ key: NO_KEY, events: staysBlocked ? WAITS : RAN, by }, ...marked];
}

/** Whether events that no command causes must name the fields of hashes. */
export const areFieldsNamed = (notifications: Notifications | undefined): boolean =>
  notifications?.wantsFields === true;
