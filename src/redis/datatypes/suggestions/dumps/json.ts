/**
 * A dictionary of suggestions in a line of an export: the text, the score and the payload of each suggestion. A score is
 * a string, because it may be infinite.
 *
 *     [["shirt","1.5",""],["shoe","2","item:7"]]
 */
import { doubleText } from '../../../../common/libc/numbers.ts';
import { doubleOf } from '../../../resp/parse/double.ts';
import type { JsonForm } from '../../descriptor.ts';
import { rowsOf } from '../../sorted-rows.ts';
import { isStorable, rowOf, suggestionIn } from '../layout.ts';

const INVALID = 'is not a list of suggestions, each with a text, a score and a payload';

export const suggestionsJson: JsonForm = {
  write: (contents, textOf) =>
    rowsOf(contents)
      .map(suggestionIn)
      .map(({ text, score, payload }) => [textOf(text), doubleText(score), textOf(payload)]),
  read(value, bytesOf, items) {
    if (!Array.isArray(value)) return INVALID;
    for (const triple of value) {
      const [first, second, third, ...rest] = [triple].flat() as unknown[]; // Each element is checked below.
      if (rest.length > 0) return INVALID;
      const [text, payload] = [first, third].map(bytesOf);
      const score = typeof second === 'string' ? doubleOf(Buffer.from(second)) : undefined;
      if (!Buffer.isBuffer(text) || !Buffer.isBuffer(payload) || score === undefined || !isStorable(text))
        return INVALID;
      for (const item of rowOf({ text, score, payload })) items.add(item);
    }
    return undefined;
  },
};
