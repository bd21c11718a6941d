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

/** How often each says that it is there, and how long it may be silent. A machine that is gone closes no connection. */
export const SIGN_EVERY_MS = 2_000;
export const SILENCE_MS = 5_000;

/** Where clients and browsers reach a server. Its host is the address of the link. */
export interface ServerPorts {
  readonly port: number;
  readonly peerPort: number;
  readonly httpPort: number;
  readonly sentinelPort?: number | undefined;
  /** The host for clients, if that is another. */
  readonly advertise?: string | undefined;
}

/** Where clients find a server: `port` is that of its gateway. */
export type ServerFront = Address & Pick<ServerPorts, 'sentinelPort'>;

export interface ServerHello extends ServerPorts {
  readonly kind: 'attend';
  /** Undefined: its directory knows no cluster. */
  readonly clusterId: string | undefined;
  /** Of its metadata log. Left out if it has none, and by 0.1.0. */
  readonly history?: EpochHistory | undefined;
  /** Names this start of the server. */
  readonly start: string;
  readonly program: Program;
  /** Its own directory. */
  readonly keeper: VoterClaim;
  /** Whether it hears a leader, leads (J9) or abstains (U6), or only knows from its slaves that there is a cluster (J12). */
  readonly isLed: boolean;
  /** The slave that runs in the same process, if there is one. */
  readonly beside?: SlaveId | undefined;
  /** Left out if it has none, and by the release before. */
  readonly zone?: string | undefined;
  /** Of its gateway (`redis/pubsub/mesh.ts`). Left out by the release before, and where there is a slave beside it. */
  readonly meshName?: string | undefined;
}

export interface DeclaredLines {
  readonly kind: 'replace';
  /** Without the rules that change nothing. Servers of all versions tell by these whether a configuration has changed. */
  readonly lines: readonly string[];
  /** With those rules. Left out if there are none, and by the release before. */
  readonly fullLines?: readonly string[] | undefined;
}

/** What a server's configuration says about users: the lines of all, or the words that give `default` its passwords. */
export type DeclaredUsers =
  DeclaredLines | { readonly kind: 'set'; readonly name: string; readonly words: readonly string[] };

export type FromServer =
  | ServerHello
  /** Follows `attend`, and each change (S4). `users` is left out if its configuration says nothing about them. */
  | {
      readonly kind: 'declares';
      readonly users?: DeclaredUsers | undefined;
      /** Its file was found to say what was in force. */
      readonly isAdopted?: boolean | undefined;
    }
  /** Whether it hears a leader, or leads (J9), and by which version of the users it goes (S1). */
  | {
      readonly kind: 'hears';
      readonly isLed: boolean;
      readonly users: number;
      /** As in the hello. */
      readonly history?: EpochHistory | undefined;
      /** By how much a starved leader lengthens its timeouts (U9). 0 from a standby, which must not delay a failover. */
      readonly slackMs?: number | undefined;
      /** Left out where a slave beside it reports for the process. */
      readonly report?: UsageReport | undefined;
    }
  /** A client has published this. A character stands for each byte. */
  | { readonly kind: 'published'; readonly words: readonly string[] }
  /** What a client wants from the leader: the words of a command, with a character for each byte. `by`: who that is. */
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
   * The answer to `attend` and `hears`. `store`: the server's own directory. `others`: who else is connected. `info`: what it says
   * of the cluster in INFO, if it leads. `entry`: its own address in the list of servers, if it knows that.
   */
  | {
      readonly kind: 'attended';
      readonly store: StoreId;
      readonly others: readonly ServerPlace[];
      readonly info?: readonly InfoPart[] | undefined;
      readonly entry?: string | undefined;
    }
  /** It leads under this term. Changes follow as `view`, as slaves get them. */
  | ({
      readonly kind: 'leads';
      readonly term: number;
      readonly clusterId: string;
      readonly view: WireView;
    } & ServerPorts)
  /** The partitions without a living full replica. */
  | { readonly kind: 'lost'; readonly partitions: readonly Partition[] }
  /** `reply`: as a client gets it, with a character for each byte. Undefined: there is no such command. */
  | { readonly kind: 'done'; readonly number: number; readonly reply?: string | undefined };
