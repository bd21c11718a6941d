/**
 * Chooses the candidates of a KNN query from a graph (protocol, Q19). The graph knows neither the filter nor which docs
 * are dead, and its distances are rounded. So it is asked for ever more neighbours, until
 * enough of them pass, and the last is clearly farther than the results. If that would take longer than a scan, it gives
 * up.
 */
import type { Work } from '../work.ts';
import { duplicatesOf } from './duplicates.ts';
import type { Graph } from './field-graphs.ts';
import { codesOfQuery } from './grid.ts';
import type { ScanTask } from './scan.ts';

export interface GraphQuery {
  readonly count: number;
  readonly efRuntime: number;
  /** The fraction of the graph's vectors whose docs pass `isWanted`. */
  readonly share: number;
  readonly isWanted: (docId: number) => boolean;
}

/** The candidates beyond K. With these, the recall among real vectors is about 0.98. */
const SPARE_CANDIDATES = 30;

/** A search of the graph cannot pause, and takes some milliseconds for this many neighbours. */
const NEIGHBOURS_MAX = 2_048;

const WIDENING = 4;

/** A difference of distances, in steps of the grid, that rounding hardly ever reverses. */
const CLEAR_GAP = 2;

/** Returns the ids of the candidate vectors, or undefined if the graph's vectors must be scanned. */
export function* searchGraph(graph: Graph, task: ScanTask, query: GraphQuery): Work<number[] | undefined> {
  const { count, efRuntime, share } = query;
  const isIp = task.quantized.field.metric === 'IP';
  const codes = codesOfQuery(task.rotated, graph.grid, isIp);
  if (codes === undefined) return undefined;
  const isClearlyFarther = isIp ? byProducts(codes) : byDistances(codes);
  const wanted = Math.max(efRuntime, 2 * count, count + SPARE_CANDIDATES);
  const scanCost = share * (graph.to - graph.from);
  for (let asked = Math.ceil(wanted / share); asked <= NEIGHBOURS_MAX; asked *= WIDENING) {
    if (graph.open === undefined || asked * graph.open.resultCost > scanCost) break;
    const { ids, distances } = graph.open.search(codes, asked);
    const candidates = new Candidates(task.docIds, query, isClearlyFarther);
    for (let at = 0; at < ids.length && !candidates.isComplete(wanted); at += 1) {
      const id = Number(ids[at]);
      candidates.add(id, distances[at] ?? 0);
      for (const duplicate of duplicatesOf(graph.duplicates, id))
        candidates.add(duplicate, distances[at] ?? 0);
    }
    if (candidates.isComplete(wanted / 2)) return candidates.ids;
    yield;
  }
  return undefined;
}

/** Whether one of the graph's distances is greater than another, also without the errors of rounding. */
type Comparison = (far: number, near: number) => boolean;

/** Rounding adds up to 1 for each element to the square of a distance, which matters if that is small. */
const byDistances =
  ({ length }: Int8Array): Comparison =>
  (far, near) =>
    Math.sqrt(far - length) - Math.sqrt(near) >= CLEAR_GAP;

function byProducts(codes: Int8Array): Comparison {
  const length = Math.sqrt(codes.reduce((sum, code) => sum + code * code, 0));
  return (far, near) => far - near >= CLEAR_GAP * length;
}

/** Takes neighbours in the order of their distances, and keeps those whose docs are wanted. */
class Candidates {
  readonly ids: number[] = [];
  readonly #docIdsOfVectors: Uint32Array;
  readonly #query: GraphQuery;
  readonly #isClearlyFarther: Comparison;
  readonly #docIds = new Set<number>();
  /** The distances of the last result, and of the last neighbour. */
  #resultDistance = Infinity;
  #lastDistance = -Infinity;

  constructor(docIdsOfVectors: Uint32Array, query: GraphQuery, isClearlyFarther: Comparison) {
    this.#isClearlyFarther = isClearlyFarther;
    this.#docIdsOfVectors = docIdsOfVectors;
    this.#query = query;
  }

  isComplete(docsMin: number): boolean {
    return this.#docIds.size >= docsMin && this.#isClearlyFarther(this.#lastDistance, this.#resultDistance);
  }

  add(id: number, distance: number): void {
    const docId = this.#docIdsOfVectors[id];
    this.#lastDistance = distance;
    if (docId === undefined || !this.#query.isWanted(docId)) return;
    this.ids.push(id);
    if (this.#docIds.add(docId).size >= this.#query.count)
      this.#resultDistance = Math.min(this.#resultDistance, distance);
  }
}
