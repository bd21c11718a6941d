/**
 * Tests whether a server's TCP or UDP port is reachable from this host. The probes send no password, and never throw.
 */
import { lookup } from 'node:dns/promises';
import { setTimeout as pause } from 'node:timers/promises';

import { probePort } from '../common/io/link.ts';
import { openUdp } from '../common/io/udp.ts';
import { ECHO_REPLY, ECHO_REQUEST } from '../common/wire/echo.ts';
import type { Probe, Reach } from '../status/diagnosis/observations.ts';

/** The timeout of a probe: long enough for TCP to retransmit a lost SYN. */
const REPLY_MS_MAX = 1_500;

/** The UDP probe is repeated, so that a few lost datagrams are not taken for a blocked port. */
const REPEAT_MS = 100;

export const reachOf = (probe: Probe): Promise<Reach> =>
  probe.protocol === 'tcp' ? probePort(probe.host, probe.port, REPLY_MS_MAX) : echoAt(probe);

async function echoAt({ host, port }: Probe): Promise<Reach> {
  const found = await lookup(host).catch(() => undefined);
  if (found === undefined) return 'silent';
  // The socket is not connected, since a host with several addresses may reply from a different address.
  const socket = openUdp(found.family);
  let reach: Reach = 'silent';
  socket.on('message', (bytes) => {
    if (bytes.equals(ECHO_REPLY)) reach = 'open';
  });
  // Ignore send errors: no reply comes, so the result is `silent`.
  socket.on('error', () => undefined);
  const isSilent = (): boolean => reach === 'silent';
  for (let waitedMs = 0; isSilent() && waitedMs < REPLY_MS_MAX; waitedMs += REPEAT_MS) {
    socket.send(ECHO_REQUEST, port, found.address);
    await pause(REPEAT_MS);
  }
  socket.close();
  return reach;
}
