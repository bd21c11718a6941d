/**
 * What a coordination server exports: its own metrics, and those of the cluster while it leads.
 *
 * Invariant: no stale series is exported. A standby, an isolated leader and a deposed leader omit the cluster metrics.
 *
 * Events are counted from the messages that the coordinator sends. A `fence` (start a partition's new epoch) or `grow`
 * (add a replica) that is resent after a slave has reconnected is counted once.
 */
import { uncertainCauses } from '../../../common/fault.ts';
import type { Finding } from '../../../status/diagnosis/finding.ts';
import type { Epoch, Partition, SlaveId } from '../../../common/ids.ts';
import { packageVersion } from '../../../common/io/version.ts';
import type { Status } from '../../../common/message/admin.ts';
import type { ToSlave } from '../../../common/message/control.ts';
import { processReportsOf } from '../../../common/message/process-reports.ts';
import type { View } from '../../../common/view.ts';
import type { GatewayCounters, OwnStats } from '../../../gateway/io/port.ts';
import type { LinkCounters } from '../control-links.ts';
import { clusterTable, findingsTable } from './cluster-metrics.ts';
import { indexTable } from './index-metrics.ts';
import { ALERTED_CODES, type Process, processTable } from './process-metrics.ts';
import { createMetrics, fromZero, type Metrics, type Table, textOf } from './registry.ts';

/** Counts events since this server started. */
export class EventCounters {
  deaths = 0;
  fences = 0;
  grows = 0;
  commits = 0;
  heartbeats = 0;
  readonly #dead = new Set<SlaveId>();
  readonly #fenced = new Map<Partition, Epoch>();
  readonly #grown = new Map<Partition, Epoch>();

  /** Slaves that are dead in the first view died before this start, so they are not counted. */
  begin(view: View): void {
    this.onView(view);
    this.deaths = 0;
  }

  onSent(message: ToSlave): void {
    if (message.kind === 'fence') {
      for (const partition of message.partitions)
        this.fences += firstTime(this.#fenced, partition, message.epoch);
    }
    if (message.kind === 'grow') this.grows += firstTime(this.#grown, message.partition, message.epoch);
  }

  onView(view: View): void {
    for (const { id, stage } of view.slaves.values()) {
      if (stage !== 'dead') this.#dead.delete(id);
      else if (!this.#dead.has(id)) {
        this.#dead.add(id);
        this.deaths += 1;
      }
    }
  }
}

function firstTime(known: Map<Partition, Epoch>, partition: Partition, epoch: Epoch): 0 | 1 {
  if ((known.get(partition) ?? 0) >= epoch) return 0;
  known.set(partition, epoch);
  return 1;
}

export interface Sources {
  readonly eventCounters: EventCounters;
  /** Where the leader is, as far as this server knows. A leader without a quorum counts as `none`. */
  readonly leader: () => 'here' | 'elsewhere' | 'none';
  readonly status: () => Status;
  readonly findings: (status: Status) => readonly Finding[];
  /** This process's own metrics. Undefined if fetching them times out. */
  readonly own: () => Promise<OwnStats | undefined>;
  readonly links: () => LinkCounters;
  readonly heartbeatsMalformed: () => number;
  readonly heartbeatsForged: () => number;
}

export function serverMetrics(sources: Sources): Metrics {
  const version = packageVersion();
  return createMetrics(async () => {
    const own = await sources.own();
    // Nothing is awaited from here on, so the remaining metrics are a consistent snapshot.
    const status = sources.leader() === 'here' ? sources.status() : undefined;
    const processes = [...(own ? [{ ...own, version }] : []), ...(status ? separateSlavesOf(status) : [])];
    return [
      textOf(serverTable, sources),
      status && textOf(clusterTable, status),
      status && textOf(indexTable, status),
      status && textOf(findingsTable, sources.findings(status)),
      textOf(processTable, processes),
      own?.gateway && textOf(gatewayTable, own.gateway),
    ].join('');
  });
}

const separateSlavesOf = (status: Status): readonly Process[] =>
  processReportsOf(status).flatMap(({ server, slave, version, usage }) =>
    server === undefined && usage !== undefined ? [{ slave: slave?.id, version, usage }] : [],
  );

export const serverTable: Table<Sources> = {
  leader: {
    kind: 'gauge',
    help: '1 if this server is the leader and has a quorum',
    read: ({ leader }) => Number(leader() === 'here'),
  },
  has_leader: {
    kind: 'gauge',
    help: '1 if this server is the leader or hears one',
    read: ({ leader }) => Number(leader() !== 'none'),
  },
  deaths_total: {
    kind: 'counter',
    help: 'Slaves that this server declared dead as the leader',
    read: ({ eventCounters }) => eventCounters.deaths,
  },
  fences_total: {
    kind: 'counter',
    help: 'Fences that this server ordered as the leader, one for each failover or leadership transfer of a partition',
    read: ({ eventCounters }) => eventCounters.fences,
  },
  grows_total: {
    kind: 'counter',
    help: 'New replicas of partitions that this server ordered as the leader',
    read: ({ eventCounters }) => eventCounters.grows,
  },
  journal_commits_total: {
    kind: 'counter',
    help: 'Commits of the metadata log by this server as the leader',
    read: ({ eventCounters }) => eventCounters.commits,
  },
  heartbeats_total: {
    kind: 'counter',
    help: 'Heartbeats received',
    read: ({ eventCounters }) => eventCounters.heartbeats,
  },
  heartbeats_malformed_total: {
    kind: 'counter',
    help: 'Invalid datagrams received on the peer port',
    read: ({ heartbeatsMalformed }) => heartbeatsMalformed(),
  },
  heartbeats_forged_total: {
    kind: 'counter',
    help: 'Heartbeats that were not signed by the slave that they name',
    read: ({ heartbeatsForged }) => heartbeatsForged(),
  },
  control_links: { kind: 'gauge', help: 'Open control links', read: ({ links }) => links().open },
  control_links_unregistered: {
    kind: 'gauge',
    help: 'Open control links without a registered slave',
    read: ({ links }) => links().unregistered,
  },
  control_links_turned_away_total: {
    kind: 'counter',
    help: 'Control links that were refused, or closed because no slave registered in time',
    read: ({ links }) => links().turnedAway,
  },
  control_frames_malformed_total: {
    kind: 'counter',
    help: 'Invalid messages on control links; each closed its link',
    read: ({ links }) => links().malformed,
  },
};

const EXPECTED_ERRORS = [
  ...ALERTED_CODES.filter((code) => code !== 'UNCERTAIN'),
  ...Object.keys(uncertainCauses).map((cause) => `UNCERTAIN ${cause}`),
];

export const gatewayTable: Table<GatewayCounters> = {
  clients: {
    kind: 'gauge',
    help: "Connections to this server's port for clients",
    read: ({ clients }) => clients,
  },
  commands_total: {
    kind: 'counter',
    help: 'Commands that clients sent to this server',
    read: ({ commands }) => commands,
  },
  commands_waiting: {
    kind: 'gauge',
    help: 'Commands that are queued until their partition is available',
    read: ({ waiting }) => waiting,
  },
  commands_in_flight: {
    kind: 'gauge',
    help: 'Commands forwarded to slaves and not answered yet',
    read: ({ inFlight }) => inFlight,
  },
  errors_total: {
    kind: 'counter',
    help: 'Errors of forwarded commands, by code; UNCERTAIN also by cause',
    read: ({ errors }) =>
      fromZero(EXPECTED_ERRORS, errors).map(([error, count]) => {
        const [code, cause] = error.split(' ');
        return [{ code, cause }, count];
      }),
  },
};
