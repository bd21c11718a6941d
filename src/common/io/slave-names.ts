/** Derives the id of a slave from its address, for slaves that no operator names. */
import { createHash } from 'node:crypto';

import type { Address } from '../address.ts';

const HOST_CHARACTERS_MAX = 40;
const HASH_DIGITS = 8;

/** Appends a hash if the truncated host name collides with one of `servers`, as StatefulSet pod names can. */
export function uniqueNameOf(own: Address, servers: readonly Address[]): string {
  const name = nameOf(own);
  if (!servers.some((other) => other.host !== own.host && nameOf(other) === name)) return name;
  return `${name}-${createHash('sha256').update(own.host).digest('hex').slice(0, HASH_DIGITS)}`;
}

const nameOf = ({ host, port }: Address): string =>
  `${
    host
      .replaceAll(/[^A-Za-z0-9.-]/g, '-')
      .replace(/^[.-]+/, '')
      .slice(0, HOST_CHARACTERS_MAX) || 'host'
  }-${port}`;
