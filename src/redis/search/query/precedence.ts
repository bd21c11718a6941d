/**
 * Operator precedence in queries. In RediSearch, where an operand ends depends on the kind of the next token, not only
 * on operators: in dialect 2, `-a b` negates only `a`, but `-a b*` negates both words. For each operator, the tables
 * list the tokens that continue its operand.
 */
import type { TokenKind } from './lexer.ts';

/** `all` is a whole query, or the content of parentheses. */
export type Operator = 'all' | 'union' | 'intersection' | 'not' | 'optional' | 'field';

export type Precedence = Readonly<Record<Operator, ReadonlySet<TokenKind>>>;

const PATTERNS: readonly TokenKind[] = ['number', 'prefix', 'suffix', 'infix', 'wildcard', '%', 'parameter'];
const WORDS: readonly TokenKind[] = ['word', 'stopword', 'quoted', 'field', '('];
const ANY: readonly TokenKind[] = [...PATTERNS, ...WORDS, '"', '-', '~', '=>'];

export const PRECEDENCE: Precedence = {
  all: new Set([...ANY, '|']),
  union: new Set(ANY),
  intersection: new Set([...PATTERNS, '=>']),
  not: new Set([...PATTERNS, '=>']),
  optional: new Set([...PATTERNS, '=>']),
  field: new Set(PATTERNS),
};

export const LEGACY_PRECEDENCE: Precedence = {
  all: PRECEDENCE.all,
  optional: new Set([...PATTERNS, ...WORDS, '"', '-', '|', '=>']),
  not: new Set([...PATTERNS, ...WORDS, '|', '=>']),
  field: new Set(['|', '=>']),
  intersection: new Set(['|', '=>']),
  union: new Set(['=>']),
};
