/**
 * The status of a cluster as a page for people: first what it means now, then the slaves and the machines.
 *
 *     healthy    every key has all its copies
 *
 *     SLAVE  STATE  ADDRESS         PID   OWN         KEYS  PREVIOUS  KEYS
 *     s1     alive  127.0.0.1:7001  4242  86 (33.6%)  1234  84        1199
 *
 *     MACHINE    COORDINATION  SLAVES
 *     127.0.0.1  leads         s1 alive
 *
 * The sentences use the contract's words for the four states. This file only formats a status.
 */
import { counted, durationText } from '../../../common/text/amounts.ts';
import { unreachable } from '../../../common/invariant.ts';
import type {
  ClusterState,
  LostPartition,
  ServerState,
  SlaveState,
  SlaveStatus,
  Status,
} from '../../../common/message/admin.ts';
import { keepingText } from '../../../common/text/keeping-text.ts';
import { machineRows, safetyText, zoneSafetyText } from '../../../common/text/machines-text.ts';
import { isMixed, slaveColumns } from '../../../common/text/slave-columns.ts';
import { upgradeText } from '../../../common/text/upgrade-text.ts';
import { waitingText } from '../../../common/text/waiting-text.ts';
import { readOnlyText } from '../../../common/move.ts';
import type { Color, Paint } from './paint.ts';
import { columns } from './table.ts';
import { usersLines } from '../../../common/text/users-text.ts';

/** Lost partitions beyond this number are only counted. */
const LOST_SHOWN_MAX = 8;

const STATE_COLORS: Readonly<Record<ClusterState, Color>> = {
  healthy: 'green',
  healing: 'yellow',
  degraded: 'yellow',
  unavailable: 'red',
};

const PROGRAM_COLORS: Readonly<Record<SlaveState | ServerState, Color>> = {
  leads: 'green',
  standby: 'green',
  down: 'red',
  joining: 'cyan',
  alive: 'green',
  suspect: 'yellow',
  dead: 'red',
  draining: 'cyan',
};

/** `progress`: a line about the progress of the healing. */
export function statusText(status: Status, paint: Paint, progress?: string): string {
  const { epoch, replication, replicas, partitions, state, upgrading, move } = status;
  const copies =
    replicas === 'all'
      ? 'a replica on every slave'
      : counted(replicas, 'replica of each key', 'replicas of each key');
  const lines = [
    `${paint(state, STATE_COLORS[state])}  ${meaningOf(status)}`,
    paint(
      `epoch ${epoch}, ${replication}, ${copies}, ${counted(partitions, 'partition', 'partitions')}${upText(status)}`,
      'dim',
    ),
    ...safetyLines(status, paint),
    ...(progress === undefined ? [] : [progress]),
    ...lostLines(status.lost ?? [], paint),
    ...divergedLines(status, paint),
    ...journalLines(status, paint),
    ...(upgrading === undefined ? [] : [paint(upgradeText(upgrading), 'yellow')]),
    ...(move === undefined ? [] : [paint(readOnlyText(move), 'yellow')]),
    ...usersLines(status.users).map((line) => paint(line, 'yellow')),
    '',
  ];
  return `${lines.join('\n')}\n${slaveTable(status, paint)}${machineTable(status, paint)}`;
}

function divergedLines({ diverged = [] }: Status, paint: Paint): readonly string[] {
  const partitions = counted(diverged.length, 'partition', 'partitions');
  return diverged.length === 0
    ? []
    : [paint(`the replicas of ${partitions} hold different data: run piazza-client doctor`, 'red')];
}

/** Within its rejoin grace, a dead slave is waited for. */
function copiesText({ healing, slaves }: Status): string {
  const isWaiting = slaves.some(({ state }) => state === 'dead') && (healing.copiedBytes ?? 0) === 0;
  const copies = `replicas of ${counted(healing.partitions, 'partition', 'partitions')}`;
  return isWaiting ? `${copies} are missing` : `${copies} are being rebuilt or rebalanced`;
}

function healthyText({ slaves }: Status): string {
  if (slaves.length === 0) return 'no slave has joined yet, so there is nothing to serve';
  const damaged = slaves.find(({ damage, own }) => damage !== undefined && own.partitions > 0);
  return damaged === undefined
    ? 'every key has all its replicas'
    : `but the data of ${damaged.id} is DAMAGED, and it takes no writes: run piazza-client doctor`;
}

function remedyOf({ slaves }: Status): string {
  const sick = slaves.find((slave) => slave.sick !== undefined && slave.state !== 'dead');
  return sick === undefined ? 'start another slave' : `${sick.id} is sick, and returns when it is well`;
}

