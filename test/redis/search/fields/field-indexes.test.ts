import { expect } from 'chai';
import fc from 'fast-check';

import { jsonMeterOf } from '../../../../src/redis/datatypes/json/costs.ts';
import type { TagField } from '../../../../src/redis/search/schema/index-schema.ts';
import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import type { SearchDocument } from '../../../../src/redis/search/document.ts';
import { DocumentReader } from '../../../../src/redis/search/fields/document-reader.ts';
import { FieldIndexes } from '../../../../src/redis/search/fields/field-indexes.ts';
import { nodeOf } from '../../../../src/redis/datatypes/json/document/node.ts';
import { select } from '../../../../src/redis/datatypes/json/path/selection.ts';
import { accountOf, finished, scopeOf } from '../structures/scopes.ts';
import { pathOf } from '../../../../src/redis/search/paths.ts';

function documentOf(kind: 'HASH' | 'JSON', members: object): SearchDocument {
  if (kind === 'HASH')
    return { kind, all: () => [], get: (name) => (name in members ? Buffer.from(members[name]) : undefined) };
  const text = Buffer.from(JSON.stringify(members));
  const meter = jsonMeterOf({ timer: () => () => false });
  return {
    kind,
    meter,
    text: () => text,
    select: (path) => (pathOf(path) ? select(nodeOf(text), pathOf(path).steps, meter) : []),
  };
}

/** Indexes a document for each value, which it has as `v`, beside the tag `t`. The results are about the first field. */
function indexed(words: string, ...values: readonly unknown[]) {
  const schema = parseSchema(`FT.CREATE i ON ${words}`.split(' ').map((word) => Buffer.from(word)));
  const field = schema.fields[0] as TagField;
  const indexes = new FieldIndexes(schema, accountOf());
  const documents = values.map((v) => documentOf(schema.keyType, v === undefined ? {} : { t: 'x', v }));
  return {
    errors: documents.map((document, docId) => {
      const read = new DocumentReader(schema).read(document);
      return 'message' in read ? read.message : finished(indexes.add(docId, read));
    }),
    sortValues: values.map((_, docId) => indexes.sortValueOf(field, docId)),
    scores: values.map((_, docId) => indexes.scoreOf(docId)),
    missing: [...indexes.missing(field)],
    tags: (visible?: number[]) =>
      finished(indexes.tags(field).values(scopeOf(values.length, visible))).map(String),
    docIdsOf: (text: string) =>
      finished(indexes.tags(field).expand({ kind: 'term', text }, scopeOf(values.length)))
        .ids.map((id) => indexes.tags(field).docIdsOf(id))
        .join(),
  };
}

describe('the indexes of fields', () => {
  it('split, trim and lower the tags of hashes', () => {
    const texts = fc.array(fc.string({ unit: fc.constantFrom('a', 'A', 'Ü', ';', ' ', '\t') }));
    const check = (values: string[], hasEmpty: boolean): void => {
      const { tags, docIdsOf } = indexed(
        `HASH SCHEMA v TAG SEPARATOR ;${hasEmpty ? ' INDEXEMPTY' : ''}`,
        ...values,
      );
      const model = values.map((value) => value.split(';').map((tag) => tag.trim().toLowerCase()));
      expect(tags()).to.deep.equal([...new Set(model.flat())].filter((tag) => hasEmpty || tag).sort());
      expect(docIdsOf('A')).to.equal(model.flatMap((own, docId) => (own.includes('a') ? docId : [])).join());
    };
    fc.assert(fc.property(texts, fc.boolean(), check));
  });

  it('take strings of JSON whole, and booleans, and list only the tags of visible rows', () => {
    const { tags } = indexed('JSON SCHEMA $.v TAG CASESENSITIVE', ' A,"b', true, ['c', null], null);
    expect(tags()).to.deep.equal([' A,"b', 'c', 'true']);
    expect(tags([1])).to.deep.equal(['true']);
  });

  it('count neither a null nor an empty array as missing', () => {
    expect(indexed('JSON SCHEMA $.v TAG INDEXMISSING', null, [], undefined, '').missing).to.deep.equal([2]);
  });

  for (const [words, value, error] of [
    ['HASH SCHEMA t TAG v NUMERIC', '1 ', "Invalid numeric value: '1 '"],
    ['HASH SCHEMA t TAG v GEO', '12', 'Invalid geo string'],
    ['HASH SCHEMA t TAG v GEO', '1, 86', 'Invalid geo coordinates: 1.000000, 86.000000'],
    ['JSON SCHEMA $.t TAG $.v NUMERIC', '1', 'Invalid JSON type: String'],
    ['JSON SCHEMA $.t TAG $.v NUMERIC', [1, [2]], 'NUMERIC fields can only contain'],
    ['JSON SCHEMA $.t TAG $.v TEXT', true, 'Invalid JSON type: Boolean'],
    ['JSON SCHEMA $.t TAG $.v[*] TAG', ['a', true], 'TEXT/TAG fields can only contain'],
  ] as const) {
    it(`add nothing of a document with ${JSON.stringify(value)} to ${words}`, () => {
      const { errors, tags } = indexed(words, value);
      expect(errors[0]).to.include(error);
      expect(tags()).to.deep.equal([]);
    });
  }

  // RediSearch reads a hash's number with Redis' `string2d`, which knows the hexadecimal spellings of C's `strtod`.
  it('take a hexadecimal number of a hash, as RediSearch does', () => {
    const { sortValues } = indexed('HASH SCHEMA v NUMERIC SORTABLE', '0x10', '-0x1p3');
    expect(sortValues).to.deep.equal([16, -8]);
  });

  it('fold sort values unless they are UNF, and keep them with NOINDEX', () => {
    const { sortValues, tags } = indexed('HASH SCHEMA v TAG SORTABLE NOINDEX', undefined, 'Maß, B', '');
    expect(sortValues).to.deep.equal([undefined, 'mass, b', '']);
    expect(tags()).to.deep.equal([]);
    expect(indexed('HASH SCHEMA v TEXT SORTABLE UNF', 'Ab').sortValues).to.deep.equal(['Ab']);
  });

  it('keep the sort values of repeated, many and long texts', () => {
    const values = Array.from({ length: 3_000 }, (_, at) => `${at % 1_300}`.repeat(at % 7 ? 1 : 70));
    expect(indexed('HASH SCHEMA v TAG SORTABLE', ...values).sortValues).to.deep.equal(values);
  });

  it('take no memory before the first document', () => {
    const schema =
      'a TEXT b TAG SORTABLE c NUMERIC d GEO e VECTOR FLAT 6 TYPE FLOAT32 DIM 4 DISTANCE_METRIC L2';
    const definition = parseSchema(
      `FT.CREATE i SCHEMA ${schema}`.split(' ').map((word) => Buffer.from(word)),
    );
    expect(() => new FieldIndexes(definition, accountOf(0))).not.to.throw();
  });

  it('sort by the first of several numbers', () => {
    const { sortValues } = indexed('JSON SCHEMA $.v NUMERIC', [3, 1], [null, 2], 0, []);
    expect(sortValues).to.deep.equal([3, undefined, 0, undefined]);
  });

  it("take a document's score if it is a number", () => {
    const { scores } = indexed('HASH SCORE 0.5 SCORE_FIELD v SCHEMA t TAG', '0', 'high', undefined);
    expect(scores).to.deep.equal([0, 0.5, 0.5]);
  });
});
