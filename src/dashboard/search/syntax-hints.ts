/** Advice for a query that the server has refused as a syntax error, of which it tells only the offset. */

/** Escapes, and then phrases, tags and ranges, each with its closing sign if it has one, and parentheses. */
const PARTS = /\\.|"(?:\\.|[^"\\])*(")?|\{((?:\\.|[^}\\])*)(\})?|\[[^\]]*(\])?|[()]/gsu;

/** Escapes, and the signs that end a tag unless they are escaped. */
const SIGNS = /\\.|[^\w\s|*$"\P{ASCII}]/gsu;

export function syntaxHintsFor(query: string): readonly string[] {
  const parts = [...query.matchAll(PARTS)];
  const countOf = (sign: string): number => parts.filter(([text]) => text === sign).length;
  const unclosed = countOf('(') - countOf(')');
  const hints = parts.flatMap((part) => hintFor(part) ?? []);
  // An unclosed quote or bracket hides the parentheses behind it.
  if (hints.length > 0 || unclosed === 0) return [...new Set(hints)];
  return [unclosed > 0 ? 'Close the ( with a ).' : 'A ) has no ( before it.'];
}

function hintFor([text, quote, tags, brace, bracket]: RegExpMatchArray): string | undefined {
  if (text.startsWith('"') && quote === undefined) return 'Close the phrase with a second ".';
  if (text.startsWith('[') && bracket === undefined)
    return 'Close the [ with a ]. A range has two ends, as in [1 10].';
  if (tags === undefined) return undefined;
  if (brace === undefined) return 'Close the { with a }.';
  const escaped = tags.replace(SIGNS, (sign) => (sign.length > 1 ? sign : `\\${sign}`));
  // The braces of attributes, as in `=>{$weight: 2}`, hold no tags.
  if (escaped === tags || /^\s*[$"]/.test(tags)) return undefined;
  return `In a tag, put a backslash before a hyphen or other punctuation: {${escaped}}`;
}
