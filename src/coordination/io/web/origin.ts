/**
 * Detects cross-site requests and DNS rebinding.
 *
 * Any web page that the operator visits can send requests to `localhost:7080`. Such requests are detected in two ways.
 * With DNS rebinding, a page points its own domain at this host in order to read our responses, so that domain appears
 * in the `host` header. Otherwise, the browser identifies the calling site in `origin` and `sec-fetch-site`.
 *
 * Programs such as curl send neither of those two headers, and are allowed: they could do as much with `redis-cli`.
 */
import { isIP } from 'node:net';
import type { IncomingHttpHeaders } from 'node:http';

/** An error message if the Host header does not name this server. `names` lists the allowed domain names. */
export function misdirection(
  { host = '' }: IncomingHttpHeaders,
  names: readonly string[],
): string | undefined {
  const name = host
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
    .toLowerCase();
  const isOurs = isUnownable(name) || names.some((ours) => ours.toLowerCase() === name);
  return isOurs
    ? undefined
    : `"${name}" is not a name of this server: use its address, or start it with --http-name ${name}`;
}

/** Whether an attacker cannot register the name: an IP address, `*.localhost`, or a name without a dot. */
const isUnownable = (name: string): boolean =>
  isIP(name) !== 0 || !name.includes('.') || name.endsWith('.localhost');

/** Whether the request comes from a page that is not ours. */
export function isFromOtherPage({ host = '', origin, ...headers }: IncomingHttpHeaders): boolean {
  const site = headers['sec-fetch-site'];
  const isFromElsewhere = site !== undefined && site !== 'same-origin' && site !== 'none';
  const isFromOther = origin !== undefined && origin.replace(/^https?:\/\//, '') !== host;
  return isFromElsewhere || isFromOther;
}
