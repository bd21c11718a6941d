/** Decides when a leader may send a message to a slave, and which slaves a server that does not lead sends away. */
import type { ToSlave } from '../../common/message/control.ts';
import { after, type Instant } from '../../common/time.ts';
import type { LinkId } from '../state.ts';
import type { Leadership } from './leadership.ts';

/**
 * How long a registering slave may wait for a leader before it is refused with a reason. This is below the slave's own
 * timeout of 5 s (`slave/io/control-link.ts`).
 */
const REPLY_MS = 4_000;

interface SlaveLinks {
  send(link: LinkId, message: ToSlave): void;
}

/** Whether the message announces a decision that the leader makes without writing to the metadata log (J8). */
const needsQuorumCheck = (message: ToSlave): boolean =>
  message.kind === 'confirmed' ||
  message.kind === 'buried' ||
  (message.kind === 'refused' && message.isFinal);

/** A message that only a leader may send waits until a quorum has confirmed the leadership. */
export function sendToSlave(
  leadership: Leadership,
  links: SlaveLinks,
  { link, message }: { readonly link: LinkId; readonly message: ToSlave },
): void {
  const send = (): void => links.send(link, message);
  if (message.kind === 'drained') leadership.whenReleased(link, send);
  else if (needsQuorumCheck(message)) leadership.confirmLeadership(send);
  else send();
}

/** Refuses the slaves that would wait here in vain, and names the leader to them if one is known (J11). */
export function redirectSlaves(leadership: Leadership, links: SlaveLinks, now: Instant): void {
  const { trouble } = leadership;
  const leader = leadership.leaderAt(now);
  const why =
    leader === undefined
      ? (trouble ?? 'the coordination server is starting')
      : `this coordination server is a standby: ${leader} leads`;
  for (const link of leadership.slavesToRedirect(after(now, -REPLY_MS), now))
    links.send(link, { kind: 'refused', why, isFinal: false, leader });
}
