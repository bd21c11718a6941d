/**
 * The status as a page of plain text, for a browser or curl at the HTTP port.
 *
 *     healthy: every partition has all its copies
 *     epoch 12, successor, 2 copies of each key, 256 partitions
 *
 *     SLAVE  STATE  ADDRESS         PID   OWN  KEYS  PREVIOUS  KEYS
 *     s1     alive  127.0.0.1:7001  4242  86   1234  84        1199
 *
 * This file only formats a status; it computes nothing.
 */
import type { LostPartition, Status } from '../../common/message/admin.ts';
import { keepingText } from '../../common/text/keeping-text.ts';
import { machineRows, safetyText, zoneSafetyText } from '../../common/text/machines-text.ts';
import { slaveColumns } from '../../common/text/slave-columns.ts';
import { upgradeText } from '../../common/text/upgrade-text.ts';
import { readOnlyText } from '../../common/move.ts';
import { meaningOf } from './status.ts';
import { usersLines } from '../../common/text/users-text.ts';

/** Lost partitions beyond this number are only counted. */
const LOST_SHOWN_MAX = 16;

export function statusPage(status: Status): string {
  const {
    epoch,
    replication,
    replicas,
    partitions,
    state,
    slaves,
    lost = [],
    healing,
    journal,
    upgrading,
    move,
  } = status;
  const copies = replicas === 'all' ? 'a replica on every slave' : `${replicas} replicas of each key`;
  const machines = columns(machineRows(status));
  const lines = [
    `${state}: ${meaningOf(status)}`,
    `epoch ${epoch}, ${replication}, ${copies}, ${partitions} partitions`,
    ...[safetyText(status), zoneSafetyText(status)].flatMap((line) => line ?? []),
    ...(healing.partitions === 0
      ? []
      : [`${healing.partitions} partitions are changing their owner or waiting for a replica`]),
    ...lostLines(lost),
    ...(journal === undefined ? [] : [keepingText(journal)]),
    ...(upgrading === undefined ? [] : [upgradeText(upgrading)]),
    ...(move === undefined ? [] : [readOnlyText(move)]),
    ...usersLines(status.users),
    '',
    ...(slaves.length === 0 ? ['no slave has joined yet'] : tableOf(status)),
    ...(machines.length === 0 ? [] : ['', ...machines]),
  ];
  return `${lines.join('\n')}\n`;
}

function lostLines(lost: readonly LostPartition[]): readonly string[] {
  const shown = lost
    .slice(0, LOST_SHOWN_MAX)
    .map(
      ({ partition, slaves }) =>
        `partition ${partition} is lost until one of these returns: ${slaves.join(', ')}`,
    );
  return lost.length > shown.length ? [...shown, `and ${lost.length - shown.length} more`] : shown;
}

function tableOf(status: Status): readonly string[] {
  const more = slaveColumns(status);
  const head = ['SLAVE', ...more.map((column) => column.head), 'STATE', 'ADDRESS'];
  const rows = status.slaves.map((slave) => {
    const { id, state, address, pid, own, previous } = slave;
    const counts = [pid, own.partitions, own.keys, previous.partitions, previous.keys];
    return [id, ...more.map((column) => column.of(slave)), state, address, ...counts.map(String)];
  });
  return columns([[...head, 'PID', 'OWN', 'KEYS', 'PREVIOUS', 'KEYS'], ...rows]);
}

function columns(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, place) => Math.max(...rows.map((row) => row[place]?.length ?? 0)));
  return rows.map((row) =>
    row
      .map((cell, place) => cell.padEnd(widths[place] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}
