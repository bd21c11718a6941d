/** A client's blocking command, as those see it that keep its time (`blocked-clients.ts`, `retrying-clients.ts`). */
import type { Key } from '../../common/ids.ts';

/**
 * What a question has brought. `answer`: an element, or an error that the client must hear. `refused`: nothing was done, and
 * it may go better later.
 */
export type Finding = 'answer' | 'nothing' | 'other-type' | 'refused';

/** `answered`: by the reply to its last question. `dismissed`: it gets no answer, and its connection ends. */
export type Ending = 'answered' | 'timeout' | 'unblocked' | 'dismissed';

export type Group = string | object;

export interface BlockedRequest {
  /** Whose it is. */
  readonly client: object;
  readonly keys: readonly Key[];
  /** Requests of one group compete for the same elements, so they find the same keys empty. */
  readonly group: Group;
  /** Whether the deletion of a key ends its wait. */
  readonly endsWithKey: boolean;
  /** 0: for ever. */
  readonly timeoutMs: number;
  /** Its keys count as changed this often while it is blocked. */
  readonly retryMs?: number | undefined;
  /** Whether a key may be ready after these keyspace events. */
  readonly isWokenBy: (events: readonly string[]) => boolean;
  /** Asks the owner once. `ready`: the key for which a blocked client was woken. */
  ask(hear: (finding: Finding) => void, ready?: Key): void;
  /** Asks whether any of its keys exists, and takes nothing. `isEmpty` is undefined if the owner did not say. */
  probe(hear: (isEmpty: boolean | undefined) => void): void;
  end(ending: Ending): void;
}

/** After a refusal, such as while a partition changes hands. */
export const PAUSE_MS = 500;
