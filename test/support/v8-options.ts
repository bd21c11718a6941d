/** Options of V8 that save processor time in tests. */
import { NODE_24 } from './processes/node-24.ts';

const isNode20 = process.versions.node.startsWith('20.');

/** A process that only computes makes much garbage that dies young. */
const YOUNG_HEAP = '--max-semi-space-size=64';

/**
 * By default, the optimizing compiler takes nearly half the processor time of a short simulation. With this budget it
 * compiles only the hottest functions. Later versions of Node.js refuse the option.
 */
const LATE_OPTIMIZATION = isNode20 ? ['--interrupt-budget=1000000'] : [];

/** For a process that only computes, such as a batch of unit tests or a simulation. */
export const COMPUTING_OPTIONS: readonly string[] = [YOUNG_HEAP, ...LATE_OPTIMIZATION];

/**
 * The program and options for a long simulation. Node.js 24 takes a quarter less time than Node.js 20, and a seed tells
 * the same story on both.
 */
export const SIMULATING_NODE: readonly string[] =
  isNode20 && NODE_24 !== undefined
    ? [NODE_24, YOUNG_HEAP, '--invocation-count-for-turbofan=30000']
    : [process.execPath, ...COMPUTING_OPTIONS];

/**
 * For a system test and its servers, which end before most of their optimized functions have repaid the compiler. Unlike
 * a larger budget, these options do not delay the baseline compiler.
 */
export const SERVING_OPTIONS: readonly string[] = isNode20
  ? ['--ticks-before-optimization=15', '--max-bytecode-size-for-early-opt=0']
  : [];

/** A changed flag makes V8 reject all code caches. So the options are set when the server sets its own (`tuneCollector`). */
const SERVER_PRELOAD = `
  if (process.versions.node.startsWith('20.') && process.getBuiltinModule?.('node:worker_threads').isMainThread) {
    const v8 = process.getBuiltinModule('node:v8');
    const set = v8.setFlagsFromString;
    v8.setFlagsFromString = (flag) => {
      set(flag);
      if (flag === '--no-parallel-scavenge') for (const each of ${JSON.stringify(SERVING_OPTIONS)}) set(each);
    };
  }`;

/** The environment in which servers get `SERVING_OPTIONS`. */
export const SERVING_ENV = {
  NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --import=data:text/javascript,${encodeURIComponent(SERVER_PRELOAD)}`,
};
