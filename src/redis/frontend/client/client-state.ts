/** What CLIENT LIST shows of a client's transaction, subscriptions and waits. */
import type { Subscribers } from '../pubsub/subscribers.ts';
import type { Client } from '../session/role.ts';
import type { Session, Standing } from '../session/session.ts';
import type { ClientPause } from './client-pause.ts';

export function standingOf(
  session: Session,
  client: Client | undefined,
  { subscribers, pause }: { readonly subscribers: Subscribers; readonly pause: ClientPause },
): Standing {
  const transaction = client?.transaction;
  return {
    queued: transaction?.isOpen === true ? transaction.queued.length : undefined,
    queuedBytes: transaction?.weight ?? 0,
    watched: transaction?.watching.size ?? 0,
    keptBytes: client?.connection.keptBytes ?? 0,
    ...subscribers.standingOf(session),
    ...(pause.waiting.has(session) && { isWaiting: true }),
  };
}