/** What the state means for users of the cluster right now. */
export function meaningOf(status: Status): string {
  const { state, waiting, partitions, lost } = status;
  switch (state) {
    case 'healthy':
      return healthyText(status);
    case 'healing':
      return waitingText(waiting, partitions) ?? `all data is available; ${copiesText(status)}`;
    case 'degraded':
      return `all data is available, but there are too few slaves for all replicas: ${remedyOf(status)}`;
    case 'unavailable':
      if (lost === undefined) return absenceText(status);
      return (
        `${counted(lost.length, 'partition has', 'partitions have')} no live, complete replica: ${lost.length === 1 ? 'its' : 'their'} keys can be ` +
        'neither read nor written until one of the slaves listed here returns'
      );
    default:
      return unreachable(state);
  }
}

/** No partition is known to be lost: there is none yet, or no coordination server that could tell. */
function absenceText({ journal, slaves }: Status): string {
  if (journal?.trouble === undefined || slaves.length === 0)
    return 'the cluster is starting: it is waiting for its slaves';
  return 'the metadata log has no quorum, because too many machines are down or cut off';
}

function safetyLines(status: Status, paint: Paint): readonly string[] {
  const line = (text: string | undefined, safety: Status['safety']): readonly string[] =>
    text === undefined ? [] : [paint(text, safety?.isSafe === true ? 'green' : 'yellow')];
  return [...line(safetyText(status), status.safety), ...line(zoneSafetyText(status), status.zoneSafety)];
}

function machineTable(status: Status, paint: Paint): string {
  const rows = machineRows(status, (state) => paint(state, PROGRAM_COLORS[state]));
  return rows.length === 0 ? '' : `\n${columns(rows)}`;
}

function upText(status: Status): string {
  if (status.coordination === undefined) return '';
  const { pid, version, uptimeMs } = status.coordination;
  const shown = version !== undefined && isMixed(status) ? ` (${version})` : '';
  return `, coordination server ${pid}${shown} up ${durationText(uptimeMs)}`;
}

function lostLines(lost: readonly LostPartition[], paint: Paint): readonly string[] {
  const shown = lost
    .slice(0, LOST_SHOWN_MAX)
    .map(({ partition, slaves }) =>
      paint(`  lost: partition ${partition}, held by ${slaves.join(', ') || 'no known slave'}`, 'red'),
    );
  const more = lost.length - shown.length;
  return more > 0 ? [...shown, paint(`  and ${more} more (--json lists them all)`, 'red')] : shown;
}

/** Only if somebody should know now. `--json` always has it. */
const journalLines = ({ journal }: Status, paint: Paint): readonly string[] =>
  journal === undefined
    ? []
    : [paint(keepingText(journal), journal.trouble === undefined ? 'dim' : 'yellow')];

function slaveTable(status: Status, paint: Paint): string {
  const { slaves, partitions } = status;
  if (slaves.length === 0) return 'no slaves\n';
  const more = slaveColumns(status);
  const head = [
    'SLAVE',
    ...more.map((column) => column.head),
    'STATE',
    'ADDRESS',
    'PID',
    'OWN',
    'KEYS',
    'PREVIOUS',
    'KEYS',
    '',
  ];
  const rows = slaves.map((slave) => [
    slave.id,
    ...more.map((column) => column.of(slave)),
    paint(slave.state, PROGRAM_COLORS[slave.state]),
    slave.address,
    String(slave.pid),
    `${slave.own.partitions} (${((100 * slave.own.partitions) / Math.max(1, partitions)).toFixed(1)}%)`,
    String(slave.own.keys),
    String(slave.previous.partitions),
    String(slave.previous.keys),
    noteOf(slave, paint),
  ]);
  return columns([head, ...rows]);
}

/** Shows only what needs attention. */
function noteOf(slave: SlaveStatus, paint: Paint): string {
  const { space, lag, durability, state, own, previous } = slave;
  const notes = [
    ...(state === 'draining' ? [`${leftText(own.partitions + previous.partitions)} to move`] : []),
    ...(slave.damage === undefined ? [] : [paint('damaged data', 'red')]),
    ...(space === 'low' ? [paint('low on disk space', 'red')] : []),
    ...(lag !== undefined && lag >= 100 ? [paint(`event loop ${Math.round(lag)} ms late`, 'yellow')] : []),
    ...(durability === 'os' ? ['not fsynced'] : []),
  ];
  return notes.join(', ');
}

const leftText = (partitions: number): string => counted(partitions, 'partition', 'partitions');

const waitingWords = ({ waiting, partitions }: Status): readonly string[] =>
  waiting === undefined || waitingText(waiting, partitions) === undefined
    ? []
    : [`waiting=${waiting.partitions}`, `read-only=${waiting.readOnly}`];

/** A line that changes only when something important has changed, for `--watch` into a pipe. */
export function statusLine(status: Status): string {
  const slaves = status.slaves.map(
    ({ id, state, own, previous }) =>
      `${id}=${state}:${own.partitions}/${own.keys}+${previous.partitions}/${previous.keys}`,
  );
  const lost = status.lost === undefined || status.lost.length === 0 ? [] : [`lost=${status.lost.length}`];
  return [
    status.state,
    `epoch=${status.epoch}`,
    `healing=${status.healing.partitions}`,
    ...waitingWords(status),
    ...lost,
    ...slaves,
  ].join(' ');
}
