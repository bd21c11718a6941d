/** Regular expressions that take linear time. The dashboard's in-browser simulation uses `build/re2.ts` instead. */
// eslint-disable-next-line eslint-js/no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

import type * as Library from 're2js';

export interface Pattern {
  /** The approximate number of steps that matching takes for each character. */
  programSize(): number;
  test(string: string): boolean;
}

const load = createRequire(import.meta.url);

/**
 * Returns undefined for a syntax error. The library is loaded on demand, because most processes never need it; Node
 * then caches it.
 */
export function compilePattern(source: string): Pattern | undefined {
  const { RE2JS, RE2JSException } = load('re2js') as typeof Library; // The package declares these types.
  try {
    return RE2JS.compile(source);
  } catch (error) {
    if (error instanceof RE2JSException) return undefined;
    throw error;
  }
}
