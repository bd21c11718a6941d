/**
 * Limits how much the indexing of one document reads. A schema can name the same large value in a thousand fields, so the size of
 * the document alone bounds nothing. Values are counted before they are decoded, whatever the type and the options of their field.
 */
import { searchLimit } from '../errors.ts';
import { apart, memoryFailure, OutOfMemory } from '../../../common/memory/drawing.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { Meter } from '../../../common/memory/meter.ts';
import type { SearchDocument } from '../document.ts';

export const READ_MIB_MAX = 64;

const errorOf = (): Error => searchLimit(`an index reads at most ${READ_MIB_MAX} MiB of a document`);

/** Returns the same document, whose `get` or `select` throws a `CommandError` once the limit is exceeded. */
export function withReadLimit(document: SearchDocument): SearchDocument {
  const read = new Meter({ bytes: READ_MIB_MAX << 20, errorOf });
  if (document.kind === 'HASH')
    return {
      kind: 'HASH',
      all: () => document.all(),
      get(field) {
        const value = document.get(field);
        read.take(0, value?.length ?? 0);
        return value;
      },
    };
  return {
    kind: 'JSON',
    meter: document.meter,
    text: () => document.text(),
    select(path) {
      const nodes = document.select(path);
      for (const { at, end } of nodes) read.take(0, end - at);
      return nodes;
    },
  };
}

/**
 * Reads a document, which changes no index and so may be aborted.
 * @throws CommandError if the document is too large for this server, and OutOfMemory if other work holds the memory.
 */
export function readRefusably<Result>(read: () => Result): Result {
  try {
    return apart(true, read);
  } catch (error) {
    const failure = error instanceof OutOfMemory ? memoryFailure() : undefined;
    throw failure?.kind === 'limit' ? new CommandError(failure) : error;
  }
}
