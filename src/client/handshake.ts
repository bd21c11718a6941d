/**
 * The handshake of the library, and so of `piazza-client` and `piazza-archive`: they send `PIAZZA` commands only to a
 * cluster of their own protocol. A server states its protocol in its reply to `HELLO`, which needs no permission and no
 * leader. A Piazza that states none has an older one.
 */
import { isList, type Reply } from '../common/reply.ts';
import { PROTOCOL } from '../common/wire/protocol.ts';
import { PiazzaError } from './errors.ts';

/** The code of the error with which a cluster of another protocol is refused. */
export const OTHER_PROTOCOL = 'PROTOCOL';

/**
 * Throws if this reply to `HELLO` comes from a Piazza of another protocol. A Redis passes. The error is no
 * `RefusedError`, since callers take that for a Redis or a missing permission, and go on.
 */
export function checkProtocol(greeting: Reply): void {
  const version = fieldOf(greeting, 'piazza_version');
  const protocol = fieldOf(greeting, 'piazza_protocol');
  if (!Buffer.isBuffer(version) || protocol === PROTOCOL) return;
  const cluster = `the cluster runs Piazza ${version.toString()}`;
  const advice = "use the tools and the library of the cluster's release";
  const text =
    typeof protocol === 'number' && protocol > PROTOCOL
      ? `${cluster}, whose protocol is newer than this program's: ${advice}`
      : `${cluster}, whose protocol is older than this program's: ${advice}, or upgrade it: stop all servers, install, and start them`;
  throw new PiazzaError(OTHER_PROTOCOL, text, true);
}

/** The value of a field in a reply to `HELLO`. */
export function fieldOf(greeting: Reply, name: string): Reply {
  const fields = isList(greeting) ? greeting : [];
  const at = fields.findIndex((field) => Buffer.isBuffer(field) && field.toString() === name);
  return at < 0 ? undefined : fields[at + 1];
}
