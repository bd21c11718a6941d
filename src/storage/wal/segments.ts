/**
 * The format and recovery of the write-ahead log's segments, one per file. The log stores two kinds of key-value
 * records (`records.ts`). *Log records* are appended in key order, and deleted oldest first. All others are *small
 * records*, which may be overwritten. Each segment begins with a *head* that repeats all current small records.
 *
 *      a segment     │ head: all small records │ commit │ commit │ … ░ what the file held before ░
 *
 *      the log       3 ◄── 4 ◄── 5          each head names the previous segment, and its last valid commit
 *                           ◄── 6           6 replaces 5, after the end of 4 and all of 5 were lost
 *
 * A segment is needed as long as it holds a live log record. Obsolete segments stay on disk until their files are
 * reused, so recovery may find segments that predate the log, or belong to an abandoned branch of it.
 */
import {
  type StoredCommit,
  decodeRun,
  encodeCommit,
  generationIn,
} from '../../common/store/commit-record.ts';
import { type Change, StoreFailure } from '../../common/store/ordered-store.ts';
import { type Put, ResidentRecords } from './records.ts';

export interface WalHeader {
  /** The segment's number, which increases with each new segment. */
  readonly number: number;
  /** The number of the previous segment, and the sequence of its last valid commit. */
  readonly previous: number;
  readonly after: number;
  /** Whether the commit `after` was on disk when this segment was begun. */
  readonly isBehindFlush: boolean;
  /** The key range of the log records in earlier segments. The end is exclusive. */
  readonly log: readonly [string, string];
}

export interface WalSegment extends WalHeader {
  /** The last commit whose changes are in the head. */
  readonly sequence: number;
  readonly records: readonly Change[];
  readonly commits: readonly StoredCommit[];
  /** Where the segment ends in its file. */
  readonly length: number;
}

const HEAD_KEY = Buffer.from('head');

/** `records` are all small records, plus the log records that are not known to be durable in an earlier segment. */
export const encodeHead = (
  head: WalHeader,
  records: readonly Put[],
  { sequence, generation }: { readonly sequence: number; readonly generation: Buffer },
): readonly Buffer[] =>
  encodeCommit(
    [{ kind: 'put', key: HEAD_KEY, value: Buffer.from(JSON.stringify(head)) }, ...records],
    sequence,
    generation,
  );

/** Undefined if the bytes do not begin with the head of a segment. */
export function decodeSegment(bytes: Buffer): WalSegment | undefined {
  const { commits: all, length } = decodeRun(bytes, generationIn(bytes));
  const [first, ...commits] = all;
  const [head, ...records] = first?.changes ?? [];
  if (first === undefined || head?.kind !== 'put' || !head.key.equals(HEAD_KEY)) return undefined;
  const { sequence } = first;
  // The head's checksum is right, so it is what `encodeHead` has written.
  return { ...(JSON.parse(head.value.toString()) as WalHeader), sequence, records, commits, length };
}

export const endOf = ({ commits, sequence }: WalSegment): number => commits.at(-1)?.sequence ?? sequence;

/** A store's state as of its last commit. */
export interface RecoveredStore {
  readonly records: ResidentRecords;
  /** The segments that are needed, oldest first. */
  readonly chain: readonly Linked[];
}

export interface Linked extends WalSegment {
  /** The log records in this segment, and the end of the log's key range after them. */
  readonly ofLog: readonly Put[];
  readonly logEnd: string;
}

/**
 * Recovers the log, or returns undefined if there is none. Throws a `StoreFailure` if any part that was durable is
 * missing.
 */
export function findLog(
  segments: readonly WalSegment[],
  letter: string | undefined,
): RecoveredStore | undefined {
  const byNumber = new Map(segments.map((segment) => [segment.number, segment]));
  for (const last of [...segments].sort((a, b) => b.number - a.number)) {
    const { chain, isWhole } = chainTo(last, byNumber, letter);
    if (isWhole) return read(chain, letter);
    if (last.isBehindFlush)
      throw new StoreFailure(
        `commit ${last.after} is missing from the write-ahead log, although later ones are there`,
      );
  }
  return undefined;
}

/** Recovers what it can: the last segment, and its predecessors back to the first gap. */
export function salvageLog(
  segments: readonly WalSegment[],
  letter: string | undefined,
): RecoveredStore | undefined {
  const byNumber = new Map(segments.map((segment) => [segment.number, segment]));
  const last = byNumber.get(Math.max(...byNumber.keys()));
  return last && read(chainTo(last, byNumber, letter).chain, letter);
}

function chainTo(
  last: WalSegment,
  byNumber: ReadonlyMap<number, WalSegment>,
  letter: string | undefined,
): { readonly chain: readonly WalSegment[]; readonly isWhole: boolean } {
  // Only the last segment records how far the front of the log has been trimmed.
  const [first] = read([last], letter).records.log;
  const chain = [last];
  for (let next = last; next.log[0] < next.log[1] && first < next.log[1];) {
    const before = byNumber.get(next.previous);
    if (before === undefined || endOf(before) < next.after) return { chain, isWhole: false };
    chain.unshift(before);
    next = before;
  }
  return { chain, isWhole: true };
}

function read(chain: readonly WalSegment[], letter: string | undefined): RecoveredStore {
  const records = new ResidentRecords(letter, chain[0]?.log);
  const linked = chain.map((segment, index): Linked => {
    const next = chain[index + 1];
    const isCounted = ({ sequence }: StoredCommit): boolean => sequence <= (next?.after ?? Infinity);
    const changes = [
      ...segment.records,
      ...segment.commits.filter(isCounted).flatMap((commit) => commit.changes),
    ];
    const ofLog = changes.filter((change) => records.isOfLog(change));
    if (next === undefined) records.dropLog(segment.log[0]);
    // The last segment has all small records, so earlier ones contribute only their log records.
    records.apply(next === undefined ? changes : ofLog);
    return { ...segment, ofLog, logEnd: records.log[1] };
  });
  return { records, chain: linked };
}
