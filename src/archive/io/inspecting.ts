/** `piazza-archive list`, `changes` and `verify`. Each resolves with what the archive lacks, or may lack. */
import { counted, durationText } from '../../common/text/amounts.ts';
import { leftOut, type Omission, unverified } from '../../transfer/omission.ts';
import type { Catalog, Interval, UsableBackup } from '../catalog.ts';
import { ChangeCounts, type SecondCounts, segmentsWithin } from '../change-counts.ts';
import { ArchiveError } from '../error.ts';
import { segmentShape } from '../objects.ts';
import { comparisonText, verdictText } from '../verify-text.ts';
import { baseName, segmentName } from './names.ts';
import {
  basesFor,
  catalogOf,
  differencesOf,
  missingIn,
  type RestorePlan,
  readEach,
  type RestoreContext,
  replayInto,
} from './restoring.ts';
import { withScratch } from './scratch.ts';
import { intervalText, timeText } from './times.ts';

/**
 * Without `--since`, `changes` reports on a period of this length, which ends at `--until` or at the end of the
 * archived log.
 */
const CHANGES_MS = 600_000;

const print = ({ world, json }: RestoreContext, figures: object, lines: readonly string[]): Promise<void> =>
  world.out((json ? [JSON.stringify(figures)] : lines).map((line) => `${line}\n`).join(''));

const intervalJsonOf = ({ from, to }: Interval): object => ({ from: timeText(from), to: timeText(to) });

export async function list(reader: RestoreContext): Promise<readonly Omission[]> {
  const catalog = await catalogOf(reader);
  const intervals = catalog.intervals();
  const lines = intervals.flatMap((interval, index) => {
    const before = intervals[index - 1];
    const gap = before === undefined ? [] : [`gap of ${durationText(interval.from - before.to)}`];
    return [...gap, `restorable ${intervalText(interval)}`];
  });
  const end = intervals.at(-1)?.to;
  if (end === undefined) lines.push('nothing is restorable until a base backup is complete');
  else if (catalog.endsEarly(end)) lines.push('gap since then, until a new base backup is complete');
  const bases = catalog.usableBackups().map(({ from }) => timeText(from));
  await print(reader, { restorable: intervals.map(intervalJsonOf), baseBackups: bases }, lines);
  return omissionsOf(catalog).map(leftOut);
}

function omissionsOf(catalog: Catalog): readonly string[] {
  const missing = missingIn(catalog);
  const end = catalog.intervals().at(-1)?.to;
  const isOpenEnded = end === undefined || catalog.endsEarly(end);
  return isOpenEnded && missing.length === 0 ? ['the latest writes cannot be restored'] : missing;
}

export async function changes(
  reader: RestoreContext,
  since: number | undefined,
  until = Infinity,
): Promise<readonly Omission[]> {
  const catalog = await catalogOf(reader);
  const { segments } = catalog;
  if (segments.size === 0) throw new ArchiveError(missingIn(catalog)[0] ?? 'the archive has no log yet');
  const end = Math.min(until, segments.at(segments.size - 1).cutAt);
  const from = since ?? Math.floor((end - CHANGES_MS) / 1_000) * 1_000;
  const wanted = segmentsWithin(segments, { from, to: until });
  if (wanted.length === 0)
    throw new ArchiveError('the archive has no log of that time: list says what it has');
  const found = new ChangeCounts();
  const names = wanted.map(([segment]) => segmentName(segment));
  await readEach(reader, { title: 'log', names, shape: segmentShape }, ({ head, payload }, index) =>
    found.take(head, payload, wanted[index]?.[1] ?? { from, to: until }),
  );
  for (const row of found.rows) await print(reader, { ...row, at: timeText(row.at) }, [rowText(row)]);
  const intervals = catalog.intervals();
  const gaps = intervals.flatMap(({ to }, index) => {
    const next = intervals[index + 1]?.from;
    if (next === undefined || next <= from || to >= until) return [];
    return unverified(`changes may be missing in the gap from ${timeText(to)} to ${timeText(next)}`);
  });
  return [...gaps, ...missingIn(catalog).map(leftOut)];
}

function rowText({ at, written, deleted, flushed, swaps }: SecondCounts): string {
  const counts = `${String(written).padStart(9)} written ${String(deleted).padStart(9)} deleted`;
  const more = [
    ...(flushed > 0 ? [`${counted(flushed, 'partition', 'partitions')} flushed`] : []),
    ...(swaps > 0 ? ['databases swapped'] : []),
  ];
  return [`${timeText(at)} ${counts}`, ...more].join('   ');
}

/**
 * Verifies a restore to the time `wanted`. If no time is given, replays every base backup up to the start of the next.
 */
export async function verify(
  reader: RestoreContext,
  dir: string,
  wanted: number | undefined,
): Promise<readonly Omission[]> {
  const catalog = await catalogOf(reader);
  const { at, bases } = basesFor(catalog, wanted);
  const all = catalog.usableBackups();
  const endOf = (backup: UsableBackup, index: number): number => {
    const next = all.slice(index + 1).find(({ from, to }) => from <= backup.to && to >= backup.to);
    return next?.from ?? backup.to;
  };
  const plans =
    wanted === undefined
      ? all.map((backup, index) => ({ catalog, backup, at: endOf(backup, index) }))
      : bases.slice(0, 1).map((backup) => ({ catalog, backup, at }));
  const wrong = wanted === undefined ? [...omissionsOf(catalog)] : [];
  for (const plan of plans) for (const line of await verifyOne(reader, dir, plan)) wrong.push(line);
  if (!reader.json) await reader.world.out(`${verdictText(wrong.length)}\n`);
  return wrong.map(leftOut);
}

async function verifyOne(reader: RestoreContext, dir: string, plan: RestorePlan): Promise<readonly string[]> {
  const interval = { from: plan.backup.from, to: plan.at };
  try {
    const replay = await withScratch(dir, (store) => replayInto(store, reader, plan));
    const { compared, differing, tables } = replay;
    const figures = { ...intervalJsonOf(interval), compared: compared.size, differing: [...differing] };
    const comparison = { partitions: tables.length, compared: compared.size, differing: differing.size };
    await print(reader, figures, [`replayed ${intervalText(interval)}: ${comparisonText(comparison)}`]);
    return differencesOf(replay).map((line) => `${line}, after ${baseName(plan.backup.base)}`);
  } catch (error) {
    if (!(error instanceof ArchiveError) || error.kind !== 'refused') throw error;
    return [error.message];
  }
}
