/** The interface through which `blocked-clients.ts` and `retrying-clients.ts` drive a client's blocking command. */
import type { Key } from '../../../common/ids.ts';
import type { Finding } from '../../datatypes/blocking-rule.ts';

/**
 * How a blocking command ends. `answered`: with the reply to its last attempt. `dismissed`: without a reply, and the
 * connection closes.
 */
export type Ending = 'answered' | 'timeout' | 'unblocked' | 'dismissed';

export type Group = string | object;

export interface BlockedRequest {
  readonly client: object;
  readonly keys: readonly Key[];
  /** Requests of one group compete for the same elements, so they find the same keys empty. */
  readonly group: Group;
  /** Whether the deletion of one of the keys ends the wait. */
  readonly endsWithKey: boolean;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  /** If set, the blocked command is retried at this interval, as if its keys had changed. */
  readonly retryMs?: number | undefined;
  /** Whether a key may be ready after these keyspace events. */
  readonly isWokenBy: (events: readonly string[]) => boolean;
  /** Asks the owner once. `ready`: the key for which a blocked client was woken. */
  ask(hear: (finding: Finding) => void, ready?: Key): void;
  /** Asks whether any of the keys exists, without popping. `isEmpty` is undefined if that could not be determined. */
  probe(hear: (isEmpty: boolean | undefined) => void): void;
  end(ending: Ending): void;
}

/** The delay before a refused attempt is retried, for example while a partition changes owner. */
export const PAUSE_MS = 500;
