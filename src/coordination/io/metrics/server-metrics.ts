/**
 * The coordination server's metrics, as a table.
 *
 * Events are counted from the machine's effects. An order that is sent again after a reconnection is counted once. The
 * help texts say what each number means.
 */
import type { Epoch, Partition, SlaveId } from '../../../common/ids.ts';
import type { SlaveState, Status } from '../../../common/message/admin.ts';
import type { ToSlave } from '../../../common/message/control.ts';
import { processReportsOf } from '../../../common/message/process-reports.ts';
import type { WriteTimes } from '../../../common/message/trace.ts';
import type { View } from '../../../common/view.ts';
import type { GatewayCounters } from '../../../gateway/io/port.ts';
import { createMetrics, type Figure, type Metric, type Metrics } from './registry.ts';
import type { LinkCounters } from '../control-links.ts';

/** What has happened since the start. */
export class Happenings {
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
  readonly happenings: Happenings;
  /** Undefined: another coordination server leads, and knows it. */
  readonly status: () => Status | undefined;
  readonly links: () => LinkCounters;
  readonly heartbeatsMalformed: () => number;
  readonly heartbeatsForged: () => number;
  readonly gateway: () => GatewayCounters;
}

const STAGES: readonly SlaveState[] = ['joining', 'alive', 'suspect', 'dead', 'draining'];

export const serverMetrics = (sources: Sources): Metrics =>
  createMetrics({ ...clusterTable(sources), ...writesTable(sources), ...trafficTable(sources) });

/** `UNCERTAIN copy-slow` has a cause after its code. Other errors have none. */
function labelsOf(error: string): Readonly<Record<string, string>> {
  const [code = '', cause] = error.split(' ');
  return cause === undefined ? { code } : { code, cause };
}

const NOBODY: Pick<Status, 'slaves'> = { slaves: [] };

const known = (status: Status | undefined, read: (status: Status) => number): number | undefined =>
  status && read(status);

const measured = ({
  slaves,
}: Pick<Status, 'slaves'>): readonly { readonly id: string; readonly times: WriteTimes }[] =>
  slaves.flatMap(({ id, writeTimes }) => (writeTimes === undefined ? [] : [{ id, times: writeTimes }]));

const clusterTable = ({ happenings, status }: Sources): Readonly<Record<string, Metric>> => ({
  slaves: {
    kind: 'gauge',
    help: 'Slaves by state',
    labels: ['stage'],
    readEach: () => {
      const { slaves } = status() ?? NOBODY;
      return STAGES.map((stage) => [{ stage }, slaves.filter(({ state }) => state === stage).length]);
    },
  },
  process_up: {
    kind: 'gauge',
    help: '1 if the leader takes this coordination server or slave to be alive',
    labels: ['machine', 'server', 'slave'],
    readEach: () => {
      const known = status();
      return (known === undefined ? [] : processReportsOf(known)).map(
        ({ machine, server, slave, isAlive }) => [
          { machine, server: server?.address ?? '', slave: slave?.id ?? '' },
          Number(isAlive),
        ],
      );
    },
  },
  partitions: { kind: 'gauge', help: 'Partitions of the cluster', read: () => status()?.partitions },
  partitions_healing: {
    kind: 'gauge',
    help: 'Partitions that are changing hands, waiting for a copy, or not available yet',
    read: () => status()?.healing.partitions,
  },
  partitions_waiting: {
    kind: 'gauge',
    help: 'Partitions that are unavailable now, because they are lost, not open yet, or their owner is dead',
    read: () => known(status(), ({ waiting }) => waiting?.partitions ?? 0),
  },
  partitions_read_only: {
    kind: 'gauge',
    help: 'Partitions that are read-only now',
    read: () => known(status(), ({ waiting }) => waiting?.readOnly ?? 0),
  },
  waiting_seconds: {
    kind: 'gauge',
    help: 'How long the longest-waiting partition has been unavailable or read-only',
    read: () => known(status(), ({ waiting }) => (waiting?.sinceMs ?? 0) / 1_000),
  },
  partitions_lost: {
    kind: 'gauge',
    help: 'Partitions without a live full copy',
    read: () => known(status(), ({ lost }) => lost?.length ?? 0),
  },
  healthy: {
    kind: 'gauge',
    help: '1 if every partition has all its copies',
    read: () => known(status(), ({ state }) => (state === 'healthy' ? 1 : 0)),
  },
  epoch: { kind: 'gauge', help: 'Epoch of the newest configuration', read: () => status()?.epoch },
  deaths_total: { kind: 'counter', help: 'Slaves that were declared dead', read: () => happenings.deaths },
  fences_total: {
    kind: 'counter',
    help: 'Fences, one for each partition that changed hands',
    read: () => happenings.fences,
  },
  grows_total: {
    kind: 'counter',
    help: 'Copies of partitions that were started',
    read: () => happenings.grows,
  },
  journal_commits_total: {
    kind: 'counter',
    help: 'Commits of the journal',
    read: () => happenings.commits,
  },
});

