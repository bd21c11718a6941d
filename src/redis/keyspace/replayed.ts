/** What commands have done in one write set, for another write set to take over. */
import type { KeyChange } from '../../common/key-change.ts';
import type { Message } from '../../common/pubsub.ts';
import type { Effect } from './entry.ts';

export interface Replayed {
  readonly effects?: readonly Effect[] | undefined;
  /** The roots of new trees of pages. */
  readonly planted?: readonly string[] | undefined;
  readonly changes?: readonly KeyChange[] | undefined;
  readonly messages?: readonly Message[] | undefined;
}
