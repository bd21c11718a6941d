/**
 * What coordination servers tell each other. Each opens a link to the peer port of all others, and greets them
 * there:
 *
 *     one that stands by ── attend, hears, errand ──► the leader
 *                        ◄── attended, leads, view, lost, users, done, and questions to its voter ──
 *
 * So everything that only a leader knows goes one way, and a server that stands by serves clients with it.
 */
import type { Address } from '../address.ts';
import type { EpochHistory } from '../journal/forced-quorum.ts';
import type { Partition, SlaveId, StoreId } from '../ids.ts';
import type { WireView } from '../view.ts';
import type { VoterClaim, Program } from './control.ts';
import type { UsageReport } from './usage.ts';

/**
 * How often each server sends a sign of life, and how long it may be silent. A machine that is gone closes no
 * connection.
 */
export const SIGN_EVERY_MS = 2_000;
export const SILENCE_MS = 5_000;

/** Where clients and browsers reach a server. Its host is the address of the link. */
export interface ServerPorts {
  readonly port: number;
  readonly peerPort: number;
  readonly httpPort: number;
  readonly sentinelPort?: number | undefined;
  /** The host for clients, if it differs from the link's address. */
  readonly advertise?: string | undefined;
}

/** Where clients find a server: `port` is that of its gateway. */
export type ServerFront = Address & Pick<ServerPorts, 'sentinelPort'>;

export interface ServerHello extends ServerPorts {
  readonly kind: 'attend';
  /** Undefined if the sender's directory belongs to no cluster. */
  readonly clusterId: string | undefined;
  /** The epochs of the sender's metadata log. Omitted if it has no log, and by version 0.1.0. */
  readonly history?: EpochHistory | undefined;
  /** Names this start of the server. */
  readonly start: string;
  readonly program: Program;
  /** The sender's own directory, as a voter. */
  readonly keeper: VoterClaim;
  /**
   * True if the sender hears a leader, leads (J9), abstains (U6), or only knows from its slaves that there is a cluster
   * (J12).
   */
  readonly isLed: boolean;
  /** The slave that runs in the same process, if there is one. */
  readonly beside?: SlaveId | undefined;
  /** Omitted if the sender has no zone, and by the previous release. */
  readonly zone?: string | undefined;
  /**
   * The name of the sender's gateway in the pub/sub mesh (`redis/pubsub/mesh.ts`). Omitted by the previous release, and
   * if a slave runs in the same process.
   */
  readonly meshName?: string | undefined;
}

export interface DeclaredLines {
  readonly kind: 'replace';
  /**
   * The ACL lines without rules that change nothing. Servers of all versions compare them to detect a changed
   * configuration.
   */
  readonly lines: readonly string[];
  /** The lines including rules that change nothing. Omitted if there are no such rules, and by the previous release. */
  readonly fullLines?: readonly string[] | undefined;
}

/**
 * What a server's configuration says about users: the ACL lines of all users, or the words that give `default` its
 * passwords.
 */
export type DeclaredUsers =
  DeclaredLines | { readonly kind: 'set'; readonly name: string; readonly words: readonly string[] };

export type FromServer =
  | ServerHello
  /**
   * Sent after `attend`, and after each change (S4). `users` is omitted if the sender's configuration says nothing
   * about users.
   */
  | {
      readonly kind: 'declares';
      readonly users?: DeclaredUsers | undefined;
      /** The sender's file was found to match the users that were in force. */
      readonly isAdopted?: boolean | undefined;
    }
  /** Whether the sender hears a leader or leads (J9), and which version of the users it has applied (S1). */
  | {
      readonly kind: 'hears';
      readonly isLed: boolean;
      readonly users: number;
      /** As in the hello. */
      readonly history?: EpochHistory | undefined;
      /** By how much a starved leader lengthens its timeouts (U9). 0 from a standby, which must not delay a failover. */
      readonly slackMs?: number | undefined;
      /** Omitted if a slave in the same process reports the usage. */
      readonly report?: UsageReport | undefined;
    }
  /** A message that a client has published, with one character per byte. */
  | { readonly kind: 'published'; readonly words: readonly string[] }
  /** A client's command for the leader, with one character per byte. `by` names the client. */
  | {
      readonly kind: 'errand';
      readonly number: number;
      readonly by: string;
      readonly words: readonly string[];
    };

/** Where a server is, for those that have not met it. */
export interface ServerPlace extends Address {
  readonly store: StoreId;
}

export interface InfoPart {
  readonly title: string;
  readonly lines: readonly { readonly name: string; readonly value: string }[];
}

export type ToServer =
  /**
   * The answer to `attend` and `hears`. `store` is the answering server's directory, and `others` the other servers
   * connected to it. `info` is its INFO about the cluster, if it leads. `entry` is its own address in the list of
   * servers, if known.
   */
  | {
      readonly kind: 'attended';
      readonly store: StoreId;
      readonly others: readonly ServerPlace[];
      readonly info?: readonly InfoPart[] | undefined;
      readonly entry?: string | undefined;
    }
  /** The sender leads under this term. Changes follow in `view` messages, as for slaves. */
  | ({
      readonly kind: 'leads';
      readonly term: number;
      readonly clusterId: string;
      readonly view: WireView;
    } & ServerPorts)
  /** The partitions without a living full replica. */
  | { readonly kind: 'lost'; readonly partitions: readonly Partition[] }
  /**
   * The answer to `errand`. `reply` is encoded for the client, with one character per byte; undefined if there is no
   * such command.
   */
  | { readonly kind: 'done'; readonly number: number; readonly reply?: string | undefined };
