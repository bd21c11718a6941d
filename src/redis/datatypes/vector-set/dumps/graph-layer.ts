/** The links in one layer of a dump's graph (`graph.ts`). The lists of all its nodes lie in one array. */
import { withRoom } from './sketches.ts';

/** The most links that a node has in a layer. */
const LINKS_MAX = 47;

/** A list is its length, followed by room for its links. */
const LIST_LENGTH = 1 + LINKS_MAX;

export class GraphLayer {
  lists = new Int32Array(0);
  /** The node that was added last, or undefined in an empty layer. */
  newest: number | undefined;
  /** Where each node's list begins. The lowest layer has all nodes, and so needs no map. */
  readonly #starts: Map<number, number> | undefined;
  #end = 0;

  constructor(isLowest: boolean) {
    this.#starts = isLowest ? undefined : new Map();
  }

  startOf(node: number): number {
    return this.#starts?.get(node) ?? node * LIST_LENGTH;
  }

  has(node: number): boolean {
    return this.#starts?.has(node) ?? true;
  }

  hasRoom(node: number): boolean {
    return (this.lists[this.startOf(node)] ?? 0) < LINKS_MAX;
  }

  linksOf(node: number): readonly number[] {
    const start = this.startOf(node);
    const links: number[] = [];
    for (let at = start + (this.lists[start] ?? 0); at > start; at -= 1) links.push(this.lists[at] ?? 0);
    return links;
  }

  /** Adds a node, and links it both ways with `others`, each of which must have room. */
  add(node: number, others: readonly number[]): void {
    this.#starts?.set(node, this.#end);
    this.lists = withRoom(this.lists, (this.#end += LIST_LENGTH), Int32Array);
    this.newest = node;
    for (const other of others) {
      this.#link(node, other);
      this.#link(other, node);
    }
  }

  #link(from: number, to: number): void {
    const start = this.startOf(from);
    const length = (this.lists[start] ?? 0) + 1;
    this.lists[start] = length;
    this.lists[start + length] = to;
  }
}
