/** The GROUPBY reducers that retain input values: COUNT_DISTINCT, TOLIST, RANDOM_SAMPLE, QUANTILE and FIRST_VALUE. */
import { below } from '../../../../common/util/prng.ts';
import { compareSortKeys, NULL, numberOf, type Value, weightOf } from '../../expressions/value.ts';
import { sortedPlaces } from '../../results/sorting.ts';
import { Column } from '../../structures/column.ts';
import { ValueIds } from '../value-ids.ts';
import type { Resources } from '../stage.ts';
import { checkListLength, type Reducer } from './reducer.ts';
import { count } from './statistics.ts';

/** The memory of a new list: V8 reserves room for 17 elements on the first insert. */
const LIST_BYTES = 200;

/** A list of values for each group, charged to the query's memory account. */
class GroupLists<Element extends Value> {
  readonly all: Element[][] = [];
  readonly #resources: Resources;

  constructor(resources: Resources) {
    this.#resources = resources;
  }

  of(group: number): readonly Element[] {
    return this.all[group] ?? [];
  }

  /** Appends `value` to the group's list, or replaces the element at index `at`. */
  put(group: number, value: Element, at = this.of(group).length): void {
    const { memory, pacer } = this.#resources;
    const weight = weightOf(value);
    checkListLength(at);
    pacer.spend(weight);
    memory.take(weight + Math.max(0, group + 1 - this.all.length) * LIST_BYTES);
    const list = (this.all[group] ??= []);
    if (at < list.length) memory.release(weightOf(list[at]));
    list[at] = value;
  }
}

/** Returns a function that says whether a value is new to a group. */
function noveltyTest(resources: Resources): (group: number, value: Value) => boolean {
  const values = new ValueIds(resources);
  const pairs = new ValueIds(resources);
  return (group, value) => {
    const { size } = pairs;
    return pairs.idOfPair(group, values.idOf(value)) === size;
  };
}

export function countDistinct(slot: number, resources: Resources): Reducer {
  const isNew = noveltyTest(resources);
  const counter = count(resources);
  return {
    slot,
    add: (group, value, values) => {
      if (value !== undefined && value !== NULL && isNew(group, value)) counter.add(group, value, values);
    },
    resultOf: (group) => counter.resultOf(group),
  };
}

export function toList(slot: number, resources: Resources): Reducer {
  const isNew = noveltyTest(resources);
  const lists = new GroupLists(resources);
  return {
    slot,
    takesElements: true,
    add: (group, value) => {
      if (value !== undefined && isNew(group, value)) lists.put(group, value);
    },
    resultOf: (group) => lists.of(group),
  };
}

/** Reservoir sampling gives each value the same chance. */
export function randomSample(slot: number, size: number, resources: Resources): Reducer {
  const counts = new Column<Float64Array>(Float64Array, resources.memory);
  const samples = new GroupLists(resources);
  return {
    slot,
    add: (group, value) => {
      if (value === undefined) return;
      const seen = counts.at(group);
      const at = seen < size ? seen : below(resources.random, seen + 1);
      counts.set(group, seen + 1);
      if (at < size) samples.put(group, value, at);
    },
    resultOf: (group) => samples.of(group),
  };
}

/** The exact quantile, by the nearest rank. */
export function quantile(slot: number, share: number, resources: Resources): Reducer {
  const lists = new GroupLists<number>(resources);
  const quantiles = new Column<Float64Array>(Float64Array, resources.memory);
  return {
    slot,
    takesElements: true,
    add: (group, value) => {
      const number = numberOf(value) ?? NaN;
      if (!Number.isNaN(number)) lists.put(group, number);
    },
    *finish() {
      for (const group of lists.all.keys()) {
        const list = lists.of(group);
        const rank = Math.max(1, Math.ceil(share * list.length));
        const places = yield* sortedPlaces(
          list.length,
          rank,
          (a, b) => (list[a] ?? 0) - (list[b] ?? 0),
          resources.memory,
        );
        quantiles.push(list[places.at(-1) ?? 0] ?? 0);
        yield;
      }
    },
    resultOf: (group) => quantiles.at(group),
  };
}

export function firstValue(slot: number, resources: Resources): Reducer {
  const firsts = new GroupLists(resources);
  return {
    slot,
    add: (group, value) => {
      if (firsts.of(group).length === 0) firsts.put(group, value ?? NULL);
    },
    resultOf: (group) => firsts.of(group)[0] ?? NULL,
  };
}

/** FIRST_VALUE … BY. `sign` is -1 for descending order. A result without a sort key comes last in both directions. */
export function firstValueBy(slot: number, keySlot: number, sign: 1 | -1, resources: Resources): Reducer {
  const firsts = new GroupLists(resources);
  const isBefore = (a: Value, b: Value): boolean =>
    a !== NULL && (b === NULL || compareSortKeys(a, b, sign) < 0);
  return {
    slot,
    add: (group, value, values) => {
      const key = values[keySlot] ?? NULL;
      const best = firsts.of(group)[1];
      resources.pacer.spend(weightOf(key));
      if (value === undefined || (best !== undefined && !isBefore(key, best))) return;
      firsts.put(group, value, 0);
      firsts.put(group, key, 1);
    },
    resultOf: (group) => firsts.of(group)[0] ?? NULL,
  };
}
