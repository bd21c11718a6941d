/** The FILTER expressions of VSIM. */
import { expect } from 'chai';
import fc from 'fast-check';

import { Failure } from '../../../../../src/common/reply.ts';
import { filterOf } from '../../../../../src/redis/datatypes/vector-set/filter/evaluation.ts';
import { parseFilter } from '../../../../../src/redis/datatypes/vector-set/filter/parser.ts';

/** Whether the attributes pass, or the error. */
function verdictOf(expression: string, attributes = '{}', isLate = () => false): boolean | string {
  const program = parseFilter(Buffer.from(expression));
  const bytes = Buffer.from(attributes);
  return program instanceof Failure ? program.text : filterOf(program, isLate)(bytes, 0, bytes.length);
}

/** An expression with only the parentheses that it needs, its value, and the precedence of its outermost operator. */
interface Term {
  readonly text: string;
  readonly value: number;
  readonly level: number;
}

const BINARY: readonly (readonly [string, number, (left: number, right: number) => number | boolean])[] = [
  ['or', 0, (left, right) => left !== 0 || right !== 0],
  ['&&', 1, (left, right) => left !== 0 && right !== 0],
  ['<', 2, (left, right) => left < right],
  ['!=', 2, (left, right) => left !== right],
  ['+', 3, (left, right) => left + right],
  ['-', 3, (left, right) => left - right],
  ['*', 4, (left, right) => left * right],
  ['%', 4, (left, right) => left % right],
];

const within = ({ text, level }: Term, least: number): string => (level < least ? `(${text})` : text);

const { term: terms } = fc.letrec<{ term: Term }>((tie) => ({
  term: fc.oneof(
    { maxDepth: 5 },
    fc.integer({ min: -9, max: 9 }).map((value) => ({ text: `${value}`, value, level: 9 })),
    fc.constant({ text: '.seven', value: 7, level: 9 }),
    tie('term').map((one) => ({ text: `!${within(one, 6)}`, value: Number(one.value === 0), level: 6 })),
    {
      weight: 5,
      arbitrary: fc
        .tuple(tie('term'), fc.constantFrom(...BINARY), tie('term'))
        .map(([left, [symbol, level, apply], right]) => ({
          text: `${within(left, level)} ${symbol} ${within(right, level + 1)}`,
          value: Number(apply(left.value, right.value)),
          level,
        })),
    },
  ),
}));

const soupOf = (pieces: string): fc.Arbitrary<string> =>
  fc.array(fc.constantFrom(' ', '\n', ...pieces.split(' ')), { maxLength: 12 }).map((some) => some.join(''));

describe('a FILTER expression', () => {
  it('has the value of the tree from which it was written', () => {
    const property = fc.property(terms, ({ text, value }) => {
      const comparison = Number.isNaN(value) ? `!= (${text})` : `== ${BigInt(value)}`;
      expect(verdictOf(`(${text}) ${comparison}`, '{"seven":7}')).to.equal(true);
    });
    fc.assert(property);
  });

  it('gives a verdict or a syntax error of one line, whatever it and the attributes are', () => {
    const expressions = soupOf(`( ) [ ] , " ' \\ .a . - 1 e ** ! in null == é`);
    const property = fc.property(
      expressions,
      soupOf('{"a": {"b": , "a": [ ] } " \\ 1 - null'),
      (text, json) => {
        expect(`${verdictOf(text, json)}`).to.match(/^(true|false|ERR syntax error in FILTER .*)$/);
        expect(verdictOf('1 in .a', json)).to.be.a('boolean');
      },
    );
    fc.assert(property);
  });

  for (const [expression, verdict] of Object.entries({
    '2 ** 3 ** 2 == 512 and 7 -2 == 5': true,
    '"b" in .tags and "ell" in .first-name and .year in [1, "1984"]': true,
    '.yes and not .no and .nothing == null and .nothing != 0': true,
    '1 or .missing': false,
    '.object or 1': false,
    '.year > ': 'ERR syntax error in FILTER expression near: .year > ',
    '.year = 1': 'ERR syntax error in FILTER expression near: = 1',
  }))
    it(`gives ${verdict} for ${expression}`, () => {
      const attributes = { object: { year: '}' }, tags: ['a', 'b'], 'first-name': 'Nell', year: 1984 };
      const text = JSON.stringify({ yes: true, no: false, nothing: null, ...attributes });
      expect(verdictOf(expression, text)).to.equal(verdict);
    });

  it('may be nested deeply, as may the attributes, but has a limited length', () => {
    expect(verdictOf(`${'(!'.repeat(20_000)}1${')'.repeat(20_000)}`)).to.equal(true);
    expect(verdictOf('.a', `{"a":${'['.repeat(100_000)}`)).to.equal(false);
    expect(verdictOf(' '.repeat(300_000))).to.include('LIMIT a FILTER expression has at most 256 KiB');
  });

  it('ends at the time limit', () => {
    const attributes = JSON.stringify({ a: 'a'.repeat(1_000) });
    expect(() => verdictOf(`${'"b" in .a or '.repeat(100)}0`, attributes, () => true)).to.throw(
      'processor time',
    );
  });
});
