/**
 * Builds the pipeline stages for the steps of an FT.AGGREGATE request, and resolves each property name to its slot (its
 * index in a result's values).
 */
import { unreachable } from '../../../common/invariant.ts';
import { searchError } from '../errors.ts';
import { evaluatorOf } from '../expressions/evaluation.ts';
import { parseExpression } from '../expressions/parser.ts';
import { isTrue, type Value, weightOf } from '../expressions/value.ts';
import type { Property } from '../results/loading.ts';
import type { DocumentValues } from './document-values.ts';
import { Documents } from './documents.ts';
import { Grouping } from './grouping.ts';
import { Properties } from './properties.ts';
import { reducerOf } from './reducers/table.ts';
import type { AggregateRequest, Arrangement, GroupBy, PipelineStep } from './request.ts';
import { Sorter } from './sorter.ts';
import { type Operation, type Resources, type Result, Stage } from './stage.ts';

/** The approximate initial memory of one step, key or reducer. */
const PART_BYTES = 1024;

/** The approximate memory of a parsed expression, per byte of its source. */
const EXPRESSION_FACTOR = 200;

export class Pipeline {
  /** The stages that end in GROUPBY or SORTBY. */
  readonly stages: { readonly stage: Stage; readonly sink: Grouping | Sorter }[] = [];
  lastStage: Stage;
  /** The properties before any GROUPBY. Vector distances come first, then the score of ADDSCORES. */
  readonly firstProperties: Properties;
  properties: Properties;
  /** The operations before the first SORTBY or LIMIT, if that comes before any GROUPBY. */
  head: readonly Operation[] | undefined;
  needsTerms = false;
  /** Called for each result that a FILTER drops. */
  onFiltered: () => void = () => undefined;
  readonly #countsAll: boolean;
  readonly #resources: Resources;
  /** The loader of document fields. Undefined after a GROUPBY, because groups have no documents. */
  #documents: Documents | undefined;

  constructor(request: AggregateRequest, values: DocumentValues, resources: Resources) {
    this.#countsAll = request.countsAll;
    this.#resources = resources;
    this.lastStage = new Stage(resources.pacer, request.countsAll);
    this.#documents = new Documents(values, (operation) => this.#append(operation));
    this.properties = this.firstProperties = this.#documents.properties;
    for (const name of request.distanceNames) this.properties.add(name);
    if (request.flags.has('ADDSCORES')) this.properties.add('__score');
    for (const step of request.steps) this.#add(step);
  }

  #add(step: PipelineStep): void {
    switch (step.kind) {
      case 'load':
        return this.#load(step.properties);
      case 'apply':
        return this.#put(step.name, this.#evaluatorOf(step.expression));
      case 'filter': {
        const evaluate = this.#evaluatorOf(step.expression);
        return this.#append((result) => {
          const isKept = isTrue(evaluate(result));
          if (!isKept) this.onFiltered();
          return isKept;
        });
      }
      case 'score':
        return this.#put(step.name, ({ score }) => score);
      case 'group':
        return this.#group(step);
      case 'arrange':
        return this.#arrange(step);
      default:
        return unreachable(step);
    }
  }

  #load(properties: readonly Property[] | 'all'): void {
    if (this.#documents === undefined)
      throw searchError('LOAD cannot be applied after projectors or reducers');
    if (properties === 'all') this.#documents.loadAll();
    else for (const property of properties) this.#documents.load(property);
  }

  #put(name: string, evaluate: (result: Result) => Value): void {
    const slot = this.properties.slotOf(name) ?? this.properties.add(name);
    this.properties.applied.add(slot);
    this.#append((result) => {
      const value = evaluate(result);
      this.#resources.pacer.spend(weightOf(value));
      result.values[slot] = value;
      return true;
    });
  }

  #group({ names, reductions }: GroupBy): void {
    this.#resources.memory.take((names.length + reductions.length) * PART_BYTES);
    const properties = new Properties();
    const slots = names.map((name) => {
      properties.add(name);
      return this.#slotOf(name, true) ?? refuse(`No such property \`${name}\``);
    });
    const reducers = reductions.map((reduction) => {
      const reducer = reducerOf(reduction, (name) => this.#slotOf(name, true), this.#resources);
      properties.add(reduction.name);
      // RediSearch flattens only arrays made by an earlier reducer, not by APPLY. So TOLIST of `split` is a list of
      // lists.
      return this.properties.applied.has(reducer.slot) ? { ...reducer, takesElements: false } : reducer;
    });
    this.#endStage(new Grouping(slots, reducers, this.#resources));
    this.properties = properties;
    this.#documents = undefined;
  }

  #arrange({ keys, offset, count }: Arrangement): void {
    const orders = keys?.map(({ name, isDescending }) => ({
      slot: this.#slotOf(name, true) ?? refuse(`Property \`${name}\` not loaded nor in schema`),
      sign: isDescending ? -1 : 1,
    }));
    if (count > 0) for (const { slot } of orders ?? []) this.#documents?.prepareSorting(slot);
    if (this.#documents !== undefined) this.head = [...this.lastStage.operations];
    // With a count of 0 the client wants only the total, so read the whole source and drop every result.
    if (count === 0) return this.#append(() => false);
    if (orders !== undefined) this.#endStage(new Sorter(orders, offset + count, this.#resources));
    this.lastStage.limit(offset, count);
  }

  #evaluatorOf(expression: string): (result: Result) => Value {
    this.#resources.memory.take(expression.length * EXPRESSION_FACTOR);
    return evaluatorOf<Result>(parseExpression(expression), {
      pacer: this.#resources.pacer,
      readerOf: (name) => {
        const slot = this.#slotOf(name, false) ?? refuse(`Property \`${name}\` not loaded nor in pipeline`);
        return ({ values }) => values[slot];
      },
      termsReader: () => {
        this.needsTerms = true;
        return ({ terms = [] }) => terms;
      },
    });
  }

  #slotOf(name: string, mayLoad: boolean): number | undefined {
    return this.properties.slotOf(name) ?? this.#documents?.provide(name, mayLoad);
  }

  #append(operation: Operation): void {
    this.#resources.memory.take(PART_BYTES);
    this.lastStage.operations.push(operation);
  }

  #endStage(sink: Grouping | Sorter): void {
    this.stages.push({ stage: this.lastStage, sink });
    this.lastStage = new Stage(this.#resources.pacer, this.#countsAll);
  }
}

function refuse(message: string): never {
  throw searchError(message);
}
