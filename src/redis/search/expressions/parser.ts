/** The grammar of the expressions of APPLY and FILTER. */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { searchError, searchLimit } from '../errors.ts';
import { isFunction } from './functions/table.ts';
import { numberIn, stringIn, type Token, tokensOf } from './lexer.ts';
import { NULL, type Value } from './value.ts';

/** The operators, from lowest to highest precedence. */
const LEVELS = [
  ['||'],
  ['&&'],
  ['==', '!=', '<', '<=', '>', '>='],
  ['+', '-'],
  ['*', '/', '%'],
  ['^'],
] as const;

/** `!` negates a whole comparison. */
const NEGATED_LEVEL = 2;

export type Operator = (typeof LEVELS)[number][number];

export interface Operation {
  readonly operator: Operator;
  readonly operand: Expression;
}

export type Expression =
  | { readonly kind: 'literal'; readonly value: Value }
  | { readonly kind: 'property'; readonly name: string }
  | { readonly kind: 'not'; readonly operand: Expression }
  /** The name is in lower case. */
  | { readonly kind: 'call'; readonly name: string; readonly args: readonly Expression[] }
  /**
   * Operations of equal precedence, applied left to right, or for `^` right to left. A flat list avoids deep recursion
   * for thousands of `||` operands.
   */
  | { readonly kind: 'chain'; readonly first: Expression; readonly operations: readonly Operation[] };

/** Nesting is limited because parsing and evaluation are recursive. */
export const EXPRESSION_DEPTH_MAX = 256;

/** The size limit of one expression, and of all expressions of a command together, since parsing cannot pause. */
const EXPRESSION_BYTES_MAX = 512 * 1024;

export function checkExpressionBytes(bytes: number): void {
  if (bytes > EXPRESSION_BYTES_MAX)
    throw searchLimit(`expressions have at most ${EXPRESSION_BYTES_MAX} bytes`);
}

export function parseExpression(source: string): Expression {
  checkExpressionBytes(source.length);
  return new SearchExpressionParser(source).whole();
}

class SearchExpressionParser {
  readonly #tokens: Iterator<Token, undefined>;
  #token: Token = { kind: 'end', text: '', offset: 0 };
  /** The latest token other than an operator or punctuation, which a syntax error quotes. */
  #near = '';
  #depth = 0;

  constructor(source: string) {
    this.#tokens = tokensOf(source);
    this.#next();
  }

  whole(): Expression {
    const expression = this.#chain(0);
    if (this.#token.kind !== 'end') throw this.#syntaxError();
    return expression;
  }

  #chain(level: number): Expression {
    const operators = LEVELS[level];
    if (operators === undefined) return this.#operand();
    const first = this.#chain(level + 1);
    const operations: Operation[] = [];
    while (true) {
      const operator = operators.find((sign) => this.#takes(sign));
      if (operator === undefined)
        return operations.length === 0 ? first : { kind: 'chain', first, operations };
      operations.push({ operator, operand: this.#chain(level + 1) });
    }
  }

  #nested(level: number): Expression {
    this.#depth += 1;
    if (this.#depth > EXPRESSION_DEPTH_MAX)
      throw searchLimit(`an expression may be nested at most ${EXPRESSION_DEPTH_MAX} levels deep`);
    const expression = this.#chain(level);
    this.#depth -= 1;
    return expression;
  }

  #operand(): Expression {
    const { kind } = this.#token;
    if (kind === 'property') return { kind, name: this.#next().text };
    if (kind === 'string') return { kind: 'literal', value: stringIn(this.#next()) };
    if (kind === 'name') return this.#named(this.#next().text);
    if (this.#takes('!')) return { kind: 'not', operand: this.#nested(NEGATED_LEVEL) };
    if (this.#takes('(')) return this.#closed(this.#nested(0));
    const sign = this.#takes('-') ? -1 : 1;
    if (this.#token.kind !== 'number') throw this.#syntaxError();
    return { kind: 'literal', value: sign * numberIn(this.#next()) };
  }

  #named(name: string): Expression {
    if (!this.#takes('(')) {
      if (name !== 'NULL') throw searchError(`Unknown symbol '${name}'`);
      return { kind: 'literal', value: NULL };
    }
    const args = this.#takes(')') ? [] : this.#closed(this.#arguments());
    if (!isFunction(name.toLowerCase())) throw searchError(`Unknown function name '${name}'`);
    return { kind: 'call', name: name.toLowerCase(), args };
  }

  #arguments(): Expression[] {
    const args = [this.#nested(0)];
    while (this.#takes(',')) args.push(this.#nested(0));
    return args;
  }

  #closed<Inner>(inner: Inner): Inner {
    if (!this.#takes(')')) throw this.#syntaxError();
    return inner;
  }

  #takes(sign: string): boolean {
    if (this.#token.kind !== 'sign' || this.#token.text !== sign) return false;
    this.#next();
    return true;
  }

  /** Consumes and returns the current token. */
  #next(): Token {
    noteWork();
    const left = this.#token;
    this.#token = this.#tokens.next().value ?? { kind: 'end', text: this.#near, offset: left.offset };
    if (this.#token.kind !== 'sign') this.#near = this.#token.text;
    return left;
  }

  #syntaxError(): CommandError {
    return searchError(`Syntax error at offset ${this.#token.offset} near '${this.#near}'`);
  }
}
