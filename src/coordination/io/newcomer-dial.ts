/**
 * Checks that a registering slave is reachable at the addresses that it advertises to clients and other slaves.
 *
 * Reaching the slave from here is not enough, because a loopback address means a different machine to each caller. So a
 * slave with a loopback address must have connected over the loopback, and it cannot share a cluster with slaves on
 * other machines. The result is a message for the user, or nothing if all is well.
 */
import { formatAddress, isLoopback } from '../../common/address.ts';
import { dialLink, isGone, probePort } from '../../common/io/link.ts';
import { addressesOf, isName, isOwnAddress, names, plainAddress } from '../../common/io/names.ts';
import type { Registration } from '../../common/message/control.ts';
import { codeOf, messageOf } from '../../common/util/thrown.ts';
import type { SlaveRecord } from '../../common/view.ts';
import { exitProofOf } from '../health/exit-proof.ts';

/** The connect timeout: long enough to survive a lost SYN, and well below the slave's registration timeout. */
const DIAL_MS = 2_000;

/**
 * The timeout for probing whether a slave has exited. A closed port refuses at once; if the probe times out, the normal
 * heartbeat timeout decides.
 */
const PROBE_MS = 200;

interface Newcomer {
  readonly newcomer: Pick<Registration, 'slave' | 'host' | 'port' | 'peerPort'>;
  /** The slaves that the newcomer must reach, and that must reach it. */
  readonly others: readonly Pick<SlaveRecord, 'id' | 'host'>[];
  /** The address from which the newcomer's control link comes; undefined if the link is gone. */
  readonly from: string | undefined;
}

export async function troubleReaching({ newcomer, others, from }: Newcomer): Promise<string | undefined> {
  const { host, port, peerPort } = newcomer;
  if (from === undefined) return undefined;
  if (isLoopback(host)) {
    const reason = isLoopback(from) ? await elsewhereOf(others) : `it connected from ${from}`;
    if (reason !== undefined)
      return `${host} can only be reached from the same machine, but ${reason}. ${REMEDY}`;
  } else if (!isOwnAddress(from)) {
    const hidden = others.find((other) => isLoopback(other.host));
    if (hidden !== undefined)
      return (
        `${hidden.id} has the address ${hidden.host}, which other machines cannot reach: ` +
        `start ${hidden.id} again with --host and an address of its machine`
      );
  }
  const [clients, slaves] = await Promise.all([
    troubleAt(host, port, 'clients'),
    troubleAt(host, peerPort, 'other slaves'),
  ]);
  return clients ?? slaves;
}

const REMEDY =
  'Start the slave with --host or --advertise and an address that the others can reach, and open its ports in the firewall';

async function troubleAt(host: string, port: number, who: string): Promise<string | undefined> {
  try {
    const handler = { frames: () => undefined, closed: () => undefined };
    const link = await dialLink({ host, port, timeoutMs: DIAL_MS, isProbe: true, handler: () => handler });
    link.destroy();
    return undefined;
  } catch (error) {
    const why = WORDS[codeOf(error) ?? ''] ?? messageOf(error);
    return `${who} cannot reach it at ${formatAddress({ host, port })}: ${why}. ${REMEDY}`;
  }
}

const WORDS: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'the connection was refused',
  ETIMEDOUT: `no answer within ${DIAL_MS} ms`,
  EHOSTUNREACH: 'no route to that host',
  ENETUNREACH: 'no route to that network',
  ENOTFOUND: 'the coordination server cannot resolve the name',
  EAI_AGAIN: 'the coordination server cannot resolve the name',
};

/** Names a slave on another machine, if there is one. */
async function elsewhereOf(others: Newcomer['others']): Promise<string | undefined> {
  for (const { id, host } of others) {
    const [address] = await addressesOf(host);
    if (address !== undefined && !isOwnAddress(address)) return `${id} is on another machine (${host})`;
  }
  return undefined;
}

/** Whether a slave's process has certainly exited. `from` is the source address of its last control link. */
export async function hasEnded({ host, peerPort }: SlaveRecord, from: string | undefined): Promise<boolean> {
  if (!isName(host)) return isGone(host, peerPort, PROBE_MS);
  const known = await addressesOf(host);
  const own = known.filter((address) => from !== undefined && plainAddress(address) === plainAddress(from));
  const proof = exitProofOf({ known, own, isDnsFailing: names.troubleOf(host) !== undefined });
  if (proof === undefined) return false;
  const results = await Promise.all([
    ...proof.mustRefuse.map((address) => isGone(address, peerPort, PROBE_MS)),
    ...proof.mustNotAccept.map(async (address) => (await probePort(address, peerPort, PROBE_MS)) !== 'open'),
  ]);
  return results.every(Boolean);
}
