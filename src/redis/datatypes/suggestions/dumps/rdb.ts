/**
 * A dictionary of suggestions in an RDB dump, where it is a module's value:
 *
 *     count │ suggestion …
 *
 *     suggestion:   text │ score │ [payload, from encoding 1 on] │ [an unused count, from encoding 2 on]
 *
 * A text and a payload each end with an extra byte. Piazza writes encoding 1, which all versions of RediSearch load.
 */
import { draw } from '../../../../common/memory/drawing.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { joined } from '../../../../common/util/slices.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { exactLengthOf, type PartsWriter, type ValueHead } from '../../../rdb/plain.ts';
import { nonsense, readLength } from '../../../rdb/strings.ts';
import type { Read } from '../../../rdb/values/encoding.ts';
import type { ItemCollector } from '../../../rdb/values/items.ts';
import {
  MODULE_VALUE,
  moduleIdOf,
  PART_KIND,
  readCountPart,
  readDoublePart,
  readIntegerPart,
  readStringPart,
  skipParts,
} from '../../../rdb/values/module.ts';
import {
  doublePart,
  END_PART,
  moduleWriterOf,
  stringPart,
  unsignedPart,
} from '../../../rdb/values/module-writer.ts';
import { contentsOf, rowsOf } from '../../sorted-rows.ts';
import { isStorable, rowOf, suggestionIn, TEXT_BYTES_MAX, TYPE_NAME } from '../layout.ts';

const ENCODING = { first: 0, withPayloads: 1, withCounts: 2 } as const;

const TERMINATOR = Buffer.of(0);

const readerOf = (encoding: number): Read =>
  function* readDictionary(bytes, items) {
    for (let left = yield* readCountPart(bytes); left > 0 && !items.isOver; left -= 1)
      yield* readSuggestion(bytes, items, encoding);
    if (items.isOver) yield* skipParts(bytes);
    else if ((yield* readLength(bytes)) !== PART_KIND.end) throw nonsense(bytes);
  };

function* readSuggestion(bytes: DumpInput, items: ItemCollector, encoding: number): Reading<void> {
  const text = yield* readTerminated(bytes, TEXT_BYTES_MAX);
  const score = yield* readDoublePart(bytes);
  const payload = encoding >= ENCODING.withPayloads ? yield* readTerminated(bytes, items.room) : EMPTY;
  if (encoding >= ENCODING.withCounts) yield* readIntegerPart(bytes);
  if (payload === undefined) items.giveUp();
  // RediSearch can dump a text that it has garbled, and that is then empty or too long. It skips those when it loads.
  else if (text === undefined || !isStorable(text)) items.skip(TEXT_BYTES_MAX + payload.length);
  // In RediSearch, adding the two infinities makes a score NaN.
  else for (const item of rowOf({ text, score: score || 0, payload })) items.add(item);
}

/** Returns undefined if the string has more than `bytesMax` bytes before its extra one. */
function* readTerminated(bytes: DumpInput, bytesMax: number): Reading<Buffer | undefined> {
  const text = yield* readStringPart(bytes, bytesMax + 1);
  if (typeof text === 'number') return undefined;
  if (text.length === 0) throw nonsense(bytes);
  return text.subarray(0, -1);
}

export const suggestionReaders: ReadonlyMap<bigint, Read> = new Map(
  Object.values(ENCODING).map((encoding) => [moduleIdOf(TYPE_NAME, encoding), readerOf(encoding)]),
);

class SuggestionWriter implements PartsWriter {
  #count = 0;

  measure(record: Buffer): void {
    this.#count += contentsOf(record).texts.length / 2;
  }

  head(): ValueHead {
    const id = moduleIdOf(TYPE_NAME, ENCODING.withPayloads);
    return { number: MODULE_VALUE, bytes: joined([exactLengthOf(id), unsignedPart(this.#count)]) };
  }

  *elementsOf(record: Buffer): Iterable<Buffer> {
    for (const row of rowsOf(contentsOf(record))) {
      const { text, score, payload } = suggestionIn(row);
      draw(3 * (text.length + payload.length));
      yield joined([terminatedPart(text), doublePart(score), terminatedPart(payload)]);
    }
  }

  tail(): Buffer {
    return END_PART;
  }
}

const terminatedPart = (text: Buffer): Buffer => stringPart(joined([text, TERMINATOR]));

export const suggestionWriter = moduleWriterOf(() => new SuggestionWriter());
