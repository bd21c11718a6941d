import { expect } from 'chai';
import fc from 'fast-check';

import { CommandError } from '../../../../src/redis/keyspace/command-error.ts';
import {
  type Expression,
  EXPRESSION_DEPTH_MAX,
  parseExpression,
} from '../../../../src/redis/search/expressions/parser.ts';

const LEVELS = ['||', '&&', '== != < <= > >=', '+ -', '* / %', '^'].map((level) => level.split(' '));

const { tree } = fc.letrec((tie) => ({
  tree: fc.oneof(
    { maxDepth: 3 },
    fc.record({
      kind: fc.constant('literal'),
      value: fc.oneof(
        fc.integer().map((value) => value / 8),
        fc.stringMatching(/^[a "'(@é]*$/),
      ),
    }),
    fc.record({ kind: fc.constant('property'), name: fc.stringMatching(/^[aZ_1é]+$/) }),
    fc.record({ kind: fc.constant('not'), operand: tie('tree') }),
    fc.record({
      kind: fc.constant('call'),
      name: fc.constant('format'),
      args: fc.array(tie('tree'), { maxLength: 3 }),
    }),
    ...LEVELS.map((level) =>
      fc.record({
        kind: fc.constant('chain'),
        first: tie('tree'),
        operations: fc.array(fc.record({ operator: fc.constantFrom(...level), operand: tie('tree') }), {
          minLength: 1,
          maxLength: 2,
        }),
      }),
    ),
  ),
}));

/** A chain has parentheses only where precedence needs them. */
function printed(expression: Expression, outer = -1): string {
  if (expression.kind === 'literal') return JSON.stringify(expression.value);
  if (expression.kind === 'property') return `@${expression.name}`;
  if (expression.kind === 'call')
    return `${expression.name}(${expression.args.map((arg) => printed(arg)).join()})`;
  if (expression.kind === 'not')
    return outer > 1 ? `(${printed(expression)})` : `!${printed(expression.operand, 1)}`;
  const { first, operations } = expression;
  const level = LEVELS.findIndex((operators) => operators.includes(operations[0]?.operator ?? ''));
  const text =
    printed(first, level) +
    operations.map(({ operator, operand }) => ` ${operator} ${printed(operand, level)}`).join('');
  return level > outer ? text : `(${text})`;
}

describe('the parser of expressions', () => {
  it('reads a printed tree back', () => {
    fc.assert(
      fc.property(tree as fc.Arbitrary<Expression>, (expression) => {
        expect(parseExpression(printed(expression))).to.deep.equal(expression);
      }),
      { numRuns: 200 },
    );
  });

  it('accepts or refuses any series of tokens', () => {
    const unit = fc.constantFrom(
      ...'( ) ! - + , " \' \\ @ @a 1 1e . NULL abs( == && \n \xff \0'.split(' '),
      ' ',
    );
    fc.assert(
      fc.property(fc.array(unit), (tokens) => {
        try {
          return 'kind' in parseExpression(tokens.join(''));
        } catch (error) {
          return error instanceof CommandError;
        }
      }),
      { numRuns: 500 },
    );
  });

  it('skips a point before a fraction, which a stored filter may have', () => {
    for (const [source, value] of Object.entries({ '.1.5': 1.5, '.12.5e1': 125, '.12': 0.12, '.5.': 0.5 }))
      expect(parseExpression(source)).to.deep.equal({ kind: 'literal', value });
  });

  it('says what is wrong, and where', () => {
    expect(() => parseExpression('@price + * 2')).to.throw("Syntax error at offset 9 near 'price'");
    expect(() => parseExpression('price')).to.throw("Unknown symbol 'price'");
    expect(() => parseExpression('constructor(1)')).to.throw("Unknown function name 'constructor'");
  });

  it('bounds depth and length', () => {
    const nested = (depth: number): string => `${'abs('.repeat(depth)}1${')'.repeat(depth)}`;
    expect(parseExpression(nested(EXPRESSION_DEPTH_MAX)).kind).to.equal('call');
    expect(parseExpression(`@${'a'.repeat(500_000)}`).kind).to.equal('property');
    for (const source of [
      nested(EXPRESSION_DEPTH_MAX + 1),
      '!'.repeat(100_000),
      '('.repeat(100_000),
      ' '.repeat(1 << 20),
    ])
      expect(() => parseExpression(source)).to.throw(CommandError, /^LIMIT/);
  });
});
