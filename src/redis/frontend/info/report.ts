/** The JSON report of one server's local statistics, which it sends to other servers for INFO and LATENCY. */
import { decoderOf } from '../../../common/message/json.ts';
import {
  list,
  number,
  optional,
  record,
  REFUSED,
  type Shape,
  text,
  type TypeOf,
} from '../../../common/wire/shape.ts';
import type { Spikes } from './latency-monitor.ts';

const LENGTH_MAX = 65_536;

const figure = number(-Number.MAX_VALUE, Number.MAX_VALUE);
const name = text(LENGTH_MAX);
const many = <T>(shape: Shape<T>): Shape<readonly T[]> => list(shape, LENGTH_MAX);

const pair =
  <A, B>(first: Shape<A>, second: Shape<B>): Shape<readonly [A, B]> =>
  (value) => {
    if (!Array.isArray(value)) return REFUSED;
    const a = first(value[0]);
    const b = second(value[1]);
    return a === REFUSED || b === REFUSED ? REFUSED : [a, b];
  };

const fields = many(
  pair<string, string | number>(name, (value) => (typeof value === 'string' ? value : figure(value))),
);
const stats = many(pair(figure, figure));

/** The long parts of a report, which are sent only if a command needs them. */
const details = record({
  commands: fields,
  histograms: many(pair(name, stats)),
  spikes: many(record<Spikes>({ event: name, samples: stats, msMax: figure, msSum: figure, count: figure })),
});
export type Details = TypeOf<typeof details>;

const report = record({
  sections: many(pair(name, fields)),
  blockingKeys: optional(stats),
  details: optional(details),
});
export type Report = TypeOf<typeof report>;

/** Decodes a report; undefined if it is invalid. */
export const reportIn = decoderOf(report);
