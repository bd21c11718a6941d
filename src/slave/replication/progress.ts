/**
 * The replication progress and lease state that a replica tracks for each other member of its partition. An owner also
 * tracks them for a learner (a new replica that is being built).
 */
import { type Instant, NEVER } from '../../common/time.ts';
import type { Member } from '../../common/view.ts';
import type { PositionItem } from '../peers/messages.ts';

/** What was sent to a member, and how much of it has arrived (`raft/streaming.ts`). */
interface Flow {
  sentBytes: number;
  arrivedBytes: number;
  /** Once the member acknowledges entry `seq`, a total of `bytes` has arrived. */
  mark: { readonly seq: number; readonly bytes: number } | undefined;
}

export interface Progress {
  readonly member: Member;
  /** The last sequence number that is durable at the member, and at all members that it forwards the log to. */
  acked: number;
  /** The last sequence number sent. Maintained only by protocols in which sending can lag (`chain`, `raft`). */
  sent: number;
  readonly flow: Flow;
  /** Entries are sent only while streaming. Before that the member is asked where its log ends (W3). */
  state: 'probing' | 'streaming';
  /** When the member was last probed, or was sent its first entry after being fully caught up. */
  probedAt: Instant;
  /** The last probe: when it was sent, and how much the member had acknowledged by then. */
  probe: { readonly sentAt: Instant; readonly acked: number };
  position: Pick<PositionItem, 'end' | 'turns' | 'committed' | 'round'> | undefined;
  heardAt: Instant;
  /** When the member's lease to us expires (P1), by our clock and minus the drift. */
  heldUntil: Instant;
  /** The send time of the newest request that the member answered with a lease, even if that lease has expired. */
  confirmedAt: Instant;
}

export const progressOf = (member: Member, now: Instant): Progress => ({
  member,
  acked: 0,
  sent: 0,
  flow: { sentBytes: 0, arrivedBytes: 0, mark: undefined },
  state: 'probing',
  probedAt: NEVER,
  probe: { sentAt: NEVER, acked: 0 },
  position: undefined,
  heardAt: now,
  heldUntil: NEVER,
  confirmedAt: NEVER,
});
