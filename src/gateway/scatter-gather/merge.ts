/**
 * Collects the replies of a command that went into the lanes in parts: a split read (`split-commands.ts`), or a page of
 * a scan (`scan.ts`). If a part fails, its error is the reply.
 */
import { uncertainCauses } from '../../common/fault.ts';
import { replyTooLarge } from '../../redis/keyspace/reply-size.ts';
import { REPLY_BYTES_MAX } from '../../redis/resp/scanner.ts';
import { isError } from '../refusal.ts';
import { joinedReply } from '../split-commands.ts';
import type { Form, Forward, Merge } from '../state.ts';
import { rewrapPage } from './scan.ts';

export const newMerge = (whole: Forward, form: Form, pending: number): Merge => ({
  whole,
  form,
  pending,
  places: new Map(),
  replies: [],
  bytes: 0,
  failed: undefined,
});

const MALFORMED = Buffer.from(`-ERR ${uncertainCauses['invalid-reply']}\r\n`, 'latin1');

const NO_PLACES: readonly number[] = [];

/** Takes one part's reply. After the last part, sets the reply of the whole command. */
export function mergePart(merge: Merge, part: Forward, raw: Buffer): void {
  merge.pending -= 1;
  if (merge.pending < 0) return;
  merge.bytes += raw.length;
  if (merge.bytes > REPLY_BYTES_MAX) return refuse(merge);
  if (isError(raw)) merge.failed ??= raw;
  else merge.replies.push({ places: merge.places.get(part) ?? NO_PLACES, raw });
  if (merge.pending === 0) conclude(merge);
}

/** Refuses a reply that is too large, at once: the other parts are neither awaited nor kept. */
function refuse(merge: Merge): void {
  merge.pending = merge.replies.length = 0;
  merge.whole.answered = true;
  merge.whole.reply = replyTooLarge;
}

function conclude({ whole, form, replies, failed }: Merge): void {
  whole.answered = true;
  if (failed !== undefined) whole.raw = failed;
  else if (form.kind === 'page')
    whole.raw = (replies[0] && rewrapPage(replies[0].raw, form.partition, form.partitions)) ?? MALFORMED;
  else {
    whole.reply = joinedReply(form.kind, replies, 2);
    if (whole.reply === undefined) whole.raw = MALFORMED;
  }
}
