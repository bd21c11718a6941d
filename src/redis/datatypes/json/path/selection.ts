/** Finds the values that a path matches, in the order of RedisJSON. A value is found twice if the path names it twice. */
import type { Meter } from '../../../../common/memory/meter.ts';
import { unreachable } from '../../../../common/invariant.ts';
import { checkMatches, stepsFor, takeNode } from '../costs.ts';
import { areEqual, orderOf } from '../comparison.ts';
import * as nodes from '../document/node.ts';
import type { Node } from '../document/node.ts';
import type { Filter, Operator, PathSegment, Term } from './path.ts';
import { Patterns } from './patterns.ts';

/** @throws CommandError if the search takes too long, or finds too many values. */
export const select = (root: Node, steps: readonly PathSegment[], meter: Meter): readonly Node[] =>
  new Selection(root, meter).from(root, steps);

type Add = (node: Node | undefined) => void;

/** Resolves an array index. As in RedisJSON, an index before the start means the first element. */
const placeOf = (index: number, count: number): number =>
  index < 0 ? Math.max(0, count + index) : Math.min(index, count);

class Selection {
  readonly #root: Node;
  readonly #meter: Meter;
  #patterns: Patterns | undefined;
  /** The cached values of the `$…` terms of filters, which are the same for every child. */
  #fromRoot: Map<Term, readonly Node[]> | undefined;

  constructor(root: Node, meter: Meter) {
    this.#root = root;
    this.#meter = meter;
  }

  from(start: Node, steps: readonly PathSegment[]): readonly Node[] {
    let found = [start];
    const add: Add = (node) => {
      this.#meter.spend();
      if (node === undefined) return;
      takeNode(this.#meter, node);
      checkMatches(found.push(node));
    };
    for (const step of steps) {
      const parents = found;
      if (parents.length === 0) break;
      found = [];
      for (const parent of parents) {
        this.#meter.spend();
        if (nodes.isContainer(parent)) this.#step(parent, step, add);
      }
    }
    return found;
  }

  #step(parent: Node, step: PathSegment, add: Add): void {
    switch (step.kind) {
      case 'names':
        return step.names.forEach((name) => add(this.#lookUp(parent, name)));
      case 'indices':
        return step.indices.forEach((index) => add(this.#lookUp(parent, index)));
      case 'slice':
        return nodes.isArray(parent) ? addSlice(parent, step, add) : undefined;
      case 'wildcard':
        return nodes.forEachChild(parent, add);
      case 'filter':
        return nodes.forEachChild(parent, (child) =>
          add(this.#meter.briefly(() => this.#holds(step.filter, child)) ? child : undefined),
        );
      case 'descendants':
        return addContainers(parent, add);
      default:
        return unreachable(step);
    }
  }

  /**
   * Finds a child by name or index. In a large container this searches its outline (an index of its children), which is
   * charged to the meter.
   */
  #lookUp(parent: Node, key: Buffer | number): Node | undefined {
    this.#meter.spend(stepsFor(parent.outline?.weight));
    if (typeof key !== 'number') return nodes.memberOf(parent, key);
    if (!nodes.isArray(parent)) return undefined;
    return nodes.childAt(parent, key < 0 ? placeOf(key, nodes.countOf(parent)) : key);
  }

  #holds(filter: Filter, child: Node): boolean {
    this.#meter.spend();
    switch (filter.kind) {
      case 'any':
        return filter.filters.some((one) => this.#holds(one, child));
      case 'all':
        return filter.filters.every((one) => this.#holds(one, child));
      case 'exists':
        return this.#valuesOf(filter.term, child).length > 0;
      case 'comparison': {
        // A comparison is true if any pair of left and right values satisfies it. `!=` is the negation of `==`, so it
        // is true for a missing value.
        const { operator } = filter;
        const rights = this.#valuesOf(filter.right, child);
        const isMet = (left: Node): boolean => rights.some((right) => this.#compares(left, operator, right));
        return this.#valuesOf(filter.left, child).some(isMet) !== (operator === '!=');
      }
      default:
        return unreachable(filter);
    }
  }

  #valuesOf(term: Term, child: Node): readonly Node[] {
    if (term.kind === 'constant') return [term.node];
    if (term.kind === 'current') return this.from(child, term.steps);
    const known = (this.#fromRoot ??= new Map<Term, readonly Node[]>()).get(term);
    if (known !== undefined) return known;
    const found = this.#meter.lastingly(() => this.from(this.#root, term.steps));
    this.#fromRoot.set(term, found);
    return found;
  }

  #compares(left: Node, operator: Operator, right: Node): boolean {
    const meter = this.#meter;
    meter.spend();
    if (operator === '==' || operator === '!=') return areEqual(left, right, 'by-value', meter);
    if (operator === '=~')
      return (
        nodes.isString(left) &&
        nodes.isString(right) &&
        (this.#patterns ??= new Patterns(meter)).matches(left, right)
      );
    const order = orderOf(left, right, meter);
    if (order === 0) return operator.endsWith('=');
    return operator.startsWith('<') ? order < 0 : order > 0;
  }
}

function addSlice(
  array: Node,
  { start, end, stride }: Extract<PathSegment, { kind: 'slice' }>,
  add: Add,
): void {
  const count = nodes.countOf(array);
  const from = placeOf(start, count);
  const to = placeOf(end, count);
  const isIn = ({ index }: Node): boolean => index >= from && index < to && (index - from) % stride === 0;
  nodes.forEachChild(array, (child) => add(isIn(child) ? child : undefined), nodes.between(from, to));
}

function addContainers(container: Node, add: Add): void {
  add(container);
  nodes.forEachChild(container, (child) =>
    nodes.isContainer(child) ? addContainers(child, add) : add(undefined),
  );
}
