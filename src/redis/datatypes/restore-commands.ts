/** The commands with which a client restores a large collection, a few thousand elements at a time. */
import { checksum } from '../../common/util/checksum.ts';

export interface RestoreCommand {
  readonly args: readonly [name: string, ...(Buffer | string)[]];
  /** The number of elements that the command adds. */
  readonly added: number;
}

/** The arguments that add one element. */
type Element = readonly (Buffer | string)[];

/** The limits for one command, because other clients wait while a slave runs it. */
const ELEMENTS_MAX = 4_096;
const BYTES_MAX = 1 << 20;

/** Yields as many commands `name key element …` as the elements need. */
export function* batchesOf(
  name: string,
  key: Buffer,
  elements: readonly Element[],
): Iterable<RestoreCommand> {
  for (const run of runsOf(elements)) yield { args: [name, key, ...run.flat()], added: run.length };
}

/**
 * Sorts elements into the order in which slaves store names (`keyspace/pages/names.ts`), so that each command changes
 * few pages instead of nearly all. A small collection keeps its order, which clients may see.
 */
export function inStoredOrder(
  names: readonly Buffer[],
  elementAt: (name: Buffer, index: number) => Element,
): readonly Element[] {
  if (names.length < ELEMENTS_MAX) return names.map(elementAt);
  const placed = names.map((name, index) => ({ place: checksum(name), element: elementAt(name, index) }));
  placed.sort((one, other) => one.place - other.place);
  return placed.map(({ element }) => element);
}

/** Splits the elements into runs that each fit into one command. */
export function* runsOf<One extends Element>(elements: readonly One[]): Generator<readonly One[]> {
  let run: One[] = [];
  let bytes = 0;
  for (const element of elements) {
    const size = element.reduce((sum, { length }) => sum + length, 0);
    if (run.length > 0 && (run.length >= ELEMENTS_MAX || bytes + size > BYTES_MAX)) {
      yield run;
      run = [];
      bytes = 0;
    }
    run.push(element);
    bytes += size;
  }
  yield run;
}
