/** Builds this machine's report for the other machines, and the INFO for clients that merges the reports of all. */
import type { SessionDeps } from '../session/session.ts';
import { blockingKeysOf, withKeysOnce } from './blocking-keys.ts';
import { latencyFields } from './command-stats.ts';
import type { InfoSection } from './info.ts';
import { type LatencyHistogram, mergedHistograms } from './latency-histogram.ts';
import { mergedInfo } from './merged-info.ts';
import type { Details, Report } from './report.ts';

const LONG_SECTIONS: readonly string[] = ['Commandstats', 'Latencystats'];

const bucketsOf = ({ stats }: SessionDeps): Details['histograms'] =>
  Array.from(stats.histograms, ([command, { buckets }]) => [command, buckets]);

export function ownReport(deps: SessionDeps, hasDetails: boolean): Report {
  const sections = deps.info().filter(([title]) => !LONG_SECTIONS.includes(title));
  const blockingKeys = blockingKeysOf(deps.blocked);
  if (!hasDetails) return { sections, blockingKeys };
  const { spikes } = deps.latencyMonitor;
  return {
    sections,
    blockingKeys,
    details: { commands: deps.stats.commandFields, histograms: bucketsOf(deps), spikes },
  };
}

export function histogramsOf(deps: SessionDeps): ReadonlyMap<string, LatencyHistogram> {
  const elsewhere = deps.otherReports?.details.flatMap(({ histograms }) => histograms) ?? [];
  return elsewhere.length === 0
    ? deps.stats.histograms
    : mergedHistograms([...bucketsOf(deps), ...elsewhere]);
}

/** The long sections, which have a field for each command, are built only if `isWanted` holds for their titles. */
export function wholeInfo(
  deps: SessionDeps,
  isWanted: (title: string) => boolean = () => false,
): readonly InfoSection[] {
  const { otherReports, stats } = deps;
  const own = deps
    .info()
    .filter(([title]) => !LONG_SECTIONS.includes(title) || isWanted(title))
    .map(([title, fields]): InfoSection => {
      if (title === 'Latencystats') return [title, latencyFields(histogramsOf(deps), stats.percentiles)];
      return [title, title === 'Commandstats' ? stats.commandFields : fields];
    });
  if (otherReports === undefined) return own;
  return mergedInfo(own, otherReports.all).map(([title, fields]) => {
    if (title !== 'Clients') return [title, fields];
    return [title, withKeysOnce(fields, [...blockingKeysOf(deps.blocked), ...otherReports.blockingKeys])];
  });
}

/** CONFIG RESETSTAT, for this machine. */
export function resetCounts(deps: SessionDeps): void {
  deps.stats.counts.reset(deps.info());
  deps.stats.reset();
}
