/**
 * Tunes V8's optimizing compiler for servers.
 *
 * Node.js 20 optimizes a function after a few hundred calls. Most functions of a server never repay that: under a light
 * load, compiling them takes a quarter of the processor time. So a function must run several times as much first. Under
 * a heavy load it does so within a second. Later versions of Node.js have a cheaper compiler in between, and lack
 * these options.
 */
import { setFlagsFromString } from 'node:v8';

export const OPTIMIZER_OPTIONS: readonly string[] = process.versions.node.startsWith('20.')
  ? ['--ticks-before-optimization=20', '--max-bytecode-size-for-early-opt=0']
  : [];

/** Call this beside `tuneCollector`, which says when flags may change. */
export function tuneOptimizer(): void {
  for (const option of OPTIMIZER_OPTIONS) setFlagsFromString(option);
}
