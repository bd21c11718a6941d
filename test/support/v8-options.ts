/** The options of V8 for a process that only computes, such as a batch of unit tests or a simulation. */

/** Such a process makes much garbage that dies young. */
const YOUNG_HEAP = '--max-semi-space-size=64';

/**
 * By default, the optimizing compiler takes nearly half the processor time of a short simulation. With this budget it
 * compiles only the hottest functions. Later versions of Node.js refuse the option.
 */
const LATE_OPTIMIZATION = process.versions.node.startsWith('20.') ? ['--interrupt-budget=1000000'] : [];

export const COMPUTING_OPTIONS: readonly string[] = [YOUNG_HEAP, ...LATE_OPTIMIZATION];
