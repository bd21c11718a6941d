/**
 * Reads a JSON document from an RDB dump, where it is stored as a module value. RedisJSON has used the following
 * encodings; valkey-json uses encoding 3.
 *
 *     0   a tree
 *     2   text │ whether it is indexed │ if so, two names
 *     3   text
 *     4   CBOR
 */
import { beginsWith } from '../../../../common/fault.ts';
import { Failure } from '../../../../common/reply.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import type { Read } from '../../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import { moduleIdOf, readStringPart, skipParts } from '../../../rdb/values/module.ts';
import { DOCUMENT_BYTES_MAX, elementsOf } from '../document/record.ts';
import { compact } from '../text/compact.ts';
import { textOfCbor } from './cbor.ts';
import type { Flaw } from './text-buffer.ts';
import { readTree } from './tree.ts';

export const TYPE_NAME = 'ReJSON-RL';

export const TEXT_ID = moduleIdOf(TYPE_NAME, 3);

const INVALID = 'invalid JSON document';
const TOO_DEEP = 'JSON document of more than 128 levels';

const roomIn = (items: ItemCollector): number => Math.min(items.room, DOCUMENT_BYTES_MAX);

/**
 * Parses a JSON text and adds it to `items`, or calls `items.giveUp()` if it is too large. Returns the parse error, if
 * any.
 */
export function addDocument(written: Buffer, items: ItemCollector): Failure | undefined {
  const parsed = compact(written);
  if (parsed instanceof Failure) return parsed;
  if (parsed.text.length > roomIn(items)) items.giveUp();
  else items.addTogether(elementsOf(parsed.text));
  return undefined;
}

function addText(text: Buffer, items: ItemCollector): void {
  const refusal = addDocument(text, items);
  if (refusal !== undefined) items.giveUp(beginsWith(refusal, 'recursion limit') ? TOO_DEEP : INVALID);
}

function addPrinted(text: Buffer | Flaw, items: ItemCollector): void {
  if (typeof text !== 'string') addText(text, items);
  else if (text === 'too large') items.giveUp();
  else items.giveUp(text === 'too deep' ? TOO_DEEP : INVALID);
}

function* readDocument(bytes: DumpInput, items: ItemCollector, isCbor: boolean): Reading<void> {
  // CBOR gets a higher size limit: it may use eight bytes for a number that takes two in JSON, comma included.
  const string = yield* readStringPart(bytes, isCbor ? items.packedRoom : items.room);
  if (typeof string === 'number') items.giveUp();
  else addPrinted(isCbor ? textOfCbor(string, roomIn(items)) : string, items);
  yield* skipParts(bytes);
}

function* readDocumentTree(bytes: DumpInput, items: ItemCollector): Reading<void> {
  addPrinted(yield* readTree(bytes, roomIn(items)), items);
  yield* skipParts(bytes);
}

export const documentReaders: ReadonlyMap<bigint, Read> = new Map<bigint, Read>([
  [moduleIdOf(TYPE_NAME, 0), readDocumentTree],
  [moduleIdOf(TYPE_NAME, 2), (bytes, items) => readDocument(bytes, items, false)],
  [TEXT_ID, (bytes, items) => readDocument(bytes, items, false)],
  [moduleIdOf(TYPE_NAME, 4), (bytes, items) => readDocument(bytes, items, true)],
]);
