/** The rows of a series that are not samples (`../layout.ts`), and the check that a row from outside is valid. */
import { KEY_BYTES_MAX } from '../../../../common/limits.ts';
import { noteWork } from '../../../../common/memory/drawing.ts';
import { DAMAGED } from '../../../keyspace/command-error.ts';
import type { RecordContents } from '../../../keyspace/record.ts';
import { rowsOf, type SortedRow } from '../../sorted-rows.ts';
import {
  HEAD_KEY,
  isHead,
  isSampleRow,
  ROW,
  RULES_KEY,
  type Sample,
  sampleIn,
  SOURCE_KEY,
} from '../layout.ts';
import { decodeRules } from '../rules/rule.ts';

export function isRow(row: SortedRow): boolean {
  const [key, value] = row;
  noteWork();
  if (key.length > 1) return isSampleRow(row);
  if (key.equals(HEAD_KEY)) return isHead(value);
  if (key.equals(SOURCE_KEY)) return value.length <= KEY_BYTES_MAX;
  return key.equals(RULES_KEY) && decodeRules(value) !== undefined;
}

/** Gathers a series from its parts, and keeps all but the samples. */
export class SeriesOutline {
  source: Buffer | undefined;
  rules: Buffer | undefined;
  #head: Buffer | undefined;

  /** @throws CommandError if no part had a head. */
  get head(): Buffer {
    if (this.#head === undefined) throw DAMAGED;
    return this.#head;
  }

  /**
   * Takes the next part, and returns its samples.
   * @throws CommandError if a row is invalid.
   */
  add(part: RecordContents): readonly Sample[] {
    const samples: Sample[] = [];
    for (const row of rowsOf(part)) {
      const [[kind], value] = row;
      if (!isRow(row)) throw DAMAGED;
      if (kind === ROW.sample) samples.push(sampleIn(row));
      else if (kind === ROW.head) this.#head = Buffer.from(value);
      else if (kind === ROW.source) this.source = Buffer.from(value);
      else this.rules = Buffer.from(value);
    }
    return samples;
  }
}
