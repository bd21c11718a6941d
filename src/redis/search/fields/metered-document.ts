/**
 * Limits how much the indexing of one document reads. A schema can name the same large value in a thousand fields, so the size of
 * the document alone bounds nothing. Values are counted before they are decoded, whatever the type and the options of their field.
 */
import type { SearchDocument } from '../document.ts';
import { searchError } from '../errors.ts';

const READ_MIB_MAX = 64;

/** Returns the same document, whose `get` or `select` throws a Refusal once the limit is exceeded. */
export function metered(document: SearchDocument): SearchDocument {
  let bytesLeft = READ_MIB_MAX << 20;
  const count = (bytes: number): void => {
    bytesLeft -= bytes;
    if (bytesLeft < 0) throw searchError(`LIMIT an index reads at most ${READ_MIB_MAX} MiB of a document`);
  };
  if (document.kind === 'HASH')
    return {
      kind: 'HASH',
      all: () => document.all(),
      get(field) {
        const value = document.get(field);
        count(value?.length ?? 0);
        return value;
      },
    };
  return {
    kind: 'JSON',
    text: () => document.text(),
    select(path) {
      const nodes = document.select(path);
      for (const { at, end } of nodes) count(end - at);
      return nodes;
    },
  };
}
