/** Commands per second and latency, over the same time as the timeline below them. */
import { Chart } from '../charts/parts/chart.tsx';
import type { Sample } from '../scene-history.ts';
import { timeOfDay } from '../io/clock.ts';
import { grouped } from '../state-text.ts';

/** The minimum ranges of the y axes, so that small fluctuations in an idle cluster do not look like spikes. */
const LEAST = { commands: 10, latencyMs: 2 };

export interface ChartsProps {
  readonly samples: readonly Sample[];
  readonly from: number;
  readonly to: number;
}

export function Charts(props: ChartsProps) {
  const last = props.samples.at(-1);
  const isOfWrites = props.samples.some(({ writeMs }) => writeMs !== undefined);
  const latencies: readonly Series[] = isOfWrites
    ? [{ valueOf: ({ writeMs }) => writeMs }]
    : [
        { name: 'median', valueOf: ({ latency }) => latency?.medianMs },
        { name: 'p99', valueOf: ({ latency }) => latency?.p99Ms },
      ];
  return (
    <div class="charts">
      <TrafficChart {...props} label="commands per second" least={LEAST.commands} series={COMMANDS}>
        Commands per second <b>{last?.commands === undefined ? '–' : grouped(last.commands)}</b>
      </TrafficChart>
      <TrafficChart {...props} label="latency in ms" least={LEAST.latencyMs} series={latencies}>
        <LatencyTitle last={last} isOfWrites={isOfWrites} />
      </TrafficChart>
    </div>
  );
}

const COMMANDS: readonly Series[] = [{ valueOf: ({ commands }) => commands }];

function LatencyTitle({
  last,
  isOfWrites,
}: {
  readonly last: Sample | undefined;
  readonly isOfWrites: boolean;
}) {
  if (last?.commands === undefined) return <>Latency in ms: not known</>;
  if (isOfWrites)
    return (
      <>
        Write latency in ms:{' '}
        {last.writeMs === undefined ? (
          'no writes'
        ) : (
          <>
            mean <b>{last.writeMs}</b>
          </>
        )}
      </>
    );
  if (last.latency === undefined) return <>Latency in ms: nothing measured</>;
  return (
    <>
      Latency at the gateway in ms: median <b>{last.latency.medianMs}</b> · p99 <b>{last.latency.p99Ms}</b>
    </>
  );
}

interface Series {
  /** What a reading calls the value, if the chart has several. */
  readonly name?: string;
  readonly valueOf: (sample: Sample) => number | undefined;
}

interface TrafficChartProps extends ChartsProps {
  readonly label: string;
  readonly least: number;
  readonly series: readonly Series[];
  readonly children: preact.ComponentChildren;
}

export function TrafficChart({ samples, from, to, label, least, series, children }: TrafficChartProps) {
  const readingAt = (index: number): string | undefined => {
    const sample = samples[index];
    return sample && `${timeOfDay(sample.at)} · ${series.map((one) => valueText(one, sample)).join(' · ')}`;
  };
  const times = samples.map(({ at }) => at);
  const lines = series.map(({ valueOf }) => samples.map(valueOf));
  return (
    <Chart label={label} plot={{ kind: 'traffic', from, to, least, times, lines, readingAt }}>
      {children}
    </Chart>
  );
}

function valueText({ name = '', valueOf }: Series, sample: Sample): string {
  const value = valueOf(sample);
  return `${name} ${value === undefined ? 'not measured' : grouped(value)}`.trim();
}
