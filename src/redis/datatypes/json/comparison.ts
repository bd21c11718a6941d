/** Compares values, for filters and `JSON.ARRINDEX`. */
import { stepsFor, takeNamedNode } from './costs.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import * as nodes from './document/node.ts';
import type { Node } from './document/node.ts';
import { isIntegerText, numberOf } from './text/numbers.ts';
import { unquoted } from './text/strings.ts';

/**
 * Compares two values like a sort comparator; strings are compared by bytes. Returns NaN for containers, and for values
 * of different kinds.
 */
export function orderOf(one: Node, other: Node, meter: Meter): number {
  if (nodes.isNumber(one) && nodes.isNumber(other)) return orderOfNumbers(one, other);
  if (nodes.isBoolean(one) && nodes.isBoolean(other)) return one.first - other.first;
  if (nodes.isNull(one) && nodes.isNull(other)) return 0;
  if (!nodes.isString(one) || !nodes.isString(other)) return Number.NaN;
  meter.spend(stepsFor(lengthOf(one) + lengthOf(other)));
  return unquoted(nodes.textOf(one)).compare(unquoted(nodes.textOf(other)));
}

function orderOfNumbers(one: Node, other: Node): number {
  const first = numberOf(nodes.digitsOf(one));
  const second = numberOf(nodes.digitsOf(other));
  return first < second ? -1 : Number(first > second);
}

const lengthOf = ({ at, end }: Node): number => end - at;

/** With `by-value`, 1 equals 1.0; with `by-type`, it does not. The order of object members never matters. */
export type Equality = 'by-value' | 'by-type';

export function areEqual(one: Node, other: Node, equality: Equality, meter: Meter): boolean {
  meter.spend();
  if (nodes.isNumber(one) && nodes.isNumber(other))
    return (
      orderOfNumbers(one, other) === 0 && (equality === 'by-value' || isInteger(one) === isInteger(other))
    );
  if (one.first !== other.first) return false;
  if (nodes.isString(one)) return lengthOf(one) === lengthOf(other) && haveSameText(one, other, meter);
  if (!nodes.isContainer(one)) return true;
  meter.spend(stepsFor(unoutlinedBytesOf(one) + unoutlinedBytesOf(other)));
  if (nodes.countOf(one) !== nodes.countOf(other)) return false;
  return meter.briefly(() => haveEqualChildren(one, other, equality, meter));
}

function haveEqualChildren(one: Node, other: Node, equality: Equality, meter: Meter): boolean {
  const counterpartOf = counterpartsIn(other, meter);
  return nodes.everyChild(one, (child) => {
    const counterpart = counterpartOf(child);
    return counterpart !== undefined && areEqual(child, counterpart, equality, meter);
  });
}

/** The number of bytes that must be read to count the children of a container. */
const unoutlinedBytesOf = (node: Node): number => (node.outline === undefined ? lengthOf(node) : 0);

const isInteger = (node: Node): boolean => isIntegerText(nodes.digitsOf(node));

function haveSameText(one: Node, other: Node, meter: Meter): boolean {
  meter.spend(stepsFor(lengthOf(one)));
  return nodes.textOf(one).equals(nodes.textOf(other));
}

/**
 * Returns a function that maps a child of another container to the child of `container` with the same index or name.
 */
function counterpartsIn(container: Node, meter: Meter): (child: Node) => Node | undefined {
  const keyOf = (child: Node): number | string =>
    nodes.isArray(container) ? child.index : nodes.nameOf(child).toString('latin1');
  const children = new Map<number | string, Node>();
  nodes.forEachChild(container, (child) => {
    meter.spend();
    takeNamedNode(meter, child);
    children.set(keyOf(child), child);
  });
  return (child) => children.get(keyOf(child));
}
