/**
 * Tokenizes an expression. As in RediSearch, unknown punctuation is skipped, and a minus before a digit is part of the
 * number.
 *
 * The FILTER of an index is stored as text, so every expression that a release has accepted must stay valid.
 */

export interface Token {
  readonly kind: 'number' | 'property' | 'name' | 'string' | 'sign' | 'invalid' | 'end';
  /** The token's source text, including the quotes of a string but excluding the `@` of a property. */
  readonly text: string;
  readonly offset: number;
}

/** A point before a number that has its own point is skipped, so `.1.5` is 1.5. */
const PATTERN =
  /((?:-?\d+(?:\.\d+)?|\.(?!\d+\.\d)\d+)(?:[eE]-?\d+)?|[-+]inf)|@((?:[\w\x80-\xff]|\\[\t-\r -/:-@[-`{-~])+)|([a-zA-Z]\w*)|(["'])|([=!<>]=|&&|\|\||[-+*/%^(),!<>])|([\x80-\xff])/g;

/** The token kind for each capture group of `PATTERN`. */
const KINDS = ['number', 'property', 'name', 'string', 'sign', 'invalid'] as const;

export function* tokensOf(source: string): Generator<Token, undefined> {
  const pattern = new RegExp(PATTERN);
  while (true) {
    const found = pattern.exec(source);
    if (found === null) return;
    const offset = found.index;
    const group = KINDS.findIndex((_, at) => found[at + 1] !== undefined);
    const kind = KINDS[group] ?? 'invalid';
    if (kind !== 'string') yield { kind, text: found[group + 1] ?? '', offset };
    else {
      pattern.lastIndex = closingQuoteOf(source, offset) + 1;
      if (pattern.lastIndex > offset + 1)
        yield { kind, text: source.slice(offset, pattern.lastIndex), offset };
    }
  }
}

/**
 * The offset of the closing quote, or `opening` if there is none. An escaped quote closes the string only if the line
 * has no later quote.
 */
function closingQuoteOf(source: string, opening: number): number {
  let closing = opening;
  for (let at = opening + 1; at < source.length; at += 1) {
    if (source[at] === source[opening]) closing = at;
    if ((closing === at || source[at] === '\n') && source[at - 1] !== '\\') break;
  }
  return closing;
}

export const stringIn = ({ text }: Token): string =>
  text.slice(1, -1).replace(/\\(?=[\t-\r -/:-@[-`{-~])/g, '');

export const numberIn = ({ text }: Token): number => Number(text.replace('inf', 'Infinity'));

/** The names that an expression reads with `@`. */
export const propertiesIn = (source: string): readonly string[] =>
  [...tokensOf(source)].flatMap(({ kind, text }) => (kind === 'property' ? [text] : []));
