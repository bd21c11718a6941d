/** HNSW graphs by `usearch`: a thread builds each file, and the serving thread loads and searches it. */
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';

import { messageOf } from '../../../common/util/thrown.ts';
import { type Task, until } from '../../../common/task.ts';
import type { OpenGraph } from '../../../redis/search/vectors/field-graphs.ts';
import { awaited } from '../../../storage/io/promises.ts';
import {
  CacheFailure,
  type GraphBatch,
  type GraphBuild,
  type GraphLibrary,
  type GraphOptions,
} from '../../search/cache/cache-files.ts';
import { makeFolder } from './cache-folder.ts';
import { free, loadedIndex, loadUsearch, type NativeIndex } from './usearch.ts';

export interface GraphWork {
  readonly options: GraphOptions;
  readonly path: string;
  readonly basePath: string | undefined;
}

export type GraphOrder = GraphBatch | 'save' | 'stop';

/** Measured with 128 and with 784 dimensions. */
const RESULT_COST = 50;

export class UsearchGraphs implements GraphLibrary {
  readonly #folder: string;
  readonly #warn: (text: string) => void;
  #isPresent: boolean | undefined;

  constructor(folder: string, warn: (text: string) => void) {
    this.#folder = folder;
    this.#warn = warn;
  }

  isPresent(): boolean {
    return (this.#isPresent ??= this.#load());
  }

  *build({ options, name, base, nextBatch }: GraphBuild): Task {
    yield* awaited(() => makeFolder(this.#folder));
    const path = join(this.#folder, name);
    const basePath = base && join(this.#folder, base);
    const workerData: GraphWork = { options, path, basePath };
    const worker = new Worker(new URL('./graph-worker.js', import.meta.url), { name: 'graph', workerData });
    const send = (order: GraphOrder): void => worker.postMessage(order);
    let failure: { readonly error: unknown } | undefined;
    worker.on('message', () => {
      try {
        send(nextBatch() ?? 'save');
      } catch (error) {
        failure = { error };
        send('stop');
      }
    });
    worker.on('error', (error) => (failure ??= { error: new CacheFailure(messageOf(error)) }));
    worker.unref();
    yield* until((resolve) => worker.once('exit', () => resolve()));
    if (failure !== undefined) throw failure.error;
  }

  open(name: string, options: GraphOptions): OpenGraph {
    const index = openIndex(join(this.#folder, name), options);
    return {
      resultCost: RESULT_COST,
      search(codes, count) {
        const [keys, distances, counts] = index.search(codes, count, 1);
        return { ids: keys.subarray(0, Number(counts[0])), distances };
      },
      close: () => free(index),
    };
  }

  #load(): boolean {
    try {
      loadUsearch();
      return true;
    } catch (error) {
      this.#warn(`vectors are scanned, since usearch does not load: ${messageOf(error).split('\n')[0]}`);
      return false;
    }
  }
}

function openIndex(path: string, options: GraphOptions): NativeIndex {
  try {
    return loadedIndex(path, options);
  } catch (error) {
    throw new CacheFailure(messageOf(error));
  }
}
