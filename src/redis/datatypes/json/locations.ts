/**
 * The location of a value: the names and indices that lead to it. Unlike a node, a location survives a change of the
 * document.
 */
import { stepsFor, takeNode } from './costs.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { childAt, isArray, memberOf, nameOf, type Node } from './document/node.ts';
import { detached } from './document/text.ts';

export interface Location {
  /** The container's location, shared by all its children. Undefined for the root, whose `key` is unused. */
  readonly parent: Location | undefined;
  /** The member's name as a quoted JSON string, or the element's array index. */
  readonly key: Buffer | number;
}

/** The memory of a location, not counting its name. */
const LOCATION_BYTES = 128;

export const keyOf = (node: Node): Buffer | number =>
  node.parent === undefined || isArray(node.parent) ? node.index : nameOf(node);

export function locationsOf(nodes: readonly Node[], meter: Meter): readonly Location[] {
  const containers = new Map<Node, Location>();
  const ofContainer = (container: Node): Location => {
    const location = containers.get(container) ?? ofNode(container);
    containers.set(container, location);
    return location;
  };
  const ofNode = (node: Node): Location => {
    meter.spend();
    meter.take(LOCATION_BYTES + node.at - node.childAt);
    const key = keyOf(node);
    return {
      parent: node.parent && ofContainer(node.parent),
      key: typeof key === 'number' ? key : detached(key),
    };
  };
  return nodes.map(ofNode);
}

function childWith(key: Location['key'], container: Node): Node | undefined {
  if (typeof key !== 'number') return memberOf(container, key);
  return isArray(container) ? childAt(container, key) : undefined;
}

/** Finds the node at each location, or undefined where the value no longer exists. */
export function nodesAt(
  root: Node,
  locations: readonly Location[],
  meter: Meter,
): readonly (Node | undefined)[] {
  const containers = new Map<Location, Node | undefined>();
  const containerAt = (location: Location): Node | undefined => {
    if (!containers.has(location)) containers.set(location, nodeAt(location));
    return containers.get(location);
  };
  const nodeAt = ({ parent, key }: Location): Node | undefined => {
    if (parent === undefined) return root;
    const container = containerAt(parent);
    if (container === undefined) return undefined;
    meter.spend(stepsFor(container.outline?.weight));
    const node = childWith(key, container);
    if (node !== undefined) takeNode(meter, node);
    return node;
  };
  return locations.map(nodeAt);
}
