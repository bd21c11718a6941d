/**
 * Findings about unfinished maintenance: upgrades, dump loading, data migrations, client pauses and overdue backups.
 */
import type { Status } from '../../common/message/admin.ts';
import { durationText } from '../../common/text/amounts.ts';
import { readOnlyText } from '../../common/move.ts';
import { type Finding, listed } from './finding.ts';
import { nameOf, type Observations, namedReportsOf } from './observations.ts';

/** A backup is overdue after a day, plus some time for the next one to finish. */
const BACKUP_AGE_MS_MAX = 26 * 3_600_000;

export const maintenanceFindings = (seen: Observations): readonly Finding[] => [
  ...versions(seen.status),
  ...dumps(seen.status),
  ...moves(seen.status),
  ...pauses(seen.status),
  ...backups(seen),
];

function versions(status: Status): readonly Finding[] {
  const running = namedReportsOf(status).filter(({ isAlive }) => isAlive);
  const all = [...new Set([status.coordination, ...running].flatMap((one) => one.version ?? []))];
  if (all.length <= 1) return [];
  const whoRuns = (version: string): string =>
    listed(running.filter((one) => one.version === version).map(nameOf)) || 'the coordination server';
  const text = `several versions are running: ${all.map((one) => `${one} at ${whoRuns(one)}`).join('; ')}`;
  const advice = 'restart the others with the new version, one at a time, each when /safez answers ok';
  return [{ level: 'warning', check: 'versions', text, advice }];
}

const DUMP_STAGES = {
  choosing: {
    text: 'the machines have not yet chosen whose Redis data files to load',
    advice:
      'start all machines. If this lasts, their logs show what each has: restart one with --load-from NAME',
  },
  loading: {
    text: 'Redis data files are being loaded',
    advice: 'wait. If the machine that loads them has stopped, its log says why',
  },
};

function dumps({ dump }: Status): readonly Finding[] {
  if (dump === undefined) return [];
  const impact = { condition: 'unavailable', effect: 'reads and writes fail with LOADING' } as const;
  return [{ level: 'warning', check: 'loading', ...DUMP_STAGES[dump], impact }];
}

function moves({ move }: Status): readonly Finding[] {
  if (move === undefined) return [];
  const advice =
    move.stage === 'out'
      ? 'if move-out has said "switch the applications now", do that. Otherwise wait, or run it again; to write here again, run piazza-client move-out --give-up'
      : 'finish it with piazza-client move-in --dir SPOOL --cut-over, or delete what it has copied with piazza-client move-in --give-up';
  const impact = { condition: 'read-only', effect: 'writes fail with READONLY; reads go on' } as const;
  return [{ level: 'warning', check: 'move', text: readOnlyText(move), advice, impact }];
}

function pauses(status: Status): readonly Finding[] {
  const found = namedReportsOf(status).flatMap(({ isAlive, usage }) => (isAlive && usage?.pause) || []);
  if (found.length === 0) return [];
  const leftMs = Math.max(...found.map((pause) => pause.leftMs));
  return [
    {
      level: 'warning',
      check: 'pause',
      text: `CLIENT PAUSE holds clients back for another ${durationText(leftMs)}`,
      advice: 'if nobody needs that, send CLIENT UNPAUSE',
      impact: found.some(({ isForAll }) => isForAll)
        ? { condition: 'unavailable', effect: 'reads and writes wait' }
        : { condition: 'read-only', effect: 'writes wait; reads go on' },
    },
  ];
}

function backups({ status, events, now }: Observations): readonly Finding[] {
  const { lastBackupAt, slaves, coordination } = status;
  if (slaves.every(({ own }) => own.keys === 0)) return [];
  const advice =
    'replicas do not undo a FLUSHALL: run piazza-client backup FILE every night, and keep the files elsewhere';
  if (lastBackupAt > 0) {
    const text = `the last backup was made ${durationText(now - lastBackupAt)} ago`;
    return now - lastBackupAt > BACKUP_AGE_MS_MAX
      ? [{ level: 'warning', check: 'backups', text, advice }]
      : [];
  }
  // A cluster that is too young to have had a nightly backup only gets a note.
  const ageMs = Math.max(now - (events[0]?.at ?? now), coordination.uptimeMs);
  const level = ageMs > BACKUP_AGE_MS_MAX ? 'warning' : 'note';
  return [{ level, check: 'backups', text: 'no backup has been made', advice }];
}
