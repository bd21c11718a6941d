/** The dependencies and callbacks that a coordination server passes to the leader election. */
import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { SlaveId } from '../../common/ids.ts';
import type { ClusterSecret } from '../../common/io/cluster-secret.ts';
import type { Log } from '../../common/io/log.ts';
import type { ServerPorts } from '../../common/message/servers.ts';
import type { Usage } from '../../common/message/usage.ts';
import type { RunningCommands } from '../../redis/acl/running-commands.ts';
import type { InfoSection } from '../../redis/frontend/info/info.ts';
import type { UsersRecord } from '../metadata-log.ts';
import type { ControlLinks } from './control-links.ts';
import type { MetadataLogDirectory } from './metadata-log-store.ts';
import type { KnownLeader } from './standby.ts';

export interface LeaderOptions {
  readonly config: CoordinationConfig;
  readonly directory: MetadataLogDirectory;
  readonly log: Log;
  readonly secret: ClusterSecret | undefined;
  /** The slave that runs in the same process, if there is one. */
  readonly beside: SlaveId | undefined;
  readonly links: () => ControlLinks;
  readonly ports: () => ServerPorts;
  /**
   * This process's resource usage. Undefined if a slave in the same process reports it, or before the ports are open.
   */
  readonly usage: () => Usage | undefined;
  /** Called when this server has become the leader, and has started its coordinator. */
  readonly begun: () => void;
  /** Called when another server leads, with the state that it has sent. */
  readonly follows: (leader: KnownLeader) => void;
  /** Called when the leader, or the set of other servers, may have changed. */
  readonly changed: () => void;
  readonly users: (users: UsersRecord) => void;
  /** The commands at this server's gateway that must end before it confirms a change of users. */
  readonly running: RunningCommands;
  /** The cluster-wide sections of INFO. */
  readonly info: () => readonly InfoSection[];
}
