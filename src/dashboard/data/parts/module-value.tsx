/** A Bloom filter, a time series or a vector set: the fields that describe it, and for a series a chart. */
import type { ConsoleReply } from '../../../common/message/console.ts';
import { markText } from '../../axes.ts';
import { dateAndTime } from '../../io/clock.ts';
import { runOne } from '../../io/commands.ts';
import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import { isList, scalarOf, shownText } from '../../replies.ts';
import { fieldsOf, pathOf, plotOf, type Point, pointsOf, TIME_SERIES } from '../module-types.ts';
import type { ValueProps } from './fields.tsx';

interface ModuleProps extends ValueProps {
  /** The command that describes the value. */
  readonly info: string;
}

export function ModuleValue({ located: { database, key }, facts, info }: ModuleProps) {
  const { value, error } = useAsked(async () => {
    const fields = fieldsOf(await runOne([info, key], { database }));
    const plot = facts.type === TIME_SERIES ? plotOf(key, fields) : undefined;
    const points = plot === undefined ? [] : pointsOf(await runOne(plot.command, { database }));
    return { fields, title: plot?.title ?? '', points };
  }, [facts]);
  if (value === undefined) return <ErrorMessage text={error} />;
  return (
    <>
      {value.points.length > 0 && <SeriesChart title={value.title} points={value.points} />}
      <div class="rows">
        <table aria-label="Properties">
          <tbody>
            {[...value.fields].map(([name, field]) => (
              <tr key={name}>
                <td class="soft">{name}</td>
                <td class="key">{fieldText(field) || '–'}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

/** Labels and rules are lists of lists. */
const fieldText = (field: ConsoleReply | undefined): string =>
  isList(field)
    ? field.map(fieldText).join(field.some(isList) ? ', ' : ' ')
    : shownText(scalarOf(field) ?? '');

/** A timestamp of thirteen digits is taken for milliseconds since 1970. */
const timeText = (at = 0): string => (at >= 1e12 && at < 1e13 ? dateAndTime(at) : `${at}`);

function SeriesChart({ title, points }: { readonly title: string; readonly points: readonly Point[] }) {
  const values = points.map(({ value }) => value);
  const low = Math.min(...values);
  const high = Math.max(...values);
  return (
    <div class="chart series">
      <h2>{title}</h2>
      <div class="y-axis">
        {[high, low / 2 + high / 2, low].map((mark, at) => (
          <span key={at}>{markText(mark)}</span>
        ))}
      </div>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" role="img" aria-label="samples">
        <path class="grid" d="M0 0H100M0 50H100M0 100H100" />
        <path d={pathOf(points, low, high)} />
      </svg>
      <div class="ends soft">
        <span>{timeText(points[0]?.at)}</span>
        <span>{timeText(points.at(-1)?.at)}</span>
      </div>
    </div>
  );
}
