/**
 * Merging: combines the replies of a command's parts into one.
 *
 * A command with keys in several partitions is sent as one part for each. The parts take effect one by one. (Redis
 * Cluster does the same with clients that split commands.) But the reply must be exact:
 *
 *    MGET a b c  ──► [a c] to one partition, [b] to another ──► the values, each at its place
 *    DEL  a b c  ──► the same                               ──► the sum
 *
 *    all parts succeeded                          → the combined reply
 *    a part failed, and no other did anything     → that part's error, which is definite
 *    a part failed, another did or may have done  → UNCERTAIN, since an error would deny what happened
 *
 * Slaves' replies are validated, since they may be malformed.
 */
import type { Reply } from '../../common/reply.ts';
import { uncertainCauses } from '../../common/fault.ts';
import { replyTooLarge } from '../../redis/keyspace/reply-size.ts';
import { decodeReply, REPLY_BYTES_MAX } from '../../redis/resp/scanner.ts';
import { isError, isUncertain, unknown } from '../refusal.ts';
import { bulksOf, countOf } from '../resp-head.ts';
import { rewrapPage } from './scan.ts';
import type { Form, Forward, Merge } from '../state.ts';

export const newMerge = (whole: Forward, form: Form, pending: number): Merge => ({
  whole,
  form,
  pending,
  places: new Map(),
  values: form.kind === 'values' ? new Array<Buffer | undefined>(form.count).fill(undefined) : [],
  sum: 0,
  page: undefined,
  failed: undefined,
  uncertain: undefined,
});

const MALFORMED = Buffer.from(`-ERR ${uncertainCauses['invalid-reply']}\r\n`, 'latin1');

/** Merges one part's reply. After the last part, sets the reply of the whole command. */
export function mergePart(merge: Merge, part: Forward, raw: Buffer): void {
  merge.pending -= 1;
  if (merge.pending < 0) return;
  if (merge.form.kind === 'values' && merge.sum + raw.length > REPLY_BYTES_MAX) return refuse(merge);
  if (isError(raw)) fail(merge, raw);
  else if (!addPart(merge, part, raw)) fail(merge, part.write ? unknown('invalid-reply') : MALFORMED);
  if (merge.pending === 0) conclude(merge);
}

/** Refuses a reply that is too large, at once: the other parts are neither awaited nor kept. */
function refuse(merge: Merge): void {
  merge.pending = merge.values.length = 0;
  merge.whole.answered = true;
  merge.whole.reply = replyTooLarge;
}

function fail(merge: Merge, raw: Buffer): void {
  merge.failed ??= raw;
  if (isUncertain(raw)) merge.uncertain ??= raw;
}

function addPart(merge: Merge, part: Forward, raw: Buffer): boolean {
  switch (merge.form.kind) {
    case 'values':
      return takeValues(merge, merge.places.get(part) ?? [], raw);
    case 'sum':
    case 'dbsize':
    case 'counts': {
      const count = merge.form.kind === 'counts' ? keysIn(raw, merge.form.database) : countOf(raw);
      if (count === undefined) return false;
      merge.sum += count;
      return true;
    }
    case 'page':
      merge.page = rewrapPage(raw, merge.form.partition, merge.form.partitions);
      return merge.page !== undefined;
  }
}

function conclude(merge: Merge): void {
  const { whole } = merge;
  whole.answered = true;
  if (merge.failed !== undefined) {
    // A sum of zero means that the parts that succeeded changed nothing.
    const partial = merge.sum > 0 ? unknown('partial') : undefined;
    whole.raw = (whole.write ? (merge.uncertain ?? partial) : undefined) ?? merge.failed;
    return;
  }
  whole.raw = merge.page;
  if (merge.page === undefined) whole.reply = replyOf(merge);
}

const replyOf = ({ form, sum, values }: Merge): Reply => (form.kind === 'values' ? values : sum);

/** The key count of a database, from a partition's reply, which has `[database, keys]` for each non-empty database. */
function keysIn(raw: Buffer, database: number): number | undefined {
  const all = decodeReply(raw);
  if (!Array.isArray(all)) return undefined;
  const counts = all.map((one: Reply) => (Array.isArray(one) ? (one as readonly Reply[]) : []));
  const keys = counts.find(([name]) => name === database)?.[1] ?? 0;
  return typeof keys === 'number' && counts.every(({ length }) => length === 2) ? keys : undefined;
}

function takeValues(merge: Merge, places: readonly number[], raw: Buffer): boolean {
  const values = bulksOf(raw, places.length);
  if (values === undefined) return false;
  // For MGET-like commands (the form `values`), `sum` counts the bytes of the replies.
  merge.sum += raw.length;
  places.forEach((place, index) => {
    merge.values[place] = values[index];
  });
  return true;
}
