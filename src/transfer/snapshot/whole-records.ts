/** Puts the parts of large collections and long strings together, which come one after the other. */
import { type Collection, decodeCollection, encodeCollection } from '../../redis/types/collection.ts';
import { isPagedString } from '../../redis/types/string/paged-type.ts';
import { HEAD_BYTES } from '../../redis/keyspace/record.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import type { KeyRecord } from '../../common/key-record.ts';

export async function* wholeRecords(
  batches: AsyncIterable<readonly KeyRecord[]>,
): AsyncGenerator<readonly KeyRecord[]> {
  let parts: KeyRecord[] = [];
  for await (const records of batches) {
    const whole: KeyRecord[] = [];
    for (const record of records) {
      parts.push(record);
      if (record.goesOn === true) continue;
      whole.push(parts.length === 1 ? record : joined(record, parts));
      parts = [];
    }
    yield whole;
  }
}

/** `last` says everything else about the key. */
function joined(last: KeyRecord, parts: readonly KeyRecord[]): KeyRecord {
  if (isPagedString(last)) {
    const pieces = parts.map(({ value }, index) => value.subarray(index === 0 ? 0 : HEAD_BYTES));
    return { ...last, value: Buffer.concat(pieces) };
  }
  const held = parts.map(({ value }) => decodeCollection(value)).filter((part) => part !== undefined);
  const [first] = held as [Collection, ...Collection[]]; // There are two parts or more.
  const texts = held.flatMap((part) => part.texts);
  const scores = held.some((part) => part.scores.length > 0) ? held.flatMap(scoresOf) : [];
  return { ...last, value: encodeCollection({ ...first, texts, scores }) };
}

/** A part of a hash has times only if one of its own fields expires. */
const scoresOf = ({ texts, scores }: Collection): readonly number[] =>
  scores.length > 0 ? scores : new Array<number>(texts.length / 2).fill(NEVER);
