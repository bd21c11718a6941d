/** What is known of a cluster, and which ports `piazza-client doctor` probes to learn more. */
import { type Address, isLoopback, parseRedisAddress } from '../../common/address.ts';
import type { ClusterEvent, Status } from '../../common/message/admin.ts';
import { type ProcessReport, processReportsOf } from '../../common/message/process-reports.ts';
import { durationText } from '../../common/text/amounts.ts';
import { phraseOf, wordingOf } from '../text/wording.ts';
import { named } from '../../common/text/phrase.ts';

const HOUR_MS = 3_600_000;

/** Older events are shown by their age, since a time of day would not say which day is meant. */
const TIME_OF_DAY_MS_MAX = 12 * HOUR_MS;

export type Protocol = 'tcp' | 'udp';

export interface Probe extends Address {
  readonly protocol: Protocol;
  /** The address exactly as it appears in the status. */
  readonly address: string;
}

/**
 * `refused`: the machine is there, and nobody listens. `silent`: no reply, no route, or a name that does not resolve.
 */
export type Reach = 'open' | 'refused' | 'silent';

export interface Observations {
  readonly status: Status;
  /** The events, oldest first. Empty for a user who may not read them. */
  readonly events: readonly ClusterEvent[];
  /** The results of the port probes, by `probeName`. Only `doctor` probes ports. */
  readonly reaches?: ReadonlyMap<string, Reach> | undefined;
  /** Milliseconds since 1970. */
  readonly now: number;
  /** Formats a time of day in the reader's time zone. */
  readonly timeOfDay: (at: number) => string;
}

/** The events of the last hour. */
export const recentEvents = ({ events, now }: Observations): readonly ClusterEvent[] =>
  events.filter(({ at }) => now - at < HOUR_MS);

export const whenText = (at: number, { now, timeOfDay }: Observations): string =>
  now - at < TIME_OF_DAY_MS_MAX ? `at ${timeOfDay(at)}` : `${durationText(now - at)} ago`;

/** The result of probing a process's TCP port. Undefined if it was not probed. */
export const reachOf = ({ server, slave }: ProcessReport, { reaches }: Observations): Reach | undefined =>
  reaches?.get(probeName('tcp', slave?.address ?? server?.address ?? ''));

export const probeName = (protocol: Protocol, address: string): string => `${protocol} ${address}`;

/**
 * The ports to probe, taken from the status. `isLocal` means that the cluster was reached at a loopback address.
 * Otherwise, loopback addresses in the status refer to another host, and are skipped.
 */
export function probesOf(status: Status, isLocal: boolean): readonly Probe[] {
  const probe = (protocol: Protocol, address: string | undefined): readonly Probe[] => {
    const parsed = address === undefined ? undefined : parseRedisAddress(address);
    if (address === undefined || parsed === undefined || (isLoopback(parsed.host) && !isLocal)) return [];
    return [{ protocol, address, ...parsed }];
  };
  return processReportsOf(status).flatMap(({ server, slave }) => [
    ...probe('tcp', slave?.address),
    ...probe('tcp', slave?.peerAddress),
    ...probe('tcp', server?.address),
    ...probe('udp', server?.address),
  ]);
}

export interface NamedReport extends ProcessReport {
  /** The process's name for operators. A `piazza-server` is named by its client address. */
  readonly name: string;
}

export function namedReportsOf(status: Status): readonly NamedReport[] {
  const worded = wordingOf(status);
  return processReportsOf(status).map((report) => ({ name: worded(named(ringNameOf(report))), ...report }));
}

export const nameOf = ({ name }: NamedReport): string => name;

export const quotedEvent = (event: ClusterEvent, status: Status): string =>
  wordingOf(status)(phraseOf(event));

function ringNameOf({ machine, server, slave }: ProcessReport): string {
  if (server === undefined) return `slave ${slave?.id ?? machine}`;
  return slave === undefined ? `coordination server ${server.address}` : `machine ${machine}`;
}
