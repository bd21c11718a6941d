/**
 * Opens the loaded graphs of all indexes, and builds the missing ones and those of vector sets, one at a time and in free memory only (protocol,
 * Q19). No query waits for that, since it scans what no graph has.
 */
import { TimeShare } from '../../../common/scheduler.ts';
import type { Task } from '../../../common/task.ts';
import { doublingPauseMs } from '../../../common/util/doubling-pause.ts';
import type { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { SearchIndex } from '../../../redis/search/index/search-index.ts';
import type { FieldGraphs, Graph } from '../../../redis/search/vectors/field-graphs.ts';
import { attempt, type CacheContext, FAILURE_PAUSE } from './cache-context.ts';
import { CacheFailure } from './cache-files.ts';
import { BuildGivenUp, buildGraph, type GraphTools, verify } from './graph-build.ts';
import { type GraphPlan, optionsOf, planOf } from './graph-plan.ts';

/** A build leaves this fraction of its own memory free besides. Otherwise the next writes would end it. */
const SPARE_SHARE = 1 / 4;

const SCANNED = 'vectors are scanned, since their graph is not available';

export class GraphKeeper {
  /** The file that is being built. */
  building: string | undefined;
  readonly #context: CacheContext;
  readonly #smallBuilds = new TimeShare('indexCache');
  #failures = 0;
  #pausedUntil = -Infinity;
  #turn = 0;

  constructor(context: CacheContext) {
    this.#context = context;
  }

  /** The next piece of work, if there is any. Indexes and vector sets take turns. */
  next(manager: IndexManager | undefined): Task | undefined {
    const indexes = manager?.oldestFirst.filter(({ segment }) => segment.fields.graphs.length > 0) ?? [];
    for (const index of indexes)
      for (const graphs of index.segment.fields.graphs) {
        const closed = graphs.all.find(({ open }) => open === undefined);
        if (closed !== undefined) return this.#open(graphs, closed);
      }
    const sets = this.#context.vectorSets();
    const builds = [
      ...indexes.map((index) => () => manager && this.#nextBuild(manager, index)),
      ...(sets?.graphs.map((graphs) => () => this.#buildOf(graphs, sets.freeBytes)) ?? []),
    ];
    for (let left = builds.length; left > 0; left -= 1) {
      const task = builds[(this.#turn += 1) % builds.length]?.();
      if (task !== undefined) return task;
    }
    return undefined;
  }

  #nextBuild(manager: IndexManager, index: SearchIndex): Task | undefined {
    const segment = index.graphedSegment;
    if (segment === undefined) return undefined;
    for (const graphs of segment.fields.graphs) {
      // Each retry of an unloaded index would drop the graph again.
      const task = this.#buildOf(graphs, manager.isShortOfMemory ? 0 : manager.freeBytes);
      if (task !== undefined) return task;
    }
    // The new segment of a compaction has all graphs that it can get for now, so it need not wait for more.
    if (segment !== index.segment) index.segment.dropGraphs();
    if (index.isCompacting) manager.resume(index);
    return undefined;
  }

  get #tools(): GraphTools | undefined {
    const { files, graphs: library } = this.#context;
    return library?.isPresent() === true ? { files, library } : undefined;
  }

  #buildOf(graphs: FieldGraphs, freeBytes: number): Task | undefined {
    const plan = planOf(graphs, this.#context.limits());
    const tools = plan !== undefined && this.#mayBegin(plan, freeBytes) ? this.#tools : undefined;
    return plan && tools && this.#build(tools, graphs, plan);
  }

  #mayBegin({ isSmall, bytes }: GraphPlan, freeBytes: number): boolean {
    const nowMs = this.#context.clock();
    if (nowMs < this.#pausedUntil || (isSmall && this.#smallBuilds.pauseMs(nowMs) > 0)) return false;
    return (1 + SPARE_SHARE) * bytes <= freeBytes;
  }

  *#open(graphs: FieldGraphs, graph: Graph): Task {
    const tools = this.#tools;
    const open = function* ({ files, library }: GraphTools): Task {
      yield* verify(files, graph.file);
      if (graphs.all.includes(graph)) graph.open = library.open(graph.file.name, optionsOf(graphs));
    };
    if (tools !== undefined) yield* attempt(this.#context, SCANNED, open(tools));
    if (graph.open === undefined && graphs.all.includes(graph)) graphs.delete(graph);
  }

  *#build(tools: GraphTools, graphs: FieldGraphs, plan: GraphPlan): Task {
    const { clock, newName } = this.#context;
    const beganAt = clock();
    this.building = newName('graph');
    const built = yield* attempt(this.#context, SCANNED, buildIfRoom(tools, graphs, plan, this.building));
    this.building = undefined;
    graphs.reserve(0);
    if (plan.isSmall) this.#smallBuilds.charge(beganAt, clock());
    if (built !== undefined) return void (this.#failures = 0);
    // The old graph's file may be the cause.
    const failed = graphs.all.find(({ from }) => from === plan.from);
    if (failed !== undefined) graphs.delete(failed);
    this.#pausedUntil = clock() + doublingPauseMs(FAILURE_PAUSE, this.#failures);
    this.#failures += 1;
  }
}

function* buildIfRoom(tools: GraphTools, graphs: FieldGraphs, plan: GraphPlan, name: string): Task {
  const { drops } = graphs;
  graphs.reserve(plan.bytes);
  if (!(yield* tools.files.hasRoom(plan.bytes))) throw new CacheFailure('the disk has too little room');
  try {
    if (graphs.drops === drops) yield* buildGraph(tools, graphs, plan, name);
  } catch (error) {
    if (!(error instanceof BuildGivenUp)) throw error;
  }
}
