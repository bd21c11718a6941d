/**
 * The state of a `move-out` (a live migration out of this cluster), stored as JSON in the move's directory. It contains
 * no password.
 */
import { flag, list, oneOf, optional, record, text } from '../../common/wire/shape.ts';
import type { MoveDirectory, RecordFile } from '../spool/move-directory.ts';
import { type Access, accessShape, parsed } from '../spool/records.ts';

export const FORMAT = 'piazza move-out 1';

export interface OutRecord {
  readonly format: typeof FORMAT;
  readonly id: string;
  /**
   * The source cluster's addresses. Resuming with another cluster would overwrite the target with that cluster's data.
   */
  readonly from: readonly string[];
  readonly to: Access;
  readonly isToPiazza: boolean;
  readonly skip: readonly string[];
  /** The id under which the last cut-over blocked (fenced) the cluster's writes. Saved before writes are blocked. */
  readonly fenceId?: string | undefined;
  readonly isCutOver: boolean;
}

const TEXT_MAX = 1024 * 1024;

const texts = list(text(TEXT_MAX), TEXT_MAX);

const shape = record<OutRecord>({
  format: oneOf(FORMAT),
  id: text(64),
  from: texts,
  to: accessShape,
  isToPiazza: flag,
  skip: texts,
  fenceId: optional(text(64)),
  isCutOver: flag,
});

export const OUT_RECORD: RecordFile<OutRecord> = {
  name: 'move-out.json',
  parse: (json) => parsed(json, shape),
  advice: 'move-out --give-up without --dir lifts its fence',
};

/** The directory of a `move-out`. Unlike that of a `move-in`, it holds no key data. */
export type OutDirectory = MoveDirectory<OutRecord>;
