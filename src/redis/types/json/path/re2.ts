/** Regular expressions that take linear time. The laboratory's page has no Node, and gets `build/re2.ts` instead. */
// eslint-disable-next-line no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

import type * as Library from 're2js';

export interface Pattern {
  /** A match takes about so many steps for each character. */
  programSize(): number;
  test(string: string): boolean;
}

const load = createRequire(import.meta.url);

/** Undefined if the syntax is wrong. Most processes never need the library, and Node keeps it once it is loaded. */
export function compilePattern(source: string): Pattern | undefined {
  const { RE2JS, RE2JSException } = load('re2js') as typeof Library; // The package declares these types.
  try {
    return RE2JS.compile(source);
  } catch (error) {
    if (error instanceof RE2JSException) return undefined;
    throw error;
  }
}
