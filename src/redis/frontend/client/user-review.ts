/** Applies a change of the users to a connected client. */
import type { Subscribers } from '../pubsub/subscribers.ts';
import type { AclGuard } from '../session/acl-guard.ts';
import type { Client } from '../session/role.ts';

/** The client is disconnected if its user is gone, or may no longer receive the messages that it gets. */
export function reviewUser(client: Client, aclGuard: AclGuard, subscribers: Subscribers): void {
  const { connection } = client;
  const before = connection.user;
  const user = aclGuard.userNow(connection);
  if (before !== undefined && (user === undefined || !subscribers.isFit(connection, user))) {
    subscribers.forget(connection);
    connection.suspended?.interrupt(user === undefined ? 'user-deleted' : 'user-revoked');
    return connection.closeAfterReplies();
  }
  connection.user = user;
  if (user?.line === before?.line) return;
  aclGuard.reviewQueued(client);
  connection.suspended?.interrupt('user-changed');
}
