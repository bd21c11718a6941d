/** How a JSON document is stored: as a list of its version and the pieces of its text (`document/record.ts`). */
import { joined } from '../../../common/util/slices.ts';
import { TEXTS } from '../../keyspace/record.ts';
import type { JsonForm, TypeDescriptor } from '../descriptor.ts';
import { elementsOf } from './document/record.ts';
import { addDocument, documentReaders, TYPE_NAME } from './dumps/rdb-reader.ts';
import { documentWriter } from './dumps/rdb-writer.ts';
import { RECORD_CODES } from '../../keyspace/record-codes.ts';

const textOf = (elements: readonly Buffer[]): Buffer => joined(elements.slice(1));

/**
 * An export line holds the document as a string, since most JSON parsers would change its numbers or the order of its
 * members.
 */
const json: JsonForm = {
  write: ({ texts }, encoded) => encoded(textOf(texts)),
  read(value, bytesOf, items) {
    const text = bytesOf(value);
    if (typeof text === 'string') return text;
    const refusal = addDocument(text, items);
    if (refusal !== undefined) return `is not a JSON document: ${refusal.text}`;
    return items.isOver ? 'is a JSON document of more than 128 MiB' : undefined;
  },
};

export const jsonType: TypeDescriptor<'ReJSON-RL'> = {
  code: RECORD_CODES.json,
  layout: TEXTS,
  isUnique: false,
  outgrows: undefined,
  inOrder: undefined,
  name: TYPE_NAME,
  keepsEmpty: false,
  encodings: ['raw', 'raw'],
  pages: {
    elements: { width: 1, isSorted: false, elementsOf: (record) => record.elements() },
    index: undefined,
    isListedByIndex: false,
    copies: 1,
    decode: (page, place, texts) => texts.push(page.textAt(place)),
  },
  rdb: { readers: { redis: [], valkey: [] }, moduleReaders: documentReaders, writer: documentWriter },
  restore: {
    count: 'EXISTS',
    commands: (key, { texts }) => [{ args: ['JSON.SET', key, '$', textOf(texts)], added: 1 }],
  },
  // A document whose text is a single piece (after the version) would gain nothing from B+ tree pages.
  staysRecord: (record) => record.size <= 2,
  asText: { textOf, elementsOf: (text) => elementsOf(text) },
  json,
};
