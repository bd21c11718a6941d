/**
 * Builds the graph that Redis needs in the dump of a vector set: a hierarchical navigable small world (HNSW, by Malkov
 * and Yashunin) over the members' sketches. Nodes are numbered from 0. The same members always give the same graph.
 *
 * Invariants, of which Redis checks the first two
 *   1. Every link has its reverse, and joins two different nodes that are both in its layer.
 *   2. No link occurs twice.
 *   3. Each layer is connected, because a new node gets at least one link, and no link is ever removed.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { finalise } from '../../../../common/util/hash.ts';
import { GraphLayer } from './graph-layer.ts';
import { Sketches, withRoom } from './sketches.ts';

/** The number of near nodes that are sought for a new node, and the most of them that it is linked with. */
const CANDIDATES = 24;
const NEW_LINKS_MAX = 12;

/** The number of near nodes that are followed through a layer which the new node is not in. */
const PASSING_CANDIDATES = 4;

/** Each layer has one in 2^3 of the nodes of the layer below. */
const LAYER_BITS = 3;

interface Candidate {
  readonly node: number;
  readonly distance: number;
  isFollowed: boolean;
}

const highestLayerOf = (node: number): number => Math.floor(Math.clz32(finalise(node + 1)) / LAYER_BITS);

export class DumpGraph {
  size = 0;
  readonly #placedMax: number;
  readonly #sketches: Sketches;
  readonly #layers: GraphLayer[] = [];
  /** The first node of the highest layer. */
  #entry = 0;
  /** For each node, the number of the last search that has met it. */
  #metBy = new Int32Array(0);
  #searches = 0;

  /**
   * The nodes after the first `placedMax` only form a chain, which takes neither memory nor time. Redis loads them all,
   * but finds them reliably only with TRUTH.
   */
  constructor(dimensions: number, placedMax: number) {
    this.#sketches = new Sketches(dimensions);
    this.#placedMax = placedMax;
  }

  add(direction: Float32Array): void {
    noteWork();
    const node = (this.size += 1) - 1;
    if (node >= this.#placedMax) return;
    this.#sketches.add(direction);
    this.#metBy = withRoom(this.#metBy, this.size, Int32Array);
    const highest = highestLayerOf(node);
    let near: readonly Candidate[] = [this.#candidateFor(node, this.#entry)];
    for (let index = this.#layers.length - 1; index >= 0; index -= 1) {
      const layer = this.#layers[index] as GraphLayer; // In bounds.
      near = this.#search(layer, node, near, index > highest ? PASSING_CANDIDATES : CANDIDATES);
      if (index <= highest) layer.add(node, this.#chosen(layer, near));
    }
    while (this.#layers.length <= highest) {
      const layer = new GraphLayer(this.#layers.length === 0);
      layer.add(node, []);
      this.#layers.push(layer);
      this.#entry = node;
    }
  }

  /** A node's links in each of its layers, the lowest first. */
  layersOf(node: number): readonly (readonly number[])[] {
    const next = node + 1 >= this.#placedMax && node + 1 < this.size ? [node + 1] : [];
    if (node >= this.#placedMax) return [[node - 1, ...next]];
    return this.#layers
      .filter((layer) => layer.has(node))
      .map((layer, index) => (index === 0 ? [...layer.linksOf(node), ...next] : layer.linksOf(node)));
  }

  #candidateFor(target: number, node: number): Candidate {
    return { node, distance: this.#sketches.distance(target, node), isFollowed: false };
  }

  /** Walks a layer from `starts`, and returns the `count` nearest nodes to `target` that it meets, nearest first. */
  #search(
    layer: GraphLayer,
    target: number,
    starts: readonly Candidate[],
    count: number,
  ): readonly Candidate[] {
    const search = (this.#searches += 1);
    const metBy = this.#metBy;
    const { lists } = layer;
    const near = starts.map(({ node, distance }) => ({ node, distance, isFollowed: false }));
    for (const { node } of near) metBy[node] = search;
    // `place` is at or before the nearest candidate whose links have not been followed.
    for (let place = 0; place < near.length;) {
      const next = near[place] as Candidate; // In bounds.
      place += 1;
      if (next.isFollowed) continue;
      next.isFollowed = true;
      const start = layer.startOf(next.node);
      for (let at = start + (lists[start] ?? 0); at > start; at -= 1) {
        const node = lists[at] ?? 0;
        if (metBy[node] === search) continue;
        metBy[node] = search;
        place = Math.min(place, keepIfNear(near, node, this.#sketches.distance(target, node), count));
      }
    }
    return near;
  }

  /**
   * Chooses the links of a new node. Candidates that lie in a direction of their own come first, since they lead out of
   * a cluster. If all candidates are full, the layer's newest node serves, to which no later node is linked yet.
   */
  #chosen(layer: GraphLayer, near: readonly Candidate[]): readonly number[] {
    const chosen: number[] = [];
    const others: number[] = [];
    for (const { node, distance } of near) {
      if (chosen.length === NEW_LINKS_MAX) break;
      if (!layer.hasRoom(node)) continue;
      const isCovered = chosen.some((one) => this.#sketches.distance(one, node) <= distance);
      (isCovered ? others : chosen).push(node);
    }
    if (chosen.length === 0) return [layer.newest ?? 0];
    return [...chosen, ...others.slice(0, Math.max(0, NEW_LINKS_MAX / 2 - chosen.length))];
  }
}

/** Inserts a node into `near`, which is sorted by distance, unless `count` nodes there are at least as near. Returns its place. */
function keepIfNear(near: Candidate[], node: number, distance: number, count: number): number {
  let place = near.length;
  for (; place > 0; place -= 1) {
    const before = near[place - 1] as Candidate; // In bounds.
    if (before.distance <= distance) break;
    if (place < count) near[place] = before;
  }
  if (place < count) near[place] = { node, distance, isFollowed: false };
  return place;
}
