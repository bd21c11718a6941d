/**
 * Detects cross-site requests and DNS rebinding.
 *
 * Whoever runs Piazza also visits other pages with the same browser, and any of them can send requests to
 * `localhost:7080`. Two things give them away. If a foreign page makes its own name point to this machine (DNS
 * rebinding), so that it can read what we answer, that name is in the `host` header. And the browser says from which
 * site a request comes.
 *
 * Programs such as curl send neither of the browser's headers, and may do what they can do with `redis-cli` anyway.
 */
import { isIP } from 'node:net';
import type { IncomingHttpHeaders } from 'node:http';

/**
 * Why the Host header does not name this server; undefined if it does. `names`: this server's names that contain a dot.
 */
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

/** Nobody on the Internet can own a name without a dot, such as `localhost` or that of a container. */
const isUnownable = (name: string): boolean =>
  isIP(name) !== 0 || !name.includes('.') || name.endsWith('.localhost');

/** Whether the request comes from a page that is not ours. */
export function isFromOtherPage({ host = '', origin, ...headers }: IncomingHttpHeaders): boolean {
  const site = headers['sec-fetch-site'];
  const isFromElsewhere = site !== undefined && site !== 'same-origin' && site !== 'none';
  const isFromOther = origin !== undefined && origin.replace(/^https?:\/\//, '') !== host;
  return isFromElsewhere || isFromOther;
}
