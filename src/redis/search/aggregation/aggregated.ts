/**
 * Holds the finished results of FT.AGGREGATE, and builds replies from them. A cursor keeps these results after the
 * query ends, so they must not refer to the index.
 *
 * The `total` in a reply is not the number of results. RediSearch counts the documents that it reads for the reply, or
 * the groups that it makes. In RESP2 it sends that count as soon as it has the first result, and in RESP3 after the
 * last. With WITHCOUNT it reads them all, whatever the limits are, and subtracts those that a FILTER drops.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Double, Pairs, PerProtocol, type Reply } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { isArray, replyOf, type Value, weightOf } from '../expressions/value.ts';
import { isHidden } from '../results/loading.ts';
import type { Limit } from '../results/query-options.ts';
import { expandedReplyOf, type HeadName, ResultList, sortKeyReplyOf } from '../results/replies.ts';
import type { Work } from '../work.ts';
import { type AggregateRequest, lastArrangementOf, SORTED_COUNT_PRESET } from './request.ts';
import type { Resources, Result } from './stage.ts';

/** The heap overhead of each array element in a reply. */
const ELEMENT_BYTES = 128;

export class AggregateResults {
  /** The number of documents read so far, or the number of groups of the latest GROUPBY. */
  total = 0;
  warnings: readonly string[] = [];
  /** The message of the error that cut the results short, if any. */
  failure: string | undefined;
  readonly #results: Result[] = [];
  /** For each result, the value of `total` when the result was added. */
  readonly #totals: number[] = [];
  /** The property names, indexed by slot; undefined for a hidden property. */
  readonly #names: readonly (Buffer | undefined)[];
  readonly #heads = new Map<HeadName, (result: Result) => Reply>();
  readonly #request: Pick<AggregateRequest, 'flags' | 'isExpanded' | 'countsAll'>;
  /** With WITHOUTCOUNT, the reported total is clipped to this offset and count. */
  readonly #counted: Limit = { offset: 0, count: Infinity };
  readonly #schema: IndexSchema;
  readonly #resources: Resources;

  constructor(
    { flags, isExpanded, isCounted, countsAll, steps }: AggregateRequest,
    names: readonly string[],
    schema: IndexSchema,
    resources: Resources,
  ) {
    resources.memory.take(weightOf(names));
    this.#names = names.map((name) => (isHidden(schema, name) ? undefined : bytesOfText(name)));
    this.#request = { flags, isExpanded, countsAll };
    this.#schema = schema;
    this.#resources = resources;
    const last = lastArrangementOf(steps);
    const sortSlot = names.findIndex((name) => name === last?.keys?.[0]?.name);
    if (flags.has('WITHSCORES')) this.#heads.set('score', ({ score }) => new Double(score));
    if (flags.has('WITHSORTKEYS'))
      this.#heads.set('sortkey', ({ values }) => sortKeyReplyOf(values[sortSlot]));
    if (!isCounted)
      this.#counted = last?.hasLimit === true ? last : { offset: 0, count: SORTED_COUNT_PRESET };
  }

  get length(): number {
    return this.#results.length;
  }

  add(result: Result): undefined {
    const { weight } = result;
    this.#resources.memory.take(weight);
    this.#resources.pacer.spendTime(weight);
    this.#results.push(result);
    this.#totals.push(this.total);
  }

  /** The reply for the results in the range [from, to), without a cursor id. `to` may lie beyond the end. */
  *page(from: number, to: number): Work<Reply> {
    const { memory, pacer } = this.#resources;
    const bytesBefore = memory.bytes;
    const heads = [...this.#heads.values()];
    const list = new ResultList([...this.#heads.keys()], memory);
    for (const result of this.#results.slice(from, to)) {
      const attributes = this.#request.flags.has('NOCONTENT') ? undefined : yield* this.#attributesOf(result);
      const { weight } = list;
      list.add(
        heads.map((head) => head(result)),
        attributes,
      );
      pacer.spendTime(list.weight - weight + result.values.length * ELEMENT_BYTES);
      if (pacer.settle()) yield;
    }
    // Stop counting the reply towards the query's memory limit, since a cursor keeps the query alive after the reply.
    memory.release(Math.max(0, memory.bytes - bytesBefore));
    return this.#enveloped(list, from, to);
  }

  /** All results, each as a map from names to values. */
  *maps(): Work<Reply[]> {
    const { memory, pacer } = this.#resources;
    const maps: Reply[] = [];
    for (const result of this.#results) {
      const attributes = yield* this.#attributesOf(result);
      const pairs: [Buffer, Reply][] = [];
      memory.take(result.weight + attributes.length * ELEMENT_BYTES);
      for (let at = 0; at < attributes.length; at += 2) {
        noteWork();
        pairs.push([attributes[at] as Buffer, attributes[at + 1]]); // Names and values take turns.
      }
      maps.push(new Pairs(pairs));
      pacer.spendTime(result.weight);
      if (pacer.settle()) yield;
    }
    return maps;
  }

  #enveloped(list: ResultList, from: number, to: number): Reply {
    const isLast = to >= this.length;
    const atFirst = this.#totals[from] ?? this.total;
    const atLast = isLast ? this.total : (this.#totals[to - 1] ?? 0);
    const { offset, count } = this.#counted;
    const total = Math.min(count, Math.max(0, atFirst - (this.#totals[from - 1] ?? 0) - offset));
    const warnings = isLast && this.failure !== undefined ? [this.failure] : this.warnings;
    const { isExpanded, countsAll } = this.#request;
    if (countsAll) return list.reply({ total: this.total, warnings, isExpanded });
    return new PerProtocol(
      list.reply({ total, warnings, isExpanded }).resp2,
      list.reply({ total: total + atLast - atFirst, warnings, isExpanded }).resp3,
    );
  }

  *#attributesOf({ values, others = [] }: Result): Work<Reply[]> {
    const attributes: Reply[] = [];
    for (let slot = 0; slot < values.length; slot += 1) {
      const name = this.#names[slot];
      const value = values[slot];
      if (name !== undefined && value !== undefined)
        attributes.push(name, isArray(value) ? yield* this.#arrayReplyOf(value) : this.#replyOf(value));
    }
    for (const [name, value] of others) {
      noteWork();
      if (!isHidden(this.#schema, name)) attributes.push(bytesOfText(name), this.#replyOf(value));
    }
    return attributes;
  }

  *#arrayReplyOf(array: readonly Value[]): Work<Reply> {
    const { memory, pacer } = this.#resources;
    const replies: Reply[] = [];
    memory.take(array.length * ELEMENT_BYTES);
    for (const value of array) {
      replies.push(isArray(value) ? yield* this.#arrayReplyOf(value) : this.#replyOf(value));
      pacer.spendTime(ELEMENT_BYTES + weightOf(value));
      if (pacer.settle()) yield;
    }
    return replies;
  }

  #replyOf(value: Value): Reply {
    return this.#request.isExpanded ? expandedReplyOf(value, this.#resources.memory) : replyOf(value);
  }
}
