/** Lines about cross-partition transactions, for the status and for `forfeit`. */
import type { Status } from '../../common/message/admin.ts';
import { processReportsOf } from '../../common/message/process-reports.ts';
import { counted } from '../../common/text/amounts.ts';

const sumOf = <T>(items: readonly T[], countOf: (item: T) => number): number =>
  items.reduce((sum, item) => sum + countOf(item), 0);

/** The sums of the processes that report. A figure of 0 is left out, and so is a line without figures. */
export function transactionsText(status: Status): string | undefined {
  const usages = processReportsOf(status).flatMap(({ usage }) => usage ?? []);
  const counts = usages.flatMap(({ transactions }) => transactions ?? []);
  const figures = [
    [sumOf(counts, (one) => one.committed), 'commit'],
    [sumOf(counts, (one) => one.read), 'read'],
    [sumOf(counts, (one) => one.conflicts), 'conflict'],
    [sumOf(usages, (one) => one.locks?.old ?? 0), 'old lock'],
  ] as const;
  const texts = figures.flatMap(([count, noun]) => (count === 0 ? [] : counted(count, noun, `${noun}s`)));
  return texts.length === 0 ? undefined : `cross-partition transactions: ${texts.join(', ')}`;
}

/** What forfeiting these partitions would do to unfinished transactions in the others. */
export function tornLines(status: Status, partitions: readonly number[]): readonly string[] {
  const lost = new Set(status.lost?.map(({ partition }) => partition));
  const forfeited = new Set(partitions.filter((partition) => lost.has(partition)));
  const others = status.partitions - forfeited.size;
  if (forfeited.size === 0 || others === 0) return [];
  const live = status.slaves.filter(({ state }) => state !== 'dead');
  const awaited = live
    .flatMap(({ usage }) => usage?.locks?.awaited ?? [])
    .filter(({ partition }) => forfeited.has(partition));
  const locks = sumOf(awaited, (one) => one.locks);
  const decisions = sumOf(awaited, (one) => one.decisions);
  const unknown =
    others - sumOf(live, ({ usage, own }) => Math.min(own.partitions, usage?.locks?.partitions ?? 0));
  const lines = [
    locks > 0 &&
      `${counted(locks, 'lock', 'locks')} in other partitions would be released without the lost decision: such a transaction may have committed in part`,
    decisions > 0 &&
      `${counted(decisions, 'part of a committed transaction', 'parts of committed transactions')} may be lost, while the parts in other partitions stay`,
    unknown > 0 &&
      `${counted(unknown, 'other partition has', 'other partitions have')} not reported: it is unknown which transactions would be torn there`,
  ].filter((line) => line !== false);
  return lines.length > 0
    ? lines
    : ['a few seconds ago, no transaction in another partition was waiting for them'];
}
