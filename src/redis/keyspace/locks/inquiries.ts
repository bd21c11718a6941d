/** What owners ask each other in order to end the attempts that formats 18 to 20 have left (`records.ts`). */
import type { Key, Partition } from '../../../common/ids.ts';
import { maybe, oneOf, partitionIndex, qualifiedKey, struct } from '../../../common/wire/layout.ts';
import { COPIED_WRITES, type CopiedWrites } from './records.ts';

/** `asker` has a lock or a decision, and asks whether `asked` has the same attempt's decision or lock. */
export interface Inquiry {
  readonly asker: Partition;
  readonly asked: Partition;
  /** The key of the asker's own record. */
  readonly record: Key;
}

export type InquiryMessage =
  | { readonly kind: 'inquiry'; readonly inquiry: Inquiry }
  /** `decided` has the decision's writes for the asker's lock. It is undefined if the record in question is absent. */
  | { readonly kind: 'finding'; readonly inquiry: Inquiry; readonly decided: CopiedWrites | undefined };

const inquiry = struct<Inquiry>({ asker: partitionIndex, asked: partitionIndex, record: qualifiedKey });

export const INQUIRY_MESSAGE = oneOf<InquiryMessage>({
  inquiry: { inquiry },
  finding: { inquiry, decided: maybe(COPIED_WRITES) },
});
