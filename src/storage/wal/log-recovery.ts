/**
 * Recovers the write-ahead log from its segment files, and distinguishes corruption from a write torn by a crash (I9 to
 * I11).
 */
import { invariant } from '../../common/invariant.ts';
import { commitBytesOf } from '../../common/store/commit-record.ts';
import { StoreFailure } from '../../common/store/ordered-store.ts';
import { codeOf } from '../../common/util/thrown.ts';
import type { OpenFile } from '../platform.ts';
import { endsBefore, type FlushMark, flushMarksBehind, flushMarksIn } from './flush-mark.ts';
import { bytesOf } from './segment-files.ts';
import {
  decodeSegment,
  endOf,
  findLog,
  type RecoveredStore,
  salvageLog,
  type WalSegment,
} from './segments.ts';

/** The end of a segment file, as read at startup. These bytes may not be durable yet. */
export interface Tail {
  readonly file: OpenFile;
  readonly position: number;
  readonly bytes: Buffer;
}

export class LogRecovery {
  /** The segment files, by the numbers of their segments. */
  readonly files = new Map<number, OpenFile>();
  readonly #contents = new Map<number, Buffer>();
  readonly #segments: WalSegment[] = [];
  readonly #marks: FlushMark[];
  readonly #letter: string | undefined;

  /** `mark` says how far the log was known to be durable. It comes from the file `flushed` (`mark-file.ts`). */
  constructor(files: readonly OpenFile[], mark: FlushMark | undefined, letter: string | undefined) {
    this.#letter = letter;
    this.#marks = mark === undefined ? [] : [mark];
    for (const file of files) {
      const bytes = contentOf(file);
      const segment = decodeSegment(bytes);
      const later = flushMarksBehind(bytes, segment?.length ?? 0).at(-1);
      if (later !== undefined) this.#marks.push(later);
      if (segment === undefined) continue;
      this.files.set(segment.number, file);
      this.#segments.push(segment);
      this.#contents.set(segment.number, bytes);
    }
  }

  /** The highest segment number that is known to have been used. */
  get lastNumber(): number {
    return Math.max(0, ...this.files.keys(), ...this.#marks.map(({ number }) => number));
  }

  /** Whether any segment holds a record. */
  get hasRecords(): boolean {
    return this.salvaged()?.records.all().next().done === false;
  }

  /** Recovers the complete log. Throws a `StoreFailure` if any part that was durable is missing. */
  whole(): RecoveredStore {
    const found = findLog(this.#segments, this.#letter);
    const last = found?.chain.at(-1);
    if (found === undefined || last === undefined)
      throw new StoreFailure('the write-ahead log has no readable segment');
    const end = { number: last.number, sequence: endOf(last) };
    const beyond = this.#marks.find((mark) => endsBefore(end, mark));
    if (beyond === undefined) return found;
    throw new StoreFailure(
      `the write-ahead log can be read up to commit ${end.sequence} in segment ${end.number}, ` +
        `but commit ${beyond.sequence} in segment ${beyond.number} was on disk`,
    );
  }

  /**
   * The bytes of these segments that no flush mark (a record of a completed fsync) covers. They may be only in the page
   * cache.
   */
  tailsOf(chain: readonly WalSegment[]): readonly Tail[] {
    const marks = [...this.#marks, ...chain.flatMap(({ commits }) => flushMarksIn(commits).slice(-1))];
    return chain.flatMap((segment) => {
      const position = Math.max(0, ...marks.map((mark) => markedLengthOf(segment, mark)));
      const file = this.files.get(segment.number);
      const bytes = this.#contents.get(segment.number)?.subarray(position, segment.length);
      invariant(file !== undefined && bytes !== undefined, 'the log consists of segments that were found');
      return bytes.length === 0 ? [] : [{ file, position, bytes }];
    });
  }

  /** Recovers the newest part of the log, back to the first gap. */
  salvaged(): RecoveredStore | undefined {
    return salvageLog(this.#segments, this.#letter);
  }
}

/** How much of a segment of the log was on disk, according to this mark. */
function markedLengthOf({ number, commits, length }: WalSegment, mark: FlushMark): number {
  if (number > mark.number) return 0;
  const later = number === mark.number ? commits.filter(({ sequence }) => sequence > mark.sequence) : [];
  return later.reduce((rest, { changes }) => rest - commitBytesOf(changes), length);
}

function contentOf(file: OpenFile): Buffer {
  try {
    return bytesOf(file);
  } catch (error) {
    // EIO means a bad sector, or a checksum failure in the file system.
    if (codeOf(error) === 'EIO') throw new StoreFailure('a file of the write-ahead log cannot be read (EIO)');
    throw error;
  }
}
