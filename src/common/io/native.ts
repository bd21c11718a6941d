/**
 * Calls functions of the C library and of libuv through the optional FFI package `koffi`.
 *
 * These calls have no bounds checks: always pass a buffer together with its own length.
 */
import { createRequire } from 'node:module';

export type Call = (...args: readonly (number | bigint | Uint8Array | Int32Array)[]) => number;

/**
 * The part of `koffi`'s API that we use. It is declared here because the package and its types may not be installed.
 */
export interface Koffi {
  load(path: string): { func(definition: string): unknown };
  proto(definition: string): unknown;
  pointer(type: unknown): unknown;
  /**
   * Outside a call through `koffi`, as from libuv's loop, the callback runs in a plain handle scope: no promise job runs
   * after it, and nobody catches what it throws.
   */
  register(callback: () => void, type: unknown): bigint;
  /** The thread's own `errno`, not a saved copy. Read it before anything else that may make a system call. */
  errno(): number;
  address(bytes: Uint8Array): bigint;
}

interface NativeModules {
  readonly koffi?: Koffi;
  readonly exit?: Call;
}

let found: NativeModules | undefined;

/**
 * Loads `koffi`. Undefined if it is not installed or does not work, and outside Linux, since all our calls are specific
 * to Linux.
 */
export function native(): Koffi | undefined {
  found ??= process.platform === 'linux' ? load() : {};
  return found.koffi;
}

/**
 * If `koffi` is loaded, ends the process without running the exit handlers of native libraries. The handler of `koffi`
 * flushes standard output to disk, and deadlocks if that fails.
 */
export function skipExitHandlers(status: number): void {
  found?.exit?.(status);
}

function load(): NativeModules {
  try {
    const koffi = createRequire(import.meta.url)('koffi') as Koffi;
    return { koffi, exit: koffi.load('').func('void _exit(int)') as Call }; // The cast matches the C declaration.
  } catch {
    return {};
  }
}
