/** The texts of FT.EXPLAIN and FT.EXPLAINCLI. */
import { expect } from 'chai';

import { Failure, type Reply, type Simple } from '../../../../src/common/reply.ts';
import { argsOf } from '../../datatypes/model.ts';
import { searchModel } from '../model.ts';

const SCHEMA =
  't TEXT u TEXT NOSTEM g TAG INDEXMISSING n NUMERIC l GEO v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';

function ask(command: string, query: string, ...more: string[]): Reply {
  const model = searchModel();
  model.answer(argsOf(`FT.CREATE i SCHEMA ${SCHEMA}`));
  const args = [command, 'i', query, 'PARAMS', '2', 'q', '12345678', 'DIALECT', '2', ...more];
  return model.answer(args.map((arg) => Buffer.from(arg)));
}

/** A query, and its explanation with `;;` between the lines. */
const PLANS = [
  ['', '<empty>'],
  ['shoes', 'UNION {;;  shoes;;  +shoe(expanded);;  shoe(expanded);;}'],
  ['@u|t:tea', '@t|u:UNION {;;  @t|u:tea;;  @t:+tea(expanded);;}'],
  [
    '@u:(tea=>{$weight:2} -te*)',
    '@u:INTERSECT {;;  @u:tea => {$weight: 2;};;  @u:NOT{;;    @u:PREFIX{te*};;  };;}',
  ],
  [
    '~"red tea"=>{$slop:1}',
    'OPTIONAL{;;  EXACT {;;    red;;    tea;;  } => { $slop: 1; $inorder: false; };;}',
  ],
  ['%tea% | *ea | ismissing(@g)', 'UNION {;;  FUZZY{tea};;  SUFFIX{*ea};;  ISMISSING{g};;}'],
  ['@g:{Dark blue|"a b"}', 'TAG:@g {;;  dark blue;;  a b;;}'],
  ['@n:[(0.5 inf]', 'NUMERIC {0.500000 < @n <= inf}'],
  ['@l:[1 2 3 KM]', 'GEO l:{1.000000,2.000000 --> 3.000000 km}'],
  [
    '@n==1=>[KNN 3 @v $q EF_RUNTIME 7 AS d]',
    'VECTOR {;;  NUMERIC {1.000000 <= @n <= 1.000000};;} => {K=3 nearest vectors to `$q` in vector index associated with field @v, EF_RUNTIME = 7, yields distance as `d`}',
  ],
];

describe('the explanation of a query', () => {
  for (const [query, plan] of PLANS)
    it(`is that of RediSearch for '${query}'`, () => {
      const lines = [...plan.split(/;;(?!;)/), ''];
      expect(String(ask('FT.EXPLAIN', query))).to.equal(lines.join('\n'));
      expect((ask('FT.EXPLAINCLI', query) as Simple[]).map(({ text }) => text)).to.deep.equal(lines);
    });

  it('has no stems with VERBATIM', () =>
    expect(String(ask('FT.EXPLAIN', 'shoes', 'VERBATIM'))).to.equal('shoes\n'));

  it('has the groups of synonyms and the sound of a word', () => {
    const model = searchModel();
    model.answer(argsOf('FT.CREATE i SCHEMA t TEXT PHONETIC dm:en'));
    model.answer(argsOf('FT.SYNUPDATE i names jon jack'));
    const planOf = (rest: string): string => String(model.answer(argsOf(`FT.EXPLAIN i ${rest}`)));
    expect(planOf('jon')).to.equal(
      'UNION {\n  jon\n  ~names(expanded)\n  <JN(expanded)\n  +jon(expanded)\n}\n',
    );
    expect(planOf('jon=>{$phonetic:false} EXPANDER PHONETIC')).to.equal('jon\n');
  });

  it('has no line break inside a simple string', () => {
    const lines = ask('FT.EXPLAINCLI', '@g:{"a\r\nb"}') as Simple[];
    expect(lines.map(({ text }) => text)).to.deep.equal(['TAG:@g {', String.raw`  a\r`, 'b', '}', '']);
  });

  it('is refused if it would be very long', () => {
    const reply = ask('FT.EXPLAIN', `${'~('.repeat(100)}${'tea '.repeat(2_000)}${')'.repeat(100)}`);
    expect(reply instanceof Failure && reply.text).to.match(/^LIMIT the explanation/);
  });
});
