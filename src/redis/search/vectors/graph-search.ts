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

/** The candidates beyond K. With fewer, the recall among real vectors falls below 0.99. */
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
  const length = isIp ? Math.sqrt(codes.reduce((sum, code) => sum + code * code, 0)) : 0;
  const stepsOf = (distance = 0): number => (isIp ? distance / length : Math.sqrt(distance));
  const wanted = Math.max(efRuntime, 2 * count, count + SPARE_CANDIDATES);
  const scanCost = share * (graph.to - graph.from);
  for (let asked = Math.ceil(wanted / share); asked <= NEIGHBOURS_MAX; asked *= WIDENING) {
    if (graph.open === undefined || asked * graph.open.resultCost > scanCost) break;
    const { ids, distances } = graph.open.search(codes, asked);
    const candidates = new Candidates(task.docIds, query);
    for (let at = 0; at < ids.length && !candidates.isComplete(wanted); at += 1) {
      const id = Number(ids[at]);
      candidates.add(id, stepsOf(distances[at]));
      for (const duplicate of duplicatesOf(graph.duplicates, id))
        candidates.add(duplicate, stepsOf(distances[at]));
    }
    if (candidates.isComplete(wanted / 2)) return candidates.ids;
    yield;
  }
  return undefined;
}

/** Takes neighbours in the order of their distances, and keeps those whose docs are wanted. */
class Candidates {
  readonly ids: number[] = [];
  readonly #docIdsOfVectors: Uint32Array;
  readonly #query: GraphQuery;
  readonly #docIds = new Set<number>();
  /** The distances of the last result, and of the last neighbour. */
  #resultSteps = Infinity;
  #lastSteps = -Infinity;

  constructor(docIdsOfVectors: Uint32Array, query: GraphQuery) {
    this.#docIdsOfVectors = docIdsOfVectors;
    this.#query = query;
  }

  isComplete(docsMin: number): boolean {
    return this.#docIds.size >= docsMin && this.#lastSteps - this.#resultSteps >= CLEAR_GAP;
  }

  add(id: number, steps: number): void {
    const docId = this.#docIdsOfVectors[id];
    this.#lastSteps = steps;
    if (docId === undefined || !this.#query.isWanted(docId)) return;
    this.ids.push(id);
    if (this.#docIds.add(docId).size >= this.#query.count)
      this.#resultSteps = Math.min(this.#resultSteps, steps);
  }
}
