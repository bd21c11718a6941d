/**
 * The thread that builds one graph. It asks for each batch with an empty message, and ends by itself: terminating a
 * thread inside a native addon can abort the process.
 */
import { parentPort, workerData } from 'node:worker_threads';

import { lowerThreadPriority } from '../../../common/io/priority.ts';
import type { GraphOrder, GraphWork } from './graph-library.ts';
import { loadedIndex, newIndex } from './usearch.ts';

const { options, path, basePath } = workerData as GraphWork; // By `graph-library.ts`.

lowerThreadPriority();
const index = basePath === undefined ? newIndex(options) : loadedIndex(basePath, options);

parentPort?.on('message', (order: GraphOrder) => {
  if (order === 'save') index.save(path);
  if (typeof order === 'string') return parentPort?.close();
  if (order.ids.length > 0) index.add(BigUint64Array.from(order.ids, BigInt), order.codes, 1);
  parentPort?.postMessage(undefined);
});
parentPort?.postMessage(undefined);
