/**
 * The *manifest* names the files that belong together, and the log entries that they reflect. Each is a new file with a
 * higher number, so a crash while it is written leaves the one before.
 */
import type { Task } from '../../../common/task.ts';
import { CacheFailure, type CacheFiles } from './cache-files.ts';
import { type FileEnd, readImage, startOf, writeImage } from './image-file.ts';
import type { Origin } from './log-origin.ts';

/** The file of an index: its image, and behind it lists of the keys that have changed since. */
export interface ListedIndex {
  readonly name: string;
  /** The SHA-1 of the stored schema. */
  readonly schema: string;
  readonly end: FileEnd;
  /** The memory that the index took. */
  readonly bytes: number;
  /** The files of the graphs that the image names. */
  readonly graphs: readonly string[];
}

export interface Manifest {
  /** The program, the store and the database. */
  readonly identity: string;
  /** One for each table. */
  readonly origins: readonly Origin[];
  readonly indexes: readonly ListedIndex[];
}

const NAME = /^manifest\.(\d+)$/;

export const manifestNameOf = (number: number): string => `manifest.${number}`;

/** The highest first. */
export const manifestNumbersIn = (names: readonly string[]): readonly number[] =>
  names
    .flatMap((name) => NAME.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((one, other) => other - one);

export function* writeManifest(files: CacheFiles, number: number, manifest: Manifest): Task {
  const image = { numbers: [], texts: [JSON.stringify(manifest)], arrays: [] };
  yield* writeImage(files, startOf(manifestNameOf(number)), image);
}

/** The newest manifest that is intact. */
export function* readManifest(files: CacheFiles, numbers: readonly number[]): Task<Manifest | undefined> {
  for (const number of numbers)
    try {
      const { image } = yield* readImage(files, startOf(manifestNameOf(number)));
      return JSON.parse(image.texts[0] ?? '') as Manifest; // Another version's is refused by its identity.
    } catch (error) {
      if (!(error instanceof CacheFailure) || number === numbers.at(-1)) throw error;
    }
  return undefined;
}
