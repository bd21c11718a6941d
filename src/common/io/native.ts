/**
 * Functions of the C library and of libuv, called through the package `koffi`, where it works.
 *
 * Nothing guards the memory that is given to them: each length that is passed is that of the buffer with which it is passed.
 */
import { createRequire } from 'node:module';

export type Call = (...args: readonly (number | bigint | Uint8Array | Int32Array)[]) => number;

/** What we use of `koffi`. Where it is not installed, its own types are missing, too. */
export interface Koffi {
  load(path: string): { func(definition: string): unknown };
  proto(definition: string): unknown;
  pointer(type: unknown): unknown;
  register(callback: () => void, type: unknown): bigint;
  errno(): number;
  address(bytes: Uint8Array): bigint;
}

interface NativeModules {
  readonly koffi?: Koffi;
  readonly exit?: Call;
}

let found: NativeModules | undefined;

/** Undefined where the package is not installed, or does not work. All that we call through it is of Linux. */
export function native(): Koffi | undefined {
  found ??= process.platform === 'linux' ? load() : {};
  return found.koffi;
}

/**
 * If `koffi` is loaded, ends the process without the exit handlers of its libraries. That of `koffi` flushes the standard
 * output to the disk, and if that fails, it waits for itself forever.
 */
export function skipExitHandlers(status: number): void {
  found?.exit?.(status);
}

function load(): NativeModules {
  try {
    const koffi = createRequire(import.meta.url)('koffi') as Koffi;
    return { koffi, exit: koffi.load('').func('void _exit(int)') as Call }; // As it is declared there.
  } catch {
    return {};
  }
}
