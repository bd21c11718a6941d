/** Charts of the cluster's last minutes, and what one server has counted of commands and errors. */
import { useState } from 'preact/hooks';

import type { Answer, ConsoleServer } from '../../common/message/console.ts';
import type { Trend } from '../../common/message/picture.ts';
import { FILM_MS } from '../film.ts';
import type { Live } from '../io/live.ts';
import { useAnswers } from '../io/servers.ts';
import { shown } from '../keys.ts';
import { type Fields, statisticsIn } from '../server-reports.ts';
import { grouped, serverText } from '../words.ts';
import { Chart } from './charts.tsx';
import { ReportPage, Table } from './report-page.tsx';

/** Each reaches at least so high. */
const CHARTS: readonly (readonly [label: string, figure: keyof Trend, least: number])[] = [
  ['Errors per second', 'errors', 2],
  ['p99 of writes in ms, at most', 'writeP99Ms', 10],
  ['Memory of the largest process in MiB', 'memoryMib', 100],
  ['Evictions per second', 'evictions', 10],
];

/** The charts of a young film show at least so long. */
const SPAN_MS_MIN = 120_000;

export function Statistics({ live }: { readonly live: Live }) {
  const { settings, rows = [] } = live.film.latest ?? {};
  const master = settings?.partitions === 1 ? rows[0]?.members[0] : undefined;
  const [address, choose] = useState<string>();
  // Nearly all commands reach the master, or in a ring the gateway, which is first.
  const chosenIn = (servers: readonly ConsoleServer[]): readonly ConsoleServer[] =>
    [
      ...servers.filter((one) => one.address === address),
      ...servers.filter(({ slave }) => slave === master),
      ...servers,
    ].slice(0, 1);
  const answers = useAnswers(['INFO', 'commandstats', 'errorstats'], chosenIn, address);
  const [first] = answers.answers;
  const tools = (
    <select
      aria-label="Server"
      value={chosenIn(answers.servers)[0]?.address}
      onChange={({ currentTarget }) => choose(currentTarget.value)}
    >
      {answers.servers.map((server) => (
        <option key={server.address} value={server.address}>
          {serverText(server)}
          {master !== undefined && server.slave === master ? ' (master)' : ''}
        </option>
      ))}
    </select>
  );
  return (
    <ReportPage
      title="Statistics"
      found="charts of the cluster, tables of one server"
      answers={answers}
      tools={tools}
    >
      <Trends live={live} />
      {first && <Counts info={first.answer} />}
    </ReportPage>
  );
}

function Trends({ live }: { readonly live: Live }) {
  const to = live.now();
  const from = Math.max(to - FILM_MS, Math.min(live.film.start, to - SPAN_MS_MIN));
  const samples = live.film.samplesIn(from, to);
  return (
    <div class="charts">
      {CHARTS.map(([label, figure, least]) => {
        const value = samples.at(-1)?.[figure];
        const series = [{ name: 'filled', valueOf: (trend: Trend) => trend[figure] }] as const;
        return (
          <Chart
            key={figure}
            samples={samples}
            from={from}
            to={to}
            label={label}
            least={least}
            series={series}
          >
            {label} <b>{value === undefined ? '–' : grouped(value)}</b>
          </Chart>
        );
      })}
    </div>
  );
}

const countIn = (fields: Fields, name: string): number => Number(fields.get(name) ?? 0);

const sortedBy = (name: string, rows: ReturnType<typeof statisticsIn>) =>
  rows.toSorted(([, a], [, b]) => countIn(b, name) - countIn(a, name));

const Counts = ({ info }: { readonly info: Answer }) => (
  <>
    <div class="counts">
      <Table label="Commands" headings={['Command', 'Calls', 'Total ms', 'Mean ms', 'Rejected', 'Failed']}>
        {sortedBy('usec', statisticsIn(info, 'cmdstat_')).map(([name, fields]) => (
          <tr key={name}>
            <td class="key">{shown(name)}</td>
            <td>{grouped(countIn(fields, 'calls'))}</td>
            <td>{grouped(Math.round(countIn(fields, 'usec') / 1_000))}</td>
            <td>{(countIn(fields, 'usec_per_call') / 1_000).toFixed(3)}</td>
            <td>{grouped(countIn(fields, 'rejected_calls'))}</td>
            <td>{grouped(countIn(fields, 'failed_calls'))}</td>
          </tr>
        ))}
      </Table>
      <Table label="Errors" headings={['Error', 'Count']}>
        {sortedBy('count', statisticsIn(info, 'errorstat_')).map(([name, fields]) => (
          <tr key={name}>
            <td class="key">
              <bdi>{shown(name)}</bdi>
            </td>
            <td>{grouped(countIn(fields, 'count'))}</td>
          </tr>
        ))}
      </Table>
    </div>
    <p class="soft">
      A server counts since its start or CONFIG RESETSTAT, with the commands that others have forwarded to it.
    </p>
  </>
);
