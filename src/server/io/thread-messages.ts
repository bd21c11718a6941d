/**
 * The messages between the two threads of `piazza-server`: the main thread, which runs the slave, and the thread of the
 * coordination server. The coordination thread answers each call once.
 */
import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { DumpLoad } from '../../common/dump-load.ts';
import type { SlaveId } from '../../common/ids.ts';
import type { LogLevel } from '../../common/io/log.ts';
import type { RewriteStep } from '../../common/maxmemory.ts';
import type { ServerPorts } from '../../common/message/servers.ts';
import type { UsersStep } from '../../common/users-notes.ts';
import type { ClusterFacts, OwnStats } from '../../gateway/io/port.ts';
import type { Refused } from '../../redis/acl/acl-log.ts';
import type { UsersRequest } from '../../redis/acl/change.ts';
import type { Additions } from '../config/setup.ts';
import type { RedisVersion } from '../../common/redis-version.ts';

export interface ThreadData {
  readonly config: CoordinationConfig & Additions;
  readonly beside: SlaveId;
}

/** The settings that CONFIG SET changes at the slave, and that the coordination server also uses. */
export interface SharedTuning {
  readonly logLevel: LogLevel;
  readonly replicasToWrite: number | undefined;
}

/** A call from the main thread to the coordination thread. Binary data is passed as latin1 strings. */
export type Call =
  /** A request for the leader (`gateway/io/leader-requests.ts`). */
  | { readonly kind: 'request'; readonly words: readonly string[]; readonly by: string }
  /** An ACL command, which this machine's own coordination server checks against its files. */
  | { readonly kind: 'users'; readonly request: UsersRequest; readonly by: string }
  /** The steps of CONFIG REWRITE, for the ACL users and for `maxmemory`. */
  | { readonly kind: 'users-step'; readonly step: UsersStep }
  | { readonly kind: 'rewrite-step'; readonly step: RewriteStep }
  /** The machine's port for clients is open, and takes the dashboard's commands. */
  | { readonly kind: 'listening'; readonly port: number }
  /** The settings after CONFIG SET. */
  | { readonly kind: 'settings'; readonly tuning: SharedTuning }
  /** A question about the other servers (`Peers`). The reply is `true` or `false`. */
  | { readonly kind: 'others'; readonly question: 'areMajority' | 'isAnySaving' }
  /** Tells the other servers whether this machine needs the cluster for its last dump. */
  | { readonly kind: 'saving'; readonly isSaving: boolean }
  /** The main thread's metrics, in reply to the coordination thread's `measure` message. */
  | { readonly kind: 'measured'; readonly stats: OwnStats | undefined }
  /** Confirms that a `refused` entry was added to ACL LOG. */
  | { readonly kind: 'noted' }
  | { readonly kind: 'stop'; readonly why: string };

export interface ToThread {
  readonly number: number;
  readonly call: Call;
}

export type FromThread =
  | {
      readonly kind: 'started';
      readonly ports: ServerPorts;
      readonly facts: ClusterFacts;
      readonly users: readonly string[] | undefined;
      readonly dump: DumpLoad | undefined;
      readonly redisVersion: RedisVersion;
    }
  | { readonly kind: 'facts'; readonly facts: ClusterFacts }
  /** Asks the main thread for its metrics, for a scrape of /metrics. */
  | { readonly kind: 'measure' }
  /** An entry for ACL LOG, about a request that the HTTP port has refused. */
  | { readonly kind: 'refused'; readonly entry: Refused }
  /** The result of call `number`: a RESP-encoded reply, or the reason why a change was refused. */
  | { readonly kind: 'answer'; readonly number: number; readonly text: string | undefined }
  /** The coordination server cannot start or continue. `line` tells the user what to do. */
  | { readonly kind: 'failed'; readonly line: string };
