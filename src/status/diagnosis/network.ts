/**
 * Findings about the ports of live servers, as seen from the host that runs `piazza-client doctor`.
 *
 * A firewall, proxy or container may hide ports from this host on purpose. So an unreachable TCP port is a problem only
 * if the same kind of port is reachable on another server, and a UDP port only if it is reachable by TCP.
 */
import { type Finding, listed } from './finding.ts';
import {
  nameOf,
  type Observations,
  probeName,
  type Protocol,
  type Reach,
  type NamedReport,
  namedReportsOf,
} from './observations.ts';

export function networkFindings({ status, reaches }: Observations): readonly Finding[] {
  const living = namedReportsOf(status).filter(({ isAlive }) => isAlive);
  const reachOf = (protocol: Protocol, address: string): Reach | undefined =>
    reaches?.get(probeName(protocol, address));
  const portsOf = (addressOf: (report: NamedReport) => string | undefined): readonly Port[] =>
    living.flatMap((report) => {
      const address = addressOf(report) ?? '';
      const reach = reachOf('tcp', address);
      return reach === undefined ? [] : [{ name: nameOf(report), address, reach }];
    });
  const forClients = portsOf(({ slave }) => slave?.address);
  const forSlaves = portsOf(({ slave }) => slave?.peerAddress);
  const forServers = portsOf(({ server }) => server?.address);
  const deaf = forServers.filter(
    ({ address, reach }) => reach === 'open' && reachOf('udp', address) === 'silent',
  );
  return [
    ...closed(forClients, 'clients', 'Sentinel and cluster clients are sent there'),
    ...closed(forSlaves, 'other slaves', 'writes are replicated over it'),
    ...closed(forServers, 'other servers', 'all servers need it when that one leads'),
    ...hidden(forClients),
    ...deaf.map(withoutUdp),
  ];
}

interface Port {
  readonly name: string;
  readonly address: string;
  readonly reach: Reach;
}

function closed(ports: readonly Port[], whom: string, why: string): readonly Finding[] {
  if (!ports.some(({ reach }) => reach === 'open')) return [];
  return ports
    .filter(({ reach }) => reach !== 'open')
    .map(({ name, address, reach }) => ({
      level: 'warning',
      check: 'ports',
      text: `${name} is alive, but its port for ${whom}, ${address}, ${reach === 'refused' ? 'refuses connections' : 'does not answer'}`,
      advice: `open that TCP port in the firewall, and check --bind and --advertise: ${why}`,
    }));
}

function hidden(ports: readonly Port[]): readonly Finding[] {
  if (ports.length === 0 || ports.some(({ reach }) => reach === 'open')) return [];
  const text = `none of the addresses that the cluster names can be reached from here: ${listed(ports.map(({ address }) => address))}`;
  const advice =
    'behind a proxy that is normal; Sentinel and cluster clients need them. To check the ports, run this on one of the machines';
  return [{ level: 'note', check: 'ports', text, advice }];
}

const withoutUdp = ({ name, address }: Port): Finding => ({
  level: 'warning',
  check: 'udp',
  text: `${name} answers at ${address} by TCP, but not by UDP`,
  advice: 'allow UDP to that port as well: without heartbeats it cannot lead',
});