const writesTable = ({ status }: Sources): Readonly<Record<string, Metric>> => ({
  slave_uncertain_total: {
    kind: 'counter',
    help: 'How often clients of a slave were told that the outcome of a write is not known, by cause (docs/troubleshooting.md)',
    labels: ['slave', 'cause'],
    readEach: () =>
      (status() ?? NOBODY).slaves.flatMap(({ id, uncertain = [] }) =>
        uncertain.map(({ cause, count }): Figure => [{ slave: id, cause }, count]),
      ),
  },
  writes_measured_total: {
    kind: 'counter',
    help: 'Writes whose time was measured by their owner, one every 50 ms at most',
    labels: ['slave'],
    readEach: () => measured(status() ?? NOBODY).map(({ id, times }) => [{ slave: id }, times.writes]),
  },
  write_seconds_total: {
    kind: 'counter',
    help: "How long these writes took together, from their arrival until they were in the owner's log, on its disk, and committed",
    labels: ['slave', 'until'],
    readEach: () =>
      measured(status() ?? NOBODY).flatMap(({ id, times }): readonly Figure[] => [
        [{ slave: id, until: 'logged' }, times.loggedUs / 1e6],
        [{ slave: id, until: 'stored' }, times.storedUs / 1e6],
        [{ slave: id, until: 'committed' }, times.committedUs / 1e6],
      ]),
  },
});

const trafficTable = ({
  happenings,
  links,
  heartbeatsMalformed,
  heartbeatsForged,
  gateway,
}: Sources): Readonly<Record<string, Metric>> => ({
  heartbeats_total: { kind: 'counter', help: 'Heartbeats received', read: () => happenings.heartbeats },
  heartbeats_malformed_total: {
    kind: 'counter',
    help: 'Invalid datagrams received on the peer port',
    read: heartbeatsMalformed,
  },
  heartbeats_forged_total: {
    kind: 'counter',
    help: 'Heartbeats that were not signed by the slave that they name',
    read: heartbeatsForged,
  },
  control_links: { kind: 'gauge', help: 'Open control links', read: () => links().open },
  control_links_unregistered: {
    kind: 'gauge',
    help: 'Open control links without a registered slave',
    read: () => links().unregistered,
  },
  control_links_turned_away_total: {
    kind: 'counter',
    help: 'Control links that were refused, or closed because no slave registered in time',
    read: () => links().turnedAway,
  },
  control_frames_malformed_total: {
    kind: 'counter',
    help: 'Invalid messages on control links; each closed its link',
    read: () => links().malformed,
  },
  clients: { kind: 'gauge', help: 'Clients of the gateway', read: () => gateway().clients },
  commands_total: {
    kind: 'counter',
    help: 'Commands that clients sent to the gateway',
    read: () => gateway().commands,
  },
  commands_waiting: {
    kind: 'gauge',
    help: 'Commands that the gateway is holding until their partition is available',
    read: () => gateway().waiting,
  },
  commands_in_flight: {
    kind: 'gauge',
    help: 'Commands sent to slaves and not answered yet',
    read: () => gateway().inFlight,
  },
  messages_missed_total: {
    kind: 'counter',
    help: 'Published messages that a slave missed because it was too slow',
    read: () => gateway().messagesMissed,
  },
  errors_total: {
    kind: 'counter',
    help: 'Errors that the gateway returned, by code; UNCERTAIN also by cause (docs/troubleshooting.md)',
    labels: ['code', 'cause'],
    readEach: () => Array.from(gateway().errors, ([error, count]) => [labelsOf(error), count]),
  },
});
