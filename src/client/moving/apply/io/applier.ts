/** Applies the spool of one source to Piazza. */
import type { Context } from '../../../cli/commands/command.ts';
import type { ApplyEnd, ApplyProgress } from '../progress.ts';
import type { SpoolReader } from './spool-reader.ts';

export interface ApplyOptions {
  readonly moveId: string;
  /** The number of this source, from 0, and how many there are. They share the memory. */
  readonly source: number;
  readonly sources: number;
  /** Patterns of keys to leave out, as in KEYS. */
  readonly skip: readonly string[];
  /** Called when `progress.offset` has grown. */
  readonly onCommit?: () => void;
}

export class Applier {
  readonly progress: ApplyProgress = {
    phase: 'checking',
    dumpBytes: 0,
    offset: undefined,
    keys: 0,
    commands: 0,
    divided: 0,
    skipped: 0,
  };

  constructor(_context: Context, _spool: SpoolReader, _options: ApplyOptions) {}

  /** Runs until the signal aborts, or it cannot go on. Rejects only with what the spool throws, or with a bug. */
  run(_signal: AbortSignal): Promise<ApplyEnd> {
    return Promise.resolve({ kind: 'failed', why: 'the applier is not built yet' });
  }
}
