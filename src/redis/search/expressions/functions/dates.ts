/** The date functions of expressions. Times are Unix timestamps in seconds, in UTC. An invalid time gives NULL. */
import { type Pacer, OPERATION_BYTES } from '../pacer.ts';
import { DAY_SECONDS, daysOf, type Time, timeOf } from '../../../../common/libc/time/calendar.ts';
import { formatTime } from '../../../../common/libc/time/formatting.ts';
import { parseTime } from '../../../../common/libc/time/parsing.ts';
import { NULL, numberOf, type Value } from '../value.ts';
import { type Builtin, checkCount, onlyArgument, stringAt } from './arguments.ts';

const part =
  (name: string, compute: (time: Time) => number): Builtin =>
  (args) => {
    const seconds = numberOf(onlyArgument(name, args)) ?? NaN;
    const time = seconds >= 0 ? timeOf(seconds) : undefined;
    return time === undefined ? NULL : compute(time);
  };

const roundedTo =
  (unit: number) =>
  ({ timestamp }: Time): number =>
    timestamp - (timestamp % unit);

export const DATE_FUNCTIONS: Readonly<Record<string, Builtin>> = {
  minute: part('minute', roundedTo(60)),
  hour: part('hour', roundedTo(3600)),
  day: part('day', roundedTo(DAY_SECONDS)),
  month: part('month', ({ year, month }) => daysOf(year, month, 1) * DAY_SECONDS),
  year: part('year', ({ year }) => year),
  monthofyear: part('monthofyear', ({ month }) => month),
  dayofmonth: part('dayofmonth', ({ day }) => day),
  dayofweek: part('dayofweek', ({ weekday }) => weekday),
  dayofyear: part('dayofyear', ({ dayOfYear }) => dayOfYear),
  timefmt,
  parsetime,
};

/** The amount charged to the query's pacer for each byte of a format string. */
const FORMAT_BYTES = 8 * OPERATION_BYTES;

function timefmt(args: readonly Value[], pacer: Pacer): Value {
  checkCount('time', args, 1, 2);
  const format = args.length === 2 ? stringAt('time', args, 1, 'TYPE(v, RSValue_String)') : '%FT%TZ';
  pacer.spend(format.length * FORMAT_BYTES);
  const time = timeOf(numberOf(args[0]) ?? NaN);
  return (time && formatTime(time, format)) ?? NULL;
}

function parsetime(args: readonly Value[], pacer: Pacer): Value {
  checkCount('parsetime', args, 2);
  const text = stringAt('parsetime', args, 0);
  const format = stringAt('parsetime', args, 1);
  pacer.spend(format.length * FORMAT_BYTES);
  return parseTime(text, format) ?? NULL;
}
