/**
 * A pipeline is a series of stages. In a stage, each result passes all operations before the next one is made, and only the sink at
 * the end keeps anything. Once a sink has had all results, it is the source of the next stage.
 */
import type { Prng } from '../../../common/util/prng.ts';
import type { SearchDocument } from '../document.ts';
import { type Budget, OPERATION_BYTES } from '../expressions/budget.ts';
import { type Value, weightOf } from '../expressions/value.ts';
import type { MemoryAccount } from '../memory.ts';
import type { Work } from '../work.ts';

export interface Resources {
  readonly memory: MemoryAccount;
  readonly budget: Budget;
  readonly random: Prng;
}

const RESULT_BYTES = 160;

/** A document or a group on its way through the pipeline. */
export class Result {
  /** The row of a document. A group has -1. */
  readonly row: number;
  /** The values of the properties, by their slots. */
  readonly values: (Value | undefined)[];
  score = 0;
  /** What `LOAD *` has found under names that no step mentions. */
  others: readonly (readonly [string, Value])[] | undefined;
  terms: readonly string[] | undefined;
  /** The operations of one stage share the open document. */
  document: SearchDocument | undefined;

  constructor(row: number, slots: number) {
    this.row = row;
    this.values = new Array<Value | undefined>(slots);
  }

  get weight(): number {
    return RESULT_BYTES + weightOf(this.values) + weightOf(this.others) + weightOf(this.terms);
  }
}

/** Returns false to drop the result. */
export type Operation = (result: Result) => boolean;

export interface Source {
  readonly length: number;
  /** Called once for each position, in ascending order. */
  resultAt(place: number): Result;
  /** Adds data to a result that is too slow to compute in `resultAt`, which cannot pause. */
  readonly complete?: ((result: Result) => Work) | undefined;
}

export interface Sink {
  /** The work that is returned must end before the next result is added. */
  add(result: Result): Work | undefined;
}

export class Stage {
  readonly operations: Operation[] = [];
  readonly #budget: Budget;
  #place = 0;
  #isFull = false;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Adds an operation that lets only these results pass. The source is not read beyond them. */
  limit(offset: number, count: number): void {
    let seen = 0;
    this.operations.push(() => {
      seen += 1;
      if (seen >= offset + count) this.#isFull = true;
      return seen > offset && seen <= offset + count;
    });
  }

  *run(source: Source, sink: Sink): Work {
    while (this.#place < source.length && !this.#isFull) {
      const rest = this.#advance(source, sink);
      if (rest !== undefined) yield* rest;
      yield;
    }
  }

  /** Passes results until it is time to yield, or one needs work of its own. */
  #advance(source: Source, sink: Sink): Work | undefined {
    while (this.#place < source.length && !this.#isFull) {
      const result = source.resultAt(this.#place);
      this.#place += 1;
      const rest = source.complete
        ? this.#passAfter(source.complete(result), result, sink)
        : this.#pass(result, sink);
      if (this.#budget.settle() || rest !== undefined) return rest;
    }
    return undefined;
  }

  *#passAfter(work: Work, result: Result, sink: Sink): Work {
    yield* work;
    yield* this.#pass(result, sink) ?? [];
  }

  #pass(result: Result, sink: Sink): Work | undefined {
    this.#budget.spendTime((this.operations.length + result.values.length) * OPERATION_BYTES);
    if (!this.operations.every((operation) => operation(result))) return undefined;
    result.document = undefined;
    return sink.add(result);
  }
}
