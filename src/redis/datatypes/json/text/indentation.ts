/** Pretty-prints compact text, as `JSON.GET` does with INDENT, NEWLINE and SPACE. */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { putBytes, putPart, roomFor } from '../../../../common/util/short-copy.ts';
import { ResultBudget } from '../../../keyspace/result-budget.ts';
import { COLON, COMMA, END, isClosing, isOpening, QUOTE } from './signs.ts';
import { endOfString } from './skip.ts';

export interface Indentation {
  readonly indent: Buffer;
  readonly newline: Buffer;
  readonly space: Buffer;
}

/** The depth that is reported for the gap after a colon, which gets a space instead of a line break. */
const AFTER_COLON = -1;

/** @throws CommandError if the result is too large for a reply. */
export function indented(text: Buffer, { indent, newline, space }: Indentation): Buffer {
  if (indent.length + newline.length + space.length === 0) return text;
  const budget = new ResultBudget();
  budget.add(text.length);
  forEachGap(text, (_, depth) =>
    budget.add(depth === AFTER_COLON ? space.length : newline.length + depth * indent.length),
  );
  const output = roomFor(budget.bytes);
  let from = 0;
  let end = 0;
  forEachGap(text, (to, depth) => {
    end = putPart(output, end, { bytes: text, from, to });
    end = putBytes(output, end, depth === AFTER_COLON ? space : newline);
    for (let level = 0; level < depth && indent.length > 0; level += 1) end = putBytes(output, end, indent);
    from = to;
  });
  putBytes(output, end, text.subarray(from));
  return output;
}

/**
 * Calls `visit` with each offset at which white space must be inserted. Empty arrays and objects get no white space.
 */
function forEachGap(text: Buffer, visit: (at: number, depth: number) => void): void {
  let depth = 0;
  for (let at = 0; at < text.length; at += 1) {
    noteWork();
    const byte = text[at] ?? END;
    if (byte === QUOTE) at = endOfString(text, at) - 1;
    else if (byte === COLON) visit(at + 1, AFTER_COLON);
    else if (byte === COMMA) visit(at + 1, depth);
    else if (isClosing(byte)) visit(at, (depth -= 1));
    else if (isOpening(byte) && isClosing(text[at + 1] ?? END)) at += 1;
    else if (isOpening(byte)) visit(at + 1, (depth += 1));
  }
}
