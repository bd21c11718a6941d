import { expect } from 'chai';
import fc from 'fast-check';

import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import { DEPTH_MAX, parseQuery } from '../../../../src/redis/search/query/parser.ts';
import type { Query } from '../../../../src/redis/search/query/query.ts';
import { QUERY_BYTES_MAX, TOKENS_MAX } from '../../../../src/redis/search/query/reader.ts';

const SCHEMA =
  't TEXT u TEXT INDEXEMPTY g TAG INDEXMISSING n NUMERIC l GEO v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';
const schema = parseSchema(`FT.CREATE i SCHEMA ${SCHEMA}`.split(' ').map((word) => Buffer.from(word)));
const PARAMS = { p: 'X} | Y', k: '3', b: '12345678', long: 'x'.repeat(QUERY_BYTES_MAX / 2) };
const params = new Map(Object.entries(PARAMS).map(([name, value]) => [name, Buffer.from(value)]));

const parse = (text: string, dialect = 2): Query =>
  parseQuery(text, { schema, dialect, params, hasStopwords: true });

function shapeOf(query: Query): string {
  const fields = query.textFields ? `${query.textFields.map(({ name }) => name).join()}:` : '';
  return fields + (query.kind === 'term' ? query.text : `${query.kind}(${contentOf(query)})`);
}

function contentOf(query: Query): string {
  if ('children' in query) return query.children.map(shapeOf).join();
  if ('child' in query) return shapeOf(query.child);
  if (query.kind === 'tags') return query.patterns.map(shapeOf).join();
  if (query.kind === 'numeric')
    return `${query.includesMin ? '' : '>'}${query.min},${query.includesMax ? '' : '<'}${query.max}`;
  return 'text' in query ? query.text : '';
}

/** A query, its tree in dialect 1, and its tree in dialect 2 if that differs. */
const IN_BOTH = [
  ['x y | z', 'union(intersection(x,y),z)'],
  ['(x) y | z', 'intersection(x,union(y,z))', 'union(intersection(x,y),z)'],
  ['-x y', 'not(intersection(x,y))', 'intersection(not(x),y)'],
  ['-x yz*', 'not(intersection(x,prefix(yz)))'],
  ['~x | y', 'optional(union(x,y))', 'union(optional(x),y)'],
  ['@t|u:x y', 't,u:intersection(x,y)', 'intersection(t,u:x,y)'],
  ['@g:{x} | y', 'tags(x,y)', 'union(tags(x),y)'],
  ['"x y the z"', 'phrase(x,y,z)', 'phrase(x,y,the,z)'],
  ['(-the) | X\\-y', 'x-y'],
  ['-info', 'not(info)'],
  ['*xy | *xy* | %%X%%', 'union(suffix(xy),infix(xy),fuzzy(x))'],
  ['@g:{New York | Xy*}', 'tags(New York,prefix(Xy))'],
  ['@n:[(-1e2 +inf]', 'numeric(>-100,Infinity)'],
  ['@n:[-.5 (.7e1]', 'numeric(-0.5,<7)'],
  ['@n:[1..5]', 'numeric(1,5)'],
  ['v1.2', 'intersection(v1,2)'],
  ['@other:{x}', 'none()'],
  ['@other:x', ':x'],
  [' * ', 'all()'],
  ['', 'none()'],
];

const FROM_DIALECT_2 = [
  ['@g:{$p | "x-y"}', 'tags(X} | Y,x-y)'],
  ['(@n != $k)', 'not(numeric(3,3))'],
  ['@n<-$k | @n>=2 | @n:[7]', 'union(numeric(-Infinity,<-3),numeric(2,Infinity),numeric(7,7))'],
  ["w'X?\\*'", 'wildcard(x?\\*)'],
  ['@n>.5', 'numeric(>0.5,Infinity)'],
  ["@t:'x y' | @g:{'x-y' | 'a b'*}", 'union(t:phrase(x,y),tags(x-y,prefix(a b)))'],
  ['-ismissing(@g)', 'not(missing())'],
  ['@u:""', 'u:'],
];

const REFUSED = [
  ['x (yz', 'Syntax error at offset 3 near yz'],
  ['@t:(@u:x)', 'Syntax error at offset 4 near u'],
  ['x y=>[KNN 1 @v $b]', 'Syntax error at offset 5 near >['],
  ['@n:[.5.5 1]', 'Syntax error at offset 5 near .5.5'],
  ["@g:{O'Brien | D'Arcy}", 'Syntax error'],
  ['$other', 'No such parameter `other`'],
  ['@n:[$p 1]', 'Bad lower range'],
  ['@l:[0 91 1 km]', 'Invalid GeoFilter lat/lon'],
  ['@t:(x | "")', 'Use `INDEXEMPTY`'],
  ['ismissing(@t)', "defined with 'INDEXMISSING'"],
  ['x=>{$weight: -1}', 'Invalid value (-1) for `weight`'],
  ['x=>{$epsilon: 1}', 'Invalid attribute epsilon'],
  ['x=>{$phonetic: maybe}', 'Invalid value (maybe) for `phonetic`'],
  ['@l:[WITHIN $p]', 'GEOSHAPE is not supported'],
  ['*=>[KNN 1 @v $k]', 'blob size (1)'],
  ['*=>[KNN 1 @v $b BATCH_SIZE 2]', 'non-hybrid query'],
  ['*=>[KNN 1 @v $b AS n]', 'Property `n` already exists in schema'],
  ['@v:[VECTOR_RANGE -1 $b]', 'negative radius (-1)'],
  ['('.repeat(DEPTH_MAX), 'levels'],
  [`"${','.repeat(TOKENS_MAX)}"`, 'too wide'],
  ['@g:{$long | $long}', 'too long'],
];

