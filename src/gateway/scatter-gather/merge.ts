/**
 * Merging: combines the replies of a command's parts into one.
 *
 * A read with keys in several partitions is sent as one part for each. If a part fails, its error is the reply.
 *
 *    MGET   a b c  ──► [a c] to one partition, [b] to another ──► the values, each at its place
 *    EXISTS a b c  ──► the same                               ──► the sum
 *
 * Slaves' replies are validated, since they may be malformed.
 */
import type { Reply } from '../../common/reply.ts';
import { uncertainCauses } from '../../common/fault.ts';
import { replyTooLarge } from '../../redis/keyspace/reply-size.ts';
import { countOf, ElementCursor } from '../../redis/resp/encoded-elements.ts';
import { REPLY_BYTES_MAX, SIGN } from '../../redis/resp/scanner.ts';
import { isError } from '../refusal.ts';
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
});

const MALFORMED = Buffer.from(`-ERR ${uncertainCauses['invalid-reply']}\r\n`, 'latin1');

/** Merges one part's reply. After the last part, sets the reply of the whole command. */
export function mergePart(merge: Merge, part: Forward, raw: Buffer): void {
  merge.pending -= 1;
  if (merge.pending < 0) return;
  if (merge.form.kind === 'values' && merge.sum + raw.length > REPLY_BYTES_MAX) return refuse(merge);
  if (isError(raw)) merge.failed ??= raw;
  else if (!addPart(merge, part, raw)) merge.failed ??= MALFORMED;
  if (merge.pending === 0) conclude(merge);
}

/** Refuses a reply that is too large, at once: the other parts are neither awaited nor kept. */
function refuse(merge: Merge): void {
  merge.pending = merge.values.length = 0;
  merge.whole.answered = true;
  merge.whole.reply = replyTooLarge;
}

function addPart(merge: Merge, part: Forward, raw: Buffer): boolean {
  switch (merge.form.kind) {
    case 'values':
      return takeValues(merge, merge.places.get(part) ?? [], raw);
    case 'sum': {
      const count = countOf(raw);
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
  whole.raw = merge.failed ?? merge.page;
  if (whole.raw === undefined) whole.reply = replyOf(merge);
}

const replyOf = ({ form, sum, values }: Merge): Reply => (form.kind === 'values' ? values : sum);

function takeValues(merge: Merge, places: readonly number[], raw: Buffer): boolean {
  const cursor = new ElementCursor(raw);
  if (!cursor.nextIsArrayOf(places.length)) return false;
  // For MGET-like commands (the form `values`), `sum` counts the bytes of the replies.
  merge.sum += raw.length;
  for (const place of places) {
    if (!cursor.next() || cursor.sign !== SIGN.bulk) return false;
    merge.values[place] = cursor.length < 0 ? undefined : cursor.content;
  }
  return cursor.isAtEnd;
}
