/**
 * A vector set in a line of an export: its header, and the name and the stored value of each member (`../layout.ts`).
 *
 *     {"header":"AQAQ…","members":[["YQ==","UXdv…"],["Yg==","AACA…"]]}
 */
import { EMPTY } from '../../../../common/util/empty.ts';
import type { JsonForm } from '../../descriptor.ts';
import { rowsOf } from '../../sorted-rows.ts';
import {
  COUNT_KEY,
  decodeHeader,
  encodeCount,
  HEADER_KEY,
  isMemberKey,
  memberKeyOf,
  nameIn,
  vectorBytesOf,
} from '../layout.ts';

const INVALID = 'is not a vector set with a "header" and its "members"';

export const vectorSetJson: JsonForm = {
  fields: { header: true, members: true },
  write(contents, textOf) {
    const rows = rowsOf(contents);
    return {
      header: textOf(rows[0]?.[1] ?? EMPTY),
      members: rows
        .filter(([key]) => isMemberKey(key))
        .map(([key, value]) => [textOf(nameIn(key)), textOf(value)]),
    };
  },
  read(value, bytesOf, items) {
    const { header: text, members } = Object(value) as Record<string, unknown>; // Any field of an object may be read.
    const bytes = bytesOf(text);
    const header = typeof bytes === 'string' ? undefined : decodeHeader(bytes);
    if (typeof bytes === 'string' || header === undefined || !Array.isArray(members)) return INVALID;
    items.add(HEADER_KEY);
    items.add(bytes);
    let withAttributes = 0;
    for (const pair of members) {
      const [name, stored, ...rest] = [pair].flat().map(bytesOf);
      if (rest.length > 0) return INVALID;
      if (!Buffer.isBuffer(name) || !Buffer.isBuffer(stored) || stored.length < vectorBytesOf(header))
        return INVALID;
      withAttributes += Number(stored.length > vectorBytesOf(header));
      items.add(memberKeyOf(name));
      items.add(stored);
    }
    items.add(COUNT_KEY);
    items.add(encodeCount(withAttributes));
    return undefined;
  },
};