const WORDS = ['x', 'y', 'z'];

/** The truth tables of the three words, with a bit for each combination of them. */
const tableOfWord = (word: string): number => [0xaa, 0xcc, 0xf0][WORDS.indexOf(word)] ?? 0;

function tableOf(query: Query): number {
  if ('children' in query)
    return query.children.map(tableOf).reduce((a, b) => (query.kind === 'union' ? a | b : a & b));
  return query.kind === 'not' ? ~tableOf(query.child) : tableOfWord(contentOf(query));
}

const { formula } = fc.letrec<{ formula: { text: string; table: number } }>((tie) => ({
  formula: fc.oneof(
    { maxDepth: 5 },
    fc.constantFrom(...WORDS).map((text) => ({ text, table: tableOfWord(text) })),
    tie('formula').map(({ text, table }) => ({ text: `(-${text})`, table: ~table })),
    fc.tuple(tie('formula'), fc.constantFrom(' ', '|'), tie('formula')).map(([a, sign, b]) => ({
      text: `(${a.text}${sign}${b.text})`,
      table: sign === '|' ? a.table | b.table : a.table & b.table,
    })),
  ),
}));

const dialects = fc.integer({ min: 1, max: 4 });

describe('the parser of queries', () => {
  it('follows the precedence of each dialect', () => {
    for (const [text = '', first, second = first] of IN_BOTH)
      expect([shapeOf(parse(text, 1)), shapeOf(parse(text, 2))], text).to.deep.equal([first, second]);
  });

  it('reads what dialect 2 has added', () => {
    for (const [text = '', shape] of FROM_DIALECT_2) expect(shapeOf(parse(text)), text).to.equal(shape);
  });

  it('reads attributes, circles and vectors', () => {
    expect(parse('(x y)=>{$weight: 0.5; $slop: $k; $inorder: true;}')).to.include({
      weight: 0.5,
      slop: 3,
      isInOrder: true,
    });
    expect(parse('@l:[1 -2 $k KM]')).to.include({ longitude: 1, latitude: -2, meters: 3000 });
    expect(parse('(*)=>[KNN $k @v $b]')).to.include({ count: 3, efRuntime: 10, distanceName: '__v_score' });
    expect(parse('x=>[KNN 1 @v $b EF_RUNTIME 50 AS d]')).to.deep.include({
      efRuntime: 50,
      distanceName: 'd',
      filter: parse('x'),
    });
    expect(parse('(@v:[VECTOR_RANGE 0.5 $b])=>{$yield_distance_as: d}')).to.include({
      radius: 0.5,
      distanceName: 'd',
    });
  });

  it('says why it refuses a query', () => {
    for (const [text = '', reason] of REFUSED) expect(() => parse(text), reason).to.throw(reason);
  });

  it('takes 10,000 alternatives', () => {
    expect(parse(Array(10_000).fill('@g:{x}').join('|')))
      .to.have.property('children')
      .with.length(10_000);
  });

  it('keeps the meaning of any formula with parentheses', () => {
    fc.assert(
      fc.property(formula, dialects, ({ text, table }, dialect) => tableOf(parse(text, dialect)) === table),
    );
  });

  it('gives back any tag that is escaped', () => {
    fc.assert(
      fc.property(fc.string({ minLength: 1 }), dialects, (tag, dialect) => {
        expect(contentOf(parse(`@g:{${tag.replace(/[\W_]/g, '\\$&')}}`, dialect))).to.equal(tag);
      }),
    );
  });
});

describe('a number that begins with a point', () => {
  it('is a fraction in attributes and vector clauses, too', () => {
    expect(parse('x=>{$weight: .5}').weight).to.equal(0.5);
    expect(parse('@v:[VECTOR_RANGE .2 $b]')).to.deep.equal(parse('@v:[VECTOR_RANGE 0.2 $b]'));
  });
});

describe('a query on a field that does not fit', () => {
  const parseIn8 = (text: string, dialect = 2): Query =>
    parseQuery(text, { schema, dialect, params, hasStopwords: true, settings: { redisMajor: 8 } });

  for (const [text, error] of [
    ['-@nope:{x}', 'Unknown field at offset 1 near nope'],
    ['@nope:x', 'Unknown field at offset 0 near nope'],
    ['@t|nope:x', 'Unknown field at offset 3 near nope'],
    ['@nope:[1 2]', 'Unknown field at offset 0 near nope'],
    ['ismissing(@nope)', 'Unknown field at offset 10 near nope'],
    ['*=>[KNN 3 @nope $b]', 'Unknown field at offset 10 near nope'],
    ['@g:x', 'Expected a TEXT field at offset 0 near g'],
    ['@t:{x}', 'Expected a TAG field at offset 0 near t'],
    ['@t>1', 'Expected a NUMERIC field at offset 0 near t'],
    ['@l:[1]', 'Expected a NUMERIC field at offset 0 near l'],
    ['@n:[1 2 3 km]', 'Expected a GEO field at offset 0 near n'],
    ['@n:[VECTOR_RANGE 1 $b]', 'Expected a VECTOR field at offset 0 near n'],
  ] as const)
    it(`is refused only as in Redis 8: ${text}`, () => {
      expect(() => parseIn8(text)).to.throw(error);
      expect(() => parse(text)).not.to.throw();
    });

  it('matches nothing in dialect 1, and other queries stay as they are', () => {
    expect(parseIn8('@nope:{x}', 1).kind).to.equal('none');
    const text = '(@t|u:x @g:{y} @n:[1 2] @n>0 @l:[1 2 3 km] ismissing(@g))=>[KNN 3 @v $b]';
    expect(parseIn8(text)).to.deep.equal(parse(text));
  });
});
