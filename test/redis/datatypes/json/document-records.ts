/** Records of JSON documents, for tests of what carries them. */
import { encodeContents } from '../../../../src/redis/keyspace/record.ts';
import { elementsOf } from '../../../../src/redis/datatypes/json/document/record.ts';
import { jsonType } from '../../../../src/redis/datatypes/json/type.ts';

export const recordWith = (texts: readonly Buffer[]): Buffer =>
  encodeContents(jsonType, false, { texts, scores: [] });

/** `text`: a compact one. */
export const documentRecord = (text: string): Buffer => recordWith(elementsOf(Buffer.from(text)));

/** In the records of a backup, with so many elements in each. */
export function documentParts(text: string, count: number): readonly Buffer[] {
  const elements = elementsOf(Buffer.from(text));
  return Array.from({ length: Math.ceil(elements.length / count) }, (_, index) =>
    recordWith(elements.slice(index * count, (index + 1) * count)),
  );
}

/** `JSON.parse` would change its order and its numbers. */
export const DELICATE = '{"z":1.0,"2":9007199254740993,"1":["é\\n",null]}';

/** A compact text of a little more than so many bytes. */
export const textOfSize = (bytes: number): string =>
  `[${DELICATE}${`,"${'ü'.repeat(500)}"`.repeat(Math.ceil(bytes / 1_000))}]`;
