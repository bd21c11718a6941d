/**
 * Decides whether a link has reached the coordination server that was dialled. Stale DNS may resolve a server's name to
 * an address that another server now has, or this server itself (I18).
 */
import { type Address, formatAddress } from '../../common/address.ts';
import type { StoreId } from '../../common/ids.ts';

export interface DialledServer {
  readonly address: Address;
  /** Our link to the address, while it is open. */
  readonly link?: object | undefined;
  /** The store id of the server that last answered at the address. */
  readonly store?: StoreId | undefined;
  /** The store id of the server that belongs at the address. */
  readonly expected?: StoreId;
}

/** Who the other end of a link says that it is. `entry`: its address in its own list of servers. */
interface ClaimedIdentity {
  readonly store: StoreId;
  readonly entry?: string | undefined;
}

/** The DNS cache's record of the dialled host, and of the IP address that the link has reached. */
interface DialledHost {
  readonly isName: boolean;
  /** Records that the right server has answered at this IP address. */
  noteProven(): void;
  /** Records that an unknown server has answered. Returns whether it may be taken for the right server. */
  notePlausible(): boolean;
  /** Whether the name has a further IP address to try. */
  hasUntried(): boolean;
}

/**
 * A `misled` link must be dropped. A link to another server than the `expected` one is `tolerated` if no other link
 * reaches that server, and either the name has no further address to try, or that server has answered there before.
 */
export type IdentityVerdict = 'expected' | 'tolerated' | 'misled';

export function identityVerdictOf(
  { store, entry }: ClaimedIdentity,
  { dialled, listed }: { readonly dialled: DialledServer; readonly listed: readonly DialledServer[] },
  host: DialledHost,
): IdentityVerdict {
  const claimed = host.isName ? listed.find(({ address }) => formatAddress(address) === entry) : undefined;
  // A server that names no entry of the list is recognised by its store id.
  const known = claimed ?? [dialled, ...listed].find(({ expected }) => expected === store);
  if (known === dialled) {
    host.noteProven();
    return 'expected';
  }
  if (known === undefined && host.notePlausible()) return 'expected';
  if (claimed?.link !== undefined && claimed.store === store) return 'misled';
  return dialled.store !== store && host.hasUntried() ? 'misled' : 'tolerated';
}

/**
 * Whether a link that has reached this server itself was meant for another server. `dialled` and `own` are indexes in
 * the list of servers, or -1 for an address that is not listed.
 */
export const isMisledToSelf = (
  { dialled, own }: { readonly dialled: number; readonly own: number },
  { isName }: Pick<DialledHost, 'isName'>,
): boolean => isName && dialled >= 0 && own >= 0 && dialled !== own;
