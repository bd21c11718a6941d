/** Turns a parsed search query into an execution plan (`plan.ts`), or into undefined if the query cannot match. */
import { unreachable } from '../../../common/invariant.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Nearest, Query, VectorRange } from '../query/query.ts';
import { Column } from '../structures/column.ts';
import { NO_DOC_IDS, ordered, restricted } from '../structures/doc-id-lists.ts';
import type { Distances } from '../vectors/vector-index.ts';
import type { Work } from '../work.ts';
import type { MatchOptions } from './options.ts';
import { emptyNode, type Filter, NODE_BYTES, nodeOf, type Plan, unionNodeOf } from './plan.ts';
import { isAmong, type Scope, TermPlanner } from './term-planner.ts';
import { WordPlanner } from './word-planner.ts';
import type { DocIdList } from '../index/visible-docs.ts';

type Planning = Work<Plan | undefined>;
type Compound = Extract<Query, { children: unknown }>;
type Unary = Extract<Query, { child: unknown }>;

const NO_DISTANCES: Distances = { docIds: NO_DOC_IDS, distances: new Float64Array(0) };

export class Planner {
  readonly terms: TermPlanner;
  /**
   * Vector distances, keyed by the name that the query gives them. Planning adds the names, and evaluation fills in the
   * values.
   */
  readonly distances = new Map<string, Distances>();
  readonly #words: WordPlanner;
  readonly #options: MatchOptions;
  readonly #snapshot: Snapshot;

  constructor(options: MatchOptions, snapshot: Snapshot) {
    this.terms = new TermPlanner(options, snapshot);
    this.#words = new WordPlanner(this.terms, options, snapshot);
    this.#options = options;
    this.#snapshot = snapshot;
  }

  *planOf(query: Query): Work<Plan> {
    const scope = { textFields: undefined, isVerbatim: this.#options.isVerbatim };
    return (yield* this.plan(query, scope)) ?? emptyNode();
  }

  *plan(query: Query, outer: Scope): Planning {
    this.#snapshot.memory.take(NODE_BYTES);
    const scope = scopeOf(query, outer);
    if (query.kind === 'term') return yield* this.#words.plan(query, scope);
    if ('text' in query) return yield* this.terms.pattern(query, scope);
    if ('children' in query) return yield* this.#compound(query, scope);
    if ('child' in query) return yield* this.#unary(query, scope);
    return yield* this.#other(query, scope);
  }

  *#other(query: Exclude<Query, Compound | Unary | { text: string }>, scope: Scope): Planning {
    switch (query.kind) {
      case 'none':
        return undefined;
      case 'all':
        return nodeOf({ kind: 'all' }, this.#snapshot.end);
      case 'tags':
        return yield* this.terms.tags(query);
      case 'numeric':
        return this.#range(query, this.#snapshot.fields.numbers(query.field));
      case 'geo':
        return this.#range(query, this.#snapshot.fields.geo(query.field));
      case 'missing':
        return this.#list(this.#snapshot.fields.missing(query.field));
      case 'keys':
        return this.#list(yield* docIdsOfKeys(query.keys, this.#snapshot));
      case 'vector-range':
        return this.#vectorRange(query);
      case 'nearest':
        return yield* this.#nearest(query, scope);
      default:
        return unreachable(query);
    }
  }

  /** A node with a single child is replaced by that child. The node's own weight is then ignored, as in RediSearch. */
  *#compound(query: Compound, scope: Scope): Planning {
    const children: Plan[] = [];
    const wanted = yield* this.#words.childrenOf(query);
    for (const child of wanted) {
      const plan = yield* this.plan(child, scope);
      if (plan !== undefined) children.push(plan);
      yield;
    }
    if (query.kind === 'union')
      return children.length === 1 ? children[0] : unionNodeOf('union', children, query.weight);
    if (wanted.length <= 1) return children[0];
    // An intersection that cannot match becomes an empty node rather than undefined, so that an enclosing union still
    // counts it as a child. Scores depend on the shape of the plan.
    return children.length < wanted.length ? emptyNode() : this.#intersection(query, children);
  }

