/** What the cache of search indexes needs from outside. `slave/io/search` implements it, and the simulation has fakes. */
import type { Task } from '../../../common/task.ts';
import type { VectorField } from '../../../redis/search/schema/index-schema.ts';
import type { OpenGraph } from '../../../redis/search/vectors/field-graphs.ts';

/** The files of the cache's folder. Nothing is flushed, and a failure throws the system's error. */
export interface CacheFiles {
  names(): Task<readonly string[]>;
  /** Returns the number of bytes read, which is less than asked for only at the end of the file. */
  read(name: string, into: Buffer, position: number): Task<number>;
  /** Creates the file if it is missing. */
  write(name: string, bytes: Buffer, position: number): Task;
  remove(name: string): Task;
  /** Whether the disk can spare this many bytes, and still is far from refusing writes. */
  hasRoom(bytes: number): Task<boolean>;
}

export interface GraphOptions {
  readonly width: number;
  readonly isIp: boolean;
  readonly m: VectorField['m'];
  readonly efConstruction: VectorField['efConstruction'];
}

/** Vectors for a graph: `width` codes for each id. */
export interface GraphBatch {
  readonly ids: readonly number[];
  readonly codes: Int8Array;
}

export interface GraphBuild {
  readonly options: GraphOptions;
  /** The file to write, and that of the graph to begin with. */
  readonly name: string;
  readonly base: string | undefined;
  /** Returns undefined after the last batch. An error ends the build. */
  readonly nextBatch: () => GraphBatch | undefined;
}

export interface GraphLibrary {
  /** Whether this platform has the library. The first call loads it. */
  isPresent(): boolean;
  /** Builds a graph in another thread. */
  build(build: GraphBuild): Task;
  /** The library trusts the file, so its checksum must have been verified. */
  open(name: string, options: GraphOptions): OpenGraph;
}

/** A file is not as it was written, or the graph library has failed. */
export class CacheFailure extends Error {
  override readonly name = 'CacheFailure';
}

export interface CacheConfig {
  readonly files: CacheFiles;
  /** Undefined if vectors are always scanned. */
  readonly graphs: GraphLibrary | undefined;
  /** Differs between programs and platforms that might index a document differently. */
  readonly version: string;
  /** Tells the operator why an index is built although it was saved, or why it cannot be saved. */
  readonly warn: (text: string) => void;
}
