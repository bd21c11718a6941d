/** What the directory of a move out says about it, as JSON. No password is in it. */
import { flag, list, oneOf, optional, record, text } from '../../common/wire/shape.ts';
import type { MoveDirectory, RecordFile } from '../spool/move-directory.ts';
import { type Access, accessShape, parsed } from '../spool/records.ts';

export const FORMAT = 'piazza move-out 1';

export interface OutRecord {
  readonly format: typeof FORMAT;
  readonly id: string;
  /** The addresses of the cluster. With another one, a start would make the target a copy of that. */
  readonly from: readonly string[];
  readonly to: Access;
  readonly isToPiazza: boolean;
  readonly skip: readonly string[];
  /** That of the last cut-over. It is written before the fence is raised. */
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

/** It has no data. */
export type OutDirectory = MoveDirectory<OutRecord>;
