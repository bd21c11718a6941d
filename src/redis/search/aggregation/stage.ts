/**
 * A stage of the FT.AGGREGATE pipeline. Results stream one at a time from a source, through all operations, into a
 * sink, and only the sink buffers them. Once a sink has received all results, it becomes the source of the next stage.
 */
import type { Prng } from '../../../common/util/prng.ts';
import type { SearchDocument } from '../document.ts';
import { type Pacer, OPERATION_BYTES } from '../expressions/pacer.ts';
import { type Value, weightOf } from '../expressions/value.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Work } from '../work.ts';

export interface Resources {
  readonly memory: MemoryAccount;
  readonly pacer: Pacer;
  readonly random: Prng;
  /** The order of documents that are otherwise equal, if it is not that of their doc ids. */
  readonly compareDocs?: ((docId: number, otherDocId: number) => number) | undefined;
}

const RESULT_BYTES = 160;

/** A document or a group on its way through the pipeline. */
export class Result {
  /** The document's doc id in the index, or -1 for a group. */
  readonly docId: number;
  /** The values of the properties, by their slots. */
  readonly values: (Value | undefined)[];
  score = 0;
  /** The fields loaded by `LOAD *` that no pipeline step refers to, as name and value. */
  others: readonly (readonly [string, Value])[] | undefined;
  terms: readonly string[] | undefined;
  /** The loaded document, cached for the operations of one stage. */
  document: SearchDocument | undefined;

  constructor(docId: number, slots: number) {
    this.docId = docId;
    this.values = new Array<Value | undefined>(slots);
  }

  get weight(): number {
    return RESULT_BYTES + weightOf(this.values) + weightOf(this.others) + weightOf(this.terms);
  }
}

/** Returns false to drop the result. */
export type Operation = (result: Result) => boolean;

export interface ResultSource {
  readonly length: number;
  /** Called once for each position, in ascending order. */
  resultAt(place: number): Result;
  /** Adds the data that is too slow to compute in `resultAt`, which cannot pause. */
  readonly complete?: ((result: Result) => Work) | undefined;
}

export interface Sink {
  /** If this returns a generator, the caller must run it to completion before adding the next result. */
  add(result: Result): Work | undefined;
}

export class Stage {
  readonly operations: Operation[] = [];
  readonly #pacer: Pacer;
  readonly #readsAll: boolean;
  #place = 0;
  #isFull = false;

  /** `readsAll`: the source is read to its end, whatever the limits are. */
  constructor(pacer: Pacer, readsAll: boolean) {
    this.#readsAll = readsAll;
    this.#pacer = pacer;
  }

  /** Adds an operation that skips `offset` results, passes the next `count`, and then stops reading the source. */
  limit(offset: number, count: number): void {
    let seen = 0;
    this.operations.push(() => {
      seen += 1;
      if (seen >= offset + count) this.#isFull = !this.#readsAll;
      return seen > offset && seen <= offset + count;
    });
  }

  *run(source: ResultSource, sink: Sink): Work {
    while (this.#place < source.length && !this.#isFull) {
      const rest = this.#advance(source, sink);
      if (rest !== undefined) yield* rest;
      yield;
    }
  }

  /** Processes results until it is time to yield, or until a result needs pausable work, which is then returned. */
  #advance(source: ResultSource, sink: Sink): Work | undefined {
    while (this.#place < source.length && !this.#isFull) {
      const result = source.resultAt(this.#place);
      this.#place += 1;
      const rest = source.complete
        ? this.#passAfter(source.complete(result), result, sink)
        : this.#pass(result, sink);
      if (this.#pacer.settle() || rest !== undefined) return rest;
    }
    return undefined;
  }

  *#passAfter(work: Work, result: Result, sink: Sink): Work {
    yield* work;
    yield* this.#pass(result, sink) ?? [];
  }

  #pass(result: Result, sink: Sink): Work | undefined {
    this.#pacer.spendTime((this.operations.length + result.values.length) * OPERATION_BYTES);
    if (!this.operations.every((operation) => operation(result))) return undefined;
    result.document = undefined;
    return sink.add(result);
  }
}
