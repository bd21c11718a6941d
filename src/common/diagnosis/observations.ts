/** What `piazza-client doctor` has seen of a cluster, and which ports it tries for that. */
import { type Address, isLoopback, parseRedisAddress } from '../address.ts';
import type { ClusterEvent, Status } from '../message/admin.ts';
import { type ProcessReport, processReportsOf } from '../message/process-reports.ts';

export type Protocol = 'tcp' | 'udp';

export interface Probe extends Address {
  readonly protocol: Protocol;
  /** As the status has it. */
  readonly address: string;
}

/** `refused`: the machine is there, and nobody listens. `silent`: no answer, no route, or a name that does not resolve. */
export type Reach = 'open' | 'refused' | 'silent';

export interface Observations {
  readonly status: Status;
  /** Oldest first. */
  readonly events: readonly ClusterEvent[];
  /** By `probeName`. */
  readonly reaches: ReadonlyMap<string, Reach>;
  /** Milliseconds since 1970. */
  readonly now: number;
}

export const probeName = (protocol: Protocol, address: string): string => `${protocol} ${address}`;

/**
 * Only addresses that the status names. `isLocal`: the cluster was reached at a loopback address. If not, its own loopback
 * addresses mean another machine than this one, and are left alone.
 */
export function probesOf(status: Status, isLocal: boolean): readonly Probe[] {
  const probe = (protocol: Protocol, address: string | undefined): readonly Probe[] => {
    const parsed = address === undefined ? undefined : parseRedisAddress(address);
    if (address === undefined || parsed === undefined || (isLoopback(parsed.host) && !isLocal)) return [];
    return [{ protocol, address, ...parsed }];
  };
  return processReportsOf(status).flatMap(({ server, slave, usage }) => [
    ...probe('tcp', slave?.address),
    ...probe('tcp', slave?.peerAddress),
    ...probe('tcp', server?.address),
    // A version that does not report its usage does not answer by UDP either.
    ...probe('udp', usage && server?.address),
  ]);
}

/** As an operator knows it: a `piazza-server` by its port for clients. */
export function nameOf({ machine, server, slave }: ProcessReport): string {
  if (server === undefined) return `slave ${slave?.id ?? machine}`;
  return slave === undefined ? `coordination server ${server.address}` : `machine ${machine}`;
}
