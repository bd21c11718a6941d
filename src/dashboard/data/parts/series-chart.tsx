/** The chart of a time series. Dragging across a part of it reads that part anew, down to single samples. */
import { useState } from 'preact/hooks';

import { Chart } from '../../charts/parts/chart.tsx';
import { dateAndTime } from '../../io/clock.ts';
import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import { argOf } from '../../replies.ts';
import { amount } from '../../state-text.ts';
import type { Located } from '../io/keyspace.ts';
import { readSeries } from '../io/series.ts';
import type { Fields } from '../module-types.ts';
import { plotOf, samplesIn, type Series, type Span, spanBetween } from '../series.ts';

/** `fields` are those of TS.INFO. */
export function SeriesChart({ located, fields }: { readonly located: Located; readonly fields: Fields }) {
  const [part, zoom] = useState<Span>();
  const { value, error, isWaiting } = useAsked(async () => {
    const integerOf = (name: string): bigint => BigInt(argOf(fields.get(name)));
    const span = part ?? { from: integerOf('firstTimestamp'), to: integerOf('lastTimestamp') };
    const series = await readSeries(located, span, Number(integerOf('totalSamples')));
    return { series, plot: plotOf(series, dateAndTime) };
  }, [fields, part]);
  return (
    <div aria-busy={isWaiting}>
      <ErrorMessage text={error} />
      {value && (
        <Chart
          label="samples"
          plot={value.plot}
          onZoom={(from, to) => zoom(spanBetween(value.series.span, from, to) ?? part)}
        >
          {titleOf(value.series)}
        </Chart>
      )}
      <div class="tools">
        <small class="soft gap">
          {isWaiting ? 'Reading samples…' : 'Point at the chart to read it, and drag across it to zoom in.'}
        </small>
        <button hidden={part === undefined} onClick={() => zoom(undefined)}>
          Show all
        </button>
      </div>
    </div>
  );
}

function titleOf({ points, duration, isCut = false }: Series): string {
  const samples = `${isCut ? 'Only the latest ' : ''}${amount(samplesIn(points), 'sample', 'samples')}`;
  if (duration === undefined) return samples;
  return `${samples}: the lowest and highest of every ${duration.toLocaleString('en-US')} ms`;
}
