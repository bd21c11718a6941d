/** Parses the numbers in a query, whether they are literals or parameters. */
import { doubleOf } from '../../resp/parse/double.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { searchError } from '../errors.ts';
import type { Token } from './lexer.ts';
import type { QueryReader } from './reader.ts';

export interface Operand {
  readonly token: Token;
  readonly sign: number;
  readonly isExclusive: boolean;
}

export const floatOf = (text: string): number | undefined =>
  doubleOf(Buffer.from(text.trimStart(), 'latin1'));

export const integerOf = (text: string): number | undefined =>
  /^[+-]?\d{1,19}$/.test(text) && Math.abs(Number(text)) <= 2 ** 63 ? Number(text) : undefined;

export const invalidNumber = (text: string, parameter: Token): CommandError =>
  searchError(`Invalid numeric value (${text}) for parameter \`${parameter.text}\``);

/** Dialect 1 accepts any sequence of minus signs and opening parentheses before a number. */
export function readOperand(reader: QueryReader, mayBeExclusive = false): Operand {
  let isExclusive = mayBeExclusive && reader.skip('(');
  let minuses = 0;
  while (reader.isAt('-') || (reader.isLegacy && reader.isAt('('))) {
    if (reader.next().kind === '-') minuses += 1;
    else isExclusive = true;
  }
  const isParameter = !reader.isLegacy && minuses < 2 && reader.isAt('parameter');
  return { token: reader.expect(isParameter ? 'parameter' : 'number'), sign: (-1) ** minuses, isExclusive };
}

export function numberOf(reader: QueryReader, { token, sign }: Operand): number {
  const text = reader.numericTextOf(token);
  const value = token.isParameter ? floatOf(text) : Number(text.replace(/inf/i, 'Infinity'));
  if (value === undefined) throw invalidNumber(text, token);
  if (Number.isNaN(value)) throw searchError(`Syntax error at offset ${token.at} near ${text}`);
  return sign * value;
}