  #intersection(query: Compound, children: readonly Plan[]): Plan {
    const isPhrase = query.kind === 'phrase';
    const isInOrder = isPhrase || query.isInOrder === true || this.#options.isInOrder;
    const given = [query.slop, this.#options.slop].find((slop) => slop !== undefined && slop >= 0);
    const slop = isPhrase ? 0 : (given ?? (isInOrder ? Infinity : undefined));
    const cost = children.reduce((least, child) => Math.min(least, child.cost), Infinity);
    return nodeOf({ kind: 'intersection', slop, isInOrder }, cost, query.weight, children);
  }

  *#unary({ kind, child, weight = 1 }: Unary, scope: Scope): Planning {
    const plan = yield* this.plan(child, scope);
    const isOptional = kind === 'optional';
    const node = nodeOf(
      { kind },
      isOptional ? Infinity : this.#snapshot.end,
      1,
      plan === undefined ? [] : [plan],
    );
    if (isOptional) replaceWeight(node, weight);
    return node;
  }

  #range<Range>(query: Range, index: RangeIndex<Range>): Plan {
    const find: Filter['find'] = (among) => index.match(query, among, this.#snapshot);
    return nodeOf({ kind: 'range', find }, index.estimate(query));
  }

  #list(docIds: DocIdList): Plan {
    return nodeOf(
      { kind: 'unscored', find: (among) => restricted(docIds, among, this.#snapshot) },
      docIds.length,
    );
  }

  #vectorRange(query: VectorRange): Plan {
    const index = this.#snapshot.fields.vectors(query.field);
    return this.#vectors(query, (among) => index.inRange(query, among, this.#snapshot));
  }

  /** KNN is the last child of an intersection, so it chooses among the docs of its filter (protocol, Q19). */
  *#nearest(query: Nearest, scope: Scope): Planning {
    const index = this.#snapshot.fields.vectors(query.field);
    const nearest = this.#vectors(query, (among) => index.nearest(query, among, this.#snapshot));
    if (query.filter.kind === 'all') return nearest;
    const filter = yield* this.plan(query.filter, scope);
    return (
      filter && nodeOf({ kind: 'intersection', slop: undefined, isInOrder: false }, 0, 1, [filter, nearest])
    );
  }

  /** A vector search gets infinite cost, so that all other conditions run before any distance is computed. */
  #vectors(
    { distanceName }: Nearest | VectorRange,
    measure: (among: DocIdList | undefined) => Work<Distances>,
  ): Plan {
    const { distances } = this;
    if (distanceName !== undefined) distances.set(distanceName, NO_DISTANCES);
    function* find(among: DocIdList | undefined): Work<DocIdList> {
      const found = yield* measure(among);
      if (distanceName !== undefined) distances.set(distanceName, found);
      return found.docIds;
    }
    return nodeOf({ kind: 'unscored', find }, Infinity);
  }
}

interface RangeIndex<Range> {
  estimate(query: Range): number;
  match(query: Range, among: DocIdList | undefined, snapshot: Snapshot): Work<DocIdList>;
}

const scopeOf = (query: Query, outer: Scope): Scope => ({
  textFields: query.textFields?.filter((field) => isAmong(field, outer.textFields)) ?? outer.textFields,
  isVerbatim: outer.isVerbatim || query.isVerbatim === true || query.kind === 'phrase',
  isPhonetic: query.isPhonetic ?? outer.isPhonetic,
});

/** The weight of an optional node overrides the weight of its child. */
function replaceWeight(plan: Plan, weight: number): void {
  plan.weight = weight;
  if (plan.operator.kind === 'optional') for (const child of plan.children) replaceWeight(child, weight);
}

function* docIdsOfKeys(keys: readonly string[], snapshot: Snapshot): Work<DocIdList> {
  const docIds = new Column(Uint32Array, snapshot.memory);
  for (const key of keys) {
    const docId = snapshot.docIdOf(key);
    if (docId !== undefined) docIds.push(docId);
    yield;
  }
  return yield* ordered([docIds.values.subarray(0, docIds.length)], snapshot);
}
