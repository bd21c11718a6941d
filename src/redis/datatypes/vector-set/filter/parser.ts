/** Parses a FILTER expression into postfix order. The parser does not recurse, so any depth of nesting is safe. */
import { fault } from '../../../../common/fault.ts';
import type { Failure } from '../../../../common/reply.ts';
import { echoing } from '../../../resp/errors.ts';
import { FilterTokens, type Token } from './tokens.ts';
import { NOT, type Operator, POWER, type Value } from './values.ts';

export type Instruction =
  | { readonly kind: 'value'; readonly value: Value }
  /** `index` is the field's number in `Program.fields`. */
  | { readonly kind: 'field'; readonly index: number }
  | { readonly kind: 'operator'; readonly operator: Operator };

export interface Program {
  readonly instructions: readonly Instruction[];
  /** The fields that the expression names, numbered from 0. */
  readonly fields: ReadonlyMap<string, number>;
}

/** An expression is evaluated for many members. This length has room for a list of thousands of ids. */
export const FILTER_BYTES_MAX = 256 << 10;

const QUOTED_BYTES_MAX = 128;

const tooLong = fault('LIMIT', 'a FILTER expression has at most 256 KiB');

export function parseFilter(source: Buffer): Program | Failure {
  if (source.length > FILTER_BYTES_MAX) return tooLong;
  const reader = new FilterTokens(source.toString('latin1'));
  const tokens = reader.all();
  if (tokens === undefined) return syntaxErrorAt(source, reader.at < source.length ? reader.at : 0);
  const builder = new ProgramBuilder();
  return (
    (tokens.every((token) => builder.add(token)) ? builder.finish() : undefined) ?? syntaxErrorAt(source, 0)
  );
}

function syntaxErrorAt(source: Buffer, at: number): Failure {
  const near = source.toString('utf8', at, at + QUOTED_BYTES_MAX);
  return echoing(`ERR syntax error in FILTER expression near: ${near}`);
}

/** Dijkstra's shunting-yard algorithm, with the check that operands and operators alternate. */
class ProgramBuilder {
  readonly #instructions: Instruction[] = [];
  readonly #fields = new Map<string, number>();
  /** The operators whose right operand has not ended yet. An open parenthesis is undefined. */
  readonly #waiting: (Operator | undefined)[] = [];
  #isOperandDue = true;

  /** Returns false if the token cannot come next. */
  add(token: Token): boolean {
    const endsOperand = token.kind === 'close' || (token.kind === 'operator' && token.operator !== NOT);
    if (endsOperand === this.#isOperandDue) return false;
    this.#isOperandDue = token.kind === 'open' || token.kind === 'operator';
    if (token.kind === 'close') return this.#close();
    if (token.kind === 'operator') this.#addOperator(token.operator);
    else if (token.kind === 'field') this.#addField(token.name);
    else if (token.kind === 'value') this.#instructions.push(token);
    else this.#waiting.push(undefined);
    return true;
  }

  /** Returns undefined if the expression is incomplete. */
  finish(): Program | undefined {
    this.#release(0);
    if (this.#isOperandDue || this.#waiting.length > 0) return undefined;
    return { instructions: this.#instructions, fields: this.#fields };
  }

  #addField(name: string): void {
    const index = this.#fields.get(name) ?? this.#fields.size;
    this.#fields.set(name, index);
    this.#instructions.push({ kind: 'field', index });
  }

  #addOperator(operator: Operator): void {
    if (operator !== NOT) this.#release(operator.precedence + Number(operator === POWER));
    this.#waiting.push(operator);
  }

  #close(): boolean {
    this.#release(0);
    const isOpen = this.#waiting.length > 0;
    this.#waiting.pop();
    return isOpen;
  }

  /** Emits the waiting operators of at least this precedence, back to the last open parenthesis. */
  #release(precedence: number): void {
    for (
      let operator;
      (operator = this.#waiting.at(-1)) !== undefined && operator.precedence >= precedence;
    ) {
      this.#instructions.push({ kind: 'operator', operator });
      this.#waiting.pop();
    }
  }
}
