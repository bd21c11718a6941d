/** Bounds the memory of a running script (protocol, L4), and what function libraries keep between calls (L14). */
import { draw, hasRoot, liveBytes, MEASURED_BYTES, usedBytes } from '../../../common/memory/drawing.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import type { LibraryState } from '../../lua/library.ts';
import { Exhausted, type Limits } from '../../lua/limits.ts';
import type { Libraries } from './libraries.ts';

/** What a running script may hold. All libraries together may keep as much. */
export const BYTES_MAX = 256 << 20;

/** How much a script may allocate before the heap is measured. Few scripts reach this. */
const UNMEASURED_BYTES = 16 << 20;

/** What a script may allocate before `allowanceOf` is asked. */
export const firstBytes = (): number => (hasRoot() ? UNMEASURED_BYTES : scaledToMemory(BYTES_MAX));

/**
 * Returns a function that renews a script's allowance of memory: the limit minus the heap's actual growth. Garbage is
 * collected before a script is refused, so that only what it holds counts against it.
 */
export function allowanceOf(): Limits['moreBytes'] {
  if (!hasRoot()) return undefined;
  let first: number | undefined;
  const leftBeside = (used: number): number =>
    scaledToMemory(BYTES_MAX) - UNMEASURED_BYTES - Math.max(0, used - (first ??= used));
  return (lackingBytes) => {
    const left = leftBeside(usedBytes());
    if (left >= lackingBytes) return left;
    // With only a little left, the script would go from one collection to the next.
    const leftAfterwards = leftBeside(liveBytes());
    return leftAfterwards >= scaledToMemory(BYTES_MAX) / 16 ? leftAfterwards : 0;
  };
}

/**
 * Adds up how much calls may have added to the variables of libraries. At each mebibyte of that sum the memory is
 * measured, and at each half of the share the variables are counted. While they exceed the share, the library that keeps
 * the most is loaded anew, as after a failover. A library's variables for stepwise calls count like another library.
 */
export class LibraryShare {
  readonly #warn: (text: string) => void;
  #unmeasuredBytes = 0;
  #uncountedBytes = 0;

  constructor(warn: (text: string) => void) {
    this.#warn = warn;
  }

  /** @throws Exhausted if `grown` itself has lost its variables, or `OutOfMemory`. */
  noteGrowth(libraries: Libraries, grown: Pick<LibraryState, 'hasChanged'>, bytes: number): void {
    this.#unmeasuredBytes += bytes;
    this.#uncountedBytes += bytes;
    if (this.#uncountedBytes >= scaledToMemory(BYTES_MAX) / 2) {
      this.#keepToShare(libraries);
      this.#uncountedBytes = 0;
      if (!grown.hasChanged) throw new Exhausted('memory', 'its library keeps too much, and is loaded anew');
    }
    if (this.#unmeasuredBytes < MEASURED_BYTES) return;
    draw(0, MEASURED_BYTES);
    this.#unmeasuredBytes = 0;
  }

  #keepToShare({ all }: Libraries): void {
    const share = scaledToMemory(BYTES_MAX);
    const counted = [...all.values()].flatMap(({ name, functions: [one] }) =>
      (one === undefined ? [] : [one.state, one.state.ofStepwiseCalls])
        .filter(({ hasChanged }) => hasChanged)
        .map((state) => ({ name, state, bytes: state.keptBytes(share) })),
    );
    let keptBytes = 0;
    for (const { name, state, bytes } of counted.sort((a, b) => a.bytes - b.bytes)) {
      keptBytes += bytes;
      if (keptBytes <= share) continue;
      state.forget();
      this.#warn(
        `the library ${name} is loaded anew: the variables of libraries take more than ${share} bytes`,
      );
    }
  }
}
