/**
 * The tables of the status. A cluster that acts as a single Redis gets a table of machines. Any other cluster gets a
 * table of slaves, and a table of the machines that they run on.
 *
 *     MACHINE        ROLE    KEYS  CLIENTS  BUSY  MEMORY    DISK FREE
 *     10.0.0.1:6379  master  1234  12       35%   81.0 MiB  40.2 GiB
 *
 *     SLAVE  STATE  ADDRESS         PID   OWN         KEYS  PREVIOUS  KEYS  BUSY
 *     s1     alive  127.0.0.1:7001  4242  86 (33.6%)  1234  84        1199  35%
 */
import { hasCounted, isLed, isOneRedis, type Role, roleOf } from '../diagnosis/machines.ts';
import type {
  MachineStatus,
  ServerState,
  ServerStatus,
  SlaveState,
  SlaveStatus,
  Status,
} from '../../common/message/admin.ts';
import { type ProcessReport, processReportsOf } from '../../common/message/process-reports.ts';
import type { Usage } from '../../common/message/usage.ts';
import { bytesText, counted, percentText } from '../../common/text/amounts.ts';
import { zonesIn } from './machines-text.ts';
import type { Color, Paint } from './paint.ts';
import { columns } from './table.ts';

const COLORS: Readonly<Record<SlaveState | ServerState | Role, Color>> = {
  leads: 'green',
  standby: 'green',
  gateway: 'green',
  down: 'red',
  joining: 'cyan',
  alive: 'green',
  suspect: 'yellow',
  dead: 'red',
  draining: 'cyan',
  master: 'green',
  replica: 'green',
  spare: 'dim',
  unknown: 'dim',
};

/** The event-loop lag at which a slave's row shows a warning. */
const LAG_MS_MIN = 100;

/** An undefined cell is unknown or empty. A column that is `false` is left out. */
type Column<Row> = false | readonly [head: string, cellOf: (row: Row) => string | number | undefined];

function tableOf<Row>(rows: readonly Row[], all: readonly Column<Row>[]): string {
  const shown = all.filter((column) => column !== false);
  return columns([
    shown.map(([head]) => head),
    ...rows.map((row) => shown.map(([, cellOf]) => `${cellOf(row) ?? '-'}`)),
  ]);
}

export function statusTables(status: Status, paint: Paint): string {
  if (isOneRedis(status)) return roleTable(status, paint);
  const slaves = status.slaves.length === 0 ? 'no slaves\n' : slaveTable(status, paint);
  return `${slaves}\n${placeTable(status, paint)}`;
}

/** Whether several versions of Piazza are at work, as during an upgrade. */
export const isMixed = (status: Status): boolean => versionsIn(status).length > 1;

const versionsIn = ({ slaves, coordination }: Status): readonly string[] => [
  ...new Set([coordination, ...slaves].flatMap((server) => server.version ?? [])),
];

/** Names the version that all servers run. Undefined if they differ; tables and findings then name each machine's. */
export function versionText(status: Status): string | undefined {
  const [only, other] = versionsIn(status);
  return only === undefined || other !== undefined ? undefined : `all servers run Piazza ${only}`;
}

const hasSick = ({ slaves }: Status): boolean => slaves.some(({ sick }) => sick !== undefined);

const painted = (word: keyof typeof COLORS, paint: Paint): string => paint(word, COLORS[word]);

const stateOf = ({ state }: SlaveStatus, status: Status): SlaveState | 'unknown' =>
  isLed(status) ? state : 'unknown';

/** The part of the last seconds in which a process's thread was not idle. */
function busyText(usage: Usage | undefined): string | undefined {
  const load = usage?.thread?.recent;
  return load && percentText(load.busy);
}

