/** The Statistics page: charts of the last minutes, and the servers' command and error counters. */
import type { ConsoleReply } from '../../common/message/console.ts';
import type { Trend } from '../../status/picture.ts';
import { FILM_MS } from '../scene-history.ts';
import type { LiveUpdates } from '../io/live.ts';
import { useReplies } from '../io/servers.ts';
import { shown } from '../keys.ts';
import { type Statistic, statisticsIn } from '../server-reports.ts';
import { grouped } from '../state-text.ts';
import { TrafficChart } from './charts.tsx';
import { ReportPage, Table } from './report-page.tsx';

/** The charts. The y axis of each reaches at least `least`. */
const CHARTS: readonly (readonly [label: string, figure: keyof Trend, least: number])[] = [
  ['Errors per second', 'errors', 2],
  ['p99 of writes in ms, at most', 'writeP99Ms', 10],
  ['Memory of the largest process in MiB', 'memoryMib', 100],
  ['Evictions per second', 'evictions', 10],
];

/** The minimum time span of the charts, while the recording is still short. */
const SPAN_MS_MIN = 120_000;

/** `isOneList` means that the cluster acts as a single Redis, so any one server's reply has the cluster's totals. */
export function Statistics({ live, isOneList }: { readonly live: LiveUpdates; readonly isOneList: boolean }) {
  const replies = useReplies(['INFO', 'commandstats', 'errorstats']);
  const infosOf = (isSlave: boolean): readonly ConsoleReply[] =>
    replies.replies.flatMap(({ server, reply }) => ((server.slave !== undefined) === isSlave ? [reply] : []));
  // Gateways and slaves are shown separately, because both count a forwarded command.
  const gateways = infosOf(false);
  const slaves = infosOf(true).slice(0, isOneList ? 1 : Infinity);
  return (
    <ReportPage title="Statistics" found="commands and errors" replies={replies}>
      <Trends live={live} />
      {gateways.length > 0 && (
        <>
          <p>At the gateways:</p>
          <Counts infos={gateways} />
          <p>At the slaves, with what gateways have forwarded:</p>
        </>
      )}
      {slaves.length > 0 && <Counts infos={slaves} />}
      <p class="soft">Each server counts since its start, or since CONFIG RESETSTAT.</p>
    </ReportPage>
  );
}

function Trends({ live }: { readonly live: LiveUpdates }) {
  const to = live.now();
  const from = Math.max(to - FILM_MS, Math.min(live.sceneHistory.start, to - SPAN_MS_MIN));
  const samples = live.sceneHistory.samplesIn(from, to);
  return (
    <div class="charts">
      {CHARTS.map(([label, figure, least]) => {
        const value = samples.at(-1)?.[figure];
        const series = [{ valueOf: (trend: Trend) => trend[figure] }];
        return (
          <TrafficChart
            key={figure}
            samples={samples}
            from={from}
            to={to}
            label={label}
            least={least}
            series={series}
          >
            {label} <b>{value === undefined ? '–' : grouped(value)}</b>
          </TrafficChart>
        );
      })}
    </div>
  );
}

const sortedBy = (field: string, rows: readonly Statistic[]): readonly Statistic[] =>
  rows.toSorted((a, b) => b.sumOf(field) - a.sumOf(field));

const Counts = ({ infos }: { readonly infos: readonly ConsoleReply[] }) => (
  <div class="counts">
    <Table label="Commands" headings={['Command', 'Calls', 'Total ms', 'Mean ms', 'Rejected', 'Failed']}>
      {sortedBy('usec', statisticsIn(infos, 'cmdstat_')).map(({ name, sumOf }) => (
        <tr key={name}>
          <td class="key">{shown(name)}</td>
          <td>{grouped(sumOf('calls'))}</td>
          <td>{grouped(Math.round(sumOf('usec') / 1_000))}</td>
          <td>{sumOf('calls') === 0 ? '–' : (sumOf('usec') / sumOf('calls') / 1_000).toFixed(3)}</td>
          <td>{grouped(sumOf('rejected_calls'))}</td>
          <td>{grouped(sumOf('failed_calls'))}</td>
        </tr>
      ))}
    </Table>
    <Table label="Errors" headings={['Error', 'Count']}>
      {sortedBy('count', statisticsIn(infos, 'errorstat_')).map(({ name, sumOf }) => (
        <tr key={name}>
          <td class="key">
            <bdi>{shown(name)}</bdi>
          </td>
          <td>{grouped(sumOf('count'))}</td>
        </tr>
      ))}
    </Table>
  </div>
);
