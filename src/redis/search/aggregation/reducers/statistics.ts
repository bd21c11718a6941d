/** The GROUPBY reducers that keep only a few numbers per group. A group with no numeric input reduces to 0. */
import { numberOf } from '../../expressions/value.ts';
import { Column } from '../../structures/column.ts';
import type { Resources } from '../stage.ts';
import type { Reducer } from './reducer.ts';

const newColumn = ({ memory }: Resources): Column<Float64Array> =>
  new Column<Float64Array>(Float64Array, memory);

function increase(column: Column<Float64Array>, group: number, amount: number): void {
  const { values } = column;
  if (group < column.length) values[group] = (values[group] ?? 0) + amount;
  else column.set(group, amount);
}

export function count(resources: Resources): Reducer {
  const counts = newColumn(resources);
  return { slot: 0, add: (group) => increase(counts, group, 1), resultOf: (group) => counts.at(group) };
}

export function sum(slot: number, resources: Resources): Reducer {
  const sums = newColumn(resources);
  return {
    slot,
    add: (group, value) => increase(sums, group, numberOf(value) ?? 0),
    resultOf: (group) => sums.at(group),
  };
}

/** As in RediSearch 2.10, a missing or non-numeric value counts as 0. */
export function average(slot: number, resources: Resources): Reducer {
  const sums = newColumn(resources);
  const counts = newColumn(resources);
  return {
    slot,
    add: (group, value) => {
      increase(sums, group, numberOf(value) ?? 0);
      increase(counts, group, 1);
    },
    resultOf: (group) => sums.at(group) / counts.at(group),
  };
}

/** The sign is 1 for MAX, and -1 for MIN. As in RediSearch 2.10, an infinite extreme gives 0. */
export function extreme(slot: number, sign: 1 | -1, resources: Resources): Reducer {
  const extremes = newColumn(resources);
  return {
    slot,
    add: (group, value) => {
      if (group === extremes.length) extremes.push(-sign * Infinity);
      const number = numberOf(value) ?? NaN;
      if (sign * number > sign * extremes.at(group)) extremes.set(group, number);
    },
    resultOf: (group) => (Number.isFinite(extremes.at(group)) ? extremes.at(group) : 0),
  };
}

/** The standard deviation of a sample, by Welford's algorithm. */
export function deviation(slot: number, resources: Resources): Reducer {
  const counts = newColumn(resources);
  const means = newColumn(resources);
  const squares = newColumn(resources);
  return {
    slot,
    takesElements: true,
    add: (group, value) => {
      const number = numberOf(value);
      if (number === undefined) return;
      const difference = number - means.at(group);
      increase(counts, group, 1);
      increase(means, group, difference / counts.at(group));
      increase(squares, group, difference * (number - means.at(group)));
    },
    resultOf: (group) => (counts.at(group) > 1 ? Math.sqrt(squares.at(group) / (counts.at(group) - 1)) : 0),
  };
}
