/** The GROUPBY step of FT.AGGREGATE. Groups are numbered, and output, in order of first appearance. */
import { OPERATION_BYTES } from '../expressions/pacer.ts';
import { isArray, NULL, type Value, weightOf } from '../expressions/value.ts';
import type { Work } from '../work.ts';
import { ValueIds } from './value-ids.ts';
import { checkListLength, type Reducer } from './reducers/reducer.ts';
import { type Resources, Result, type ResultSource } from './stage.ts';

interface Key {
  readonly slot: number;
  readonly values: ValueIds;
  /**
   * Assigns an id to each combination of this key's value with the values of the preceding keys. Undefined for the
   * first key.
   */
  readonly combinations: ValueIds | undefined;
  readonly valuesByGroup: Value[];
}

type Values = Result['values'];

export class Grouping {
  length = 0;
  readonly #keys: readonly Key[];
  readonly #reducers: readonly Reducer[];
  readonly #resources: Resources;

  constructor(slots: readonly number[], reducers: readonly Reducer[], resources: Resources) {
    this.#keys = slots.map((slot, at) => ({
      slot,
      values: new ValueIds(resources),
      combinations: at === 0 ? undefined : new ValueIds(resources),
      valuesByGroup: [],
    }));
    this.#reducers = reducers;
    this.#resources = resources;
  }

  add({ values }: Result): Work | undefined {
    if (values.some(isArray)) return this.#addWithArrays(values);
    const group = this.#groupOf(values);
    this.#reducers.forEach((reducer) => reducer.add(group, values[reducer.slot], values));
    return undefined;
  }

  *finish(): Work<ResultSource> {
    for (const reducer of this.#reducers) yield* reducer.finish?.() ?? [];
    return { length: this.length, resultAt: (group) => this.#resultOf(group) };
  }

  /** Adds a result that has array values. The result joins one group for each combination of its keys' elements. */
  *#addWithArrays(values: Values): Work {
    const choices = this.#keys.map(({ slot }) => ({ slot, elements: elementsOf(values[slot]), at: 0 }));
    const chosen = [...values];
    do {
      for (const { slot, elements, at } of choices) chosen[slot] = elements[at];
      const group = this.#groupOf(chosen);
      for (const reducer of this.#reducers) yield* this.#reduce(reducer, group, values);
      if (this.#resources.pacer.settle()) yield;
    } while (advanceChoices(choices));
  }

  *#reduce(reducer: Reducer, group: number, values: Values): Work {
    const value = values[reducer.slot];
    const elements: Readonly<Values> = reducer.takesElements === true ? elementsOf(value) : [value];
    for (const element of elements) {
      reducer.add(group, element, values);
      if (this.#resources.pacer.settle()) yield;
    }
  }

  #groupOf(values: Values): number {
    this.#resources.pacer.spendTime(this.#reducers.length * OPERATION_BYTES);
    let group = 0;
    for (const key of this.#keys) {
      const id = key.values.idOf(values[key.slot] ?? NULL);
      group = key.combinations?.idOfPair(group, id) ?? id;
    }
    if (group === this.length) this.#addGroup(values);
    return group;
  }

  #addGroup(values: Values): void {
    checkListLength(this.length);
    this.length += 1;
    for (const { slot, valuesByGroup } of this.#keys) {
      this.#resources.memory.take(weightOf(values[slot]));
      valuesByGroup.push(values[slot] ?? NULL);
    }
  }

  #resultOf(group: number): Result {
    const result = new Result(-1, this.#keys.length + this.#reducers.length);
    let slot = 0;
    for (const { valuesByGroup } of this.#keys) result.values[slot++] = valuesByGroup[group];
    for (const reducer of this.#reducers) result.values[slot++] = reducer.resultOf(group);
    return result;
  }
}

const elementsOf = (value: Value | undefined): Readonly<Values> => (isArray(value) ? value : [value]);

/** Moves to the next combination, and returns whether there is one. */
function advanceChoices(choices: readonly { readonly elements: Readonly<Values>; at: number }[]): boolean {
  for (const choice of choices) {
    choice.at += 1;
    if (choice.at < choice.elements.length) return true;
    choice.at = 0;
  }
  return false;
}