function roleTable(status: Status, paint: Paint): string {
  const keysOf = ({ slave }: ProcessReport): number | undefined =>
    slave && hasCounted(slave, status) ? slave.own.keys + slave.previous.keys : undefined;
  const notesOf = ({ server, slave }: ProcessReport): readonly string[] => [
    ...(server?.state === 'leads' ? ['leader'] : []),
    ...(slave === undefined || ['alive', 'dead'].includes(slave.state) ? [] : [painted(slave.state, paint)]),
    ...(slave === undefined ? [] : troublesOf(slave, paint)),
  ];
  return tableOf(processReportsOf(status), [
    ['MACHINE', ({ slave, machine }) => slave?.address ?? machine],
    zonesIn(status).length > 0 && ['ZONE', ({ slave, server }) => (slave ?? server)?.zone],
    ['ROLE', (report) => painted(roleOf(report, status), paint)],
    hasSick(status) && ['SICK', ({ slave }) => slave?.sick],
    isMixed(status) && ['VERSION', ({ version }) => version],
    ['KEYS', keysOf],
    ['CLIENTS', ({ usage }) => usage?.clients],
    ['BUSY', ({ usage }) => busyText(usage)],
    ['MEMORY', ({ usage }) => usage && bytesText(usage.memoryBytes)],
    ['DISK FREE', ({ usage }) => usage?.disk && bytesText(usage.disk.freeBytes)],
    ['', (report) => (isLed(status) ? notesOf(report).join(', ') : '')],
  ]);
}

function slaveTable(status: Status, paint: Paint): string {
  const { slaves, partitions } = status;
  const shareText = (count: number): string => `${count} (${((100 * count) / partitions).toFixed(1)}%)`;
  const notesOf = (slave: SlaveStatus): readonly string[] => {
    const held = counted(slave.own.partitions + slave.previous.partitions, 'partition', 'partitions');
    return [...(slave.state === 'draining' ? [`${held} to move`] : []), ...troublesOf(slave, paint)];
  };
  return tableOf(slaves, [
    ['SLAVE', ({ id }) => id],
    slaves.some(({ zone }) => zone !== undefined) && ['ZONE', ({ zone }) => zone],
    hasSick(status) && ['SICK', ({ sick }) => sick],
    isMixed(status) && ['VERSION', ({ version }) => version],
    ['STATE', (slave) => painted(stateOf(slave, status), paint)],
    ['ADDRESS', ({ address }) => address],
    ['PID', ({ pid }) => pid],
    ['OWN', ({ own }) => shareText(own.partitions)],
    ['KEYS', (slave) => (hasCounted(slave, status) ? slave.own.keys : undefined)],
    ['PREVIOUS', ({ previous }) => previous.partitions],
    ['KEYS', (slave) => (hasCounted(slave, status) ? slave.previous.keys : undefined)],
    ['BUSY', ({ usage }) => busyText(usage)],
    ['', (slave) => notesOf(slave).join(', ')],
  ]);
}

const troublesOf = ({ damage, space, lag = 0, durability }: SlaveStatus, paint: Paint): readonly string[] => [
  ...(damage === undefined ? [] : [paint('damaged data', 'red')]),
  ...(space === 'low' ? [paint('low on disk space', 'red')] : []),
  ...(lag >= LAG_MS_MIN ? [paint(`event loop ${Math.round(lag)} ms late`, 'yellow')] : []),
  ...(durability === 'os' ? ['not fsynced'] : []),
];

function placeTable(status: Status, paint: Paint): string {
  const byId = new Map(status.slaves.map((slave) => [slave.id, slave]));
  const slavesAt = ({ slaves }: MachineStatus): readonly SlaveStatus[] =>
    slaves.flatMap((id) => byId.get(id) ?? []);
  const cellOf = (items: readonly string[]): string | undefined => items.join(', ') || undefined;
  const slaveText = (slave: SlaveStatus): string => `${slave.id} ${painted(stateOf(slave, status), paint)}`;
  const serverText = ({ state, usage }: ServerStatus): string => {
    const busy = busyText(usage);
    return `${painted(state, paint)}${busy === undefined ? '' : ` (${busy} busy)`}`;
  };
  return tableOf(status.machines, [
    ['MACHINE', ({ address }) => address],
    zonesIn(status).length > 0 && [
      'ZONE',
      (one) => cellOf(zonesIn({ slaves: slavesAt(one), machines: [one] })),
    ],
    ['COORDINATION', ({ servers }) => cellOf(servers.map(serverText))],
    ['SLAVES', (one) => cellOf(slavesAt(one).map(slaveText))],
  ]);
}
