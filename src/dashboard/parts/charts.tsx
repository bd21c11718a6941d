/** Commands per second and latency, over the same time as the timeline below them. */
import { markText, timesIn, topOf } from '../axes.ts';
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
    ? [{ name: 'filled', valueOf: ({ writeMs }) => writeMs }]
    : [
        { name: 'slow', valueOf: ({ latency }) => latency?.p99Ms },
        { name: 'median', valueOf: ({ latency }) => latency?.medianMs },
      ];
  return (
    <div class="charts">
      <Chart {...props} label="commands per second" least={LEAST.commands} series={COMMANDS}>
        Commands per second <b>{last?.commands === undefined ? '–' : grouped(last.commands)}</b>
      </Chart>
      <Chart {...props} label="latency in ms" least={LEAST.latencyMs} series={latencies}>
        <LatencyTitle last={last} isOfWrites={isOfWrites} />
      </Chart>
    </div>
  );
}

const COMMANDS: readonly Series[] = [{ name: 'filled', valueOf: ({ commands }) => commands }];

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
  readonly name: 'filled' | 'median' | 'slow';
  readonly valueOf: (sample: Sample) => number | undefined;
}

interface ChartProps extends ChartsProps {
  readonly label: string;
  readonly least: number;
  readonly series: readonly Series[];
  readonly children: preact.ComponentChildren;
}

/** One horizontal segment of the step chart, from a sample to the next sample. */
interface Step {
  readonly from: number;
  readonly to: number;
  readonly y: string;
  /** Whether the segment starts a new line, because the previous sample is missing or has no value. */
  readonly isFirst: boolean;
}

/** A time label that is nearer to an edge than this, in percent, would be cut off. */
const EDGE = 6;

/** The SVG is 100 by 100, and is stretched. The axis labels are outside it, so that they are not distorted. */
export function Chart({ samples, from, to, label, least, series, children }: ChartProps) {
  const top = topOf(
    Math.max(least, ...series.flatMap(({ valueOf }) => samples.map((one) => valueOf(one) ?? 0))),
  );
  const x = (at: number): number => Number(((100 * (at - from)) / (to - from)).toFixed(2));
  const pathOf = ({ valueOf }: Series, draw: (step: Step) => string): string =>
    samples
      .map((sample, index) => {
        const value = valueOf(sample);
        const before = samples[index - 1];
        if (value === undefined) return '';
        return draw({
          from: x(sample.at),
          to: x((samples[index + 1] ?? sample).at),
          y: (100 - (100 * value) / top).toFixed(1),
          isFirst: before === undefined || valueOf(before) === undefined,
        });
      })
      .join('');
  return (
    <div class="chart">
      <h2>{children}</h2>
      <div class="y-axis">
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{markText(value)}</span>
        ))}
      </div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label={label}>
        <path class="grid" d="M0 0H100M0 50H100M0 100H100" />
        {series.map((one) => (
          <g key={one.name}>
            {one.name === 'filled' && (
              <path class="area" d={pathOf(one, (step) => `M${step.from} 100V${step.y}H${step.to}V100`)} />
            )}
            <path
              class={one.name}
              d={pathOf(one, (step) => `${step.isFirst ? 'M' : 'L'}${step.from} ${step.y}H${step.to}`)}
            />
          </g>
        ))}
      </svg>
      <div class="x-axis">
        {timesIn(from, to)
          .filter((at) => x(at) > EDGE && x(at) < 100 - EDGE)
          .map((at) => (
            <span key={at} style={{ left: `${x(at)}%` }}>
              {timeOfDay(at)}
            </span>
          ))}
      </div>
    </div>
  );
}
