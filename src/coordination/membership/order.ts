/** The types of admin commands ("orders") that the coordinator runs. */
import type { Libraries } from '../../redis/frontend/scripting/libraries.ts';
import type { SettingChange } from '../../redis/frontend/config/setting-change.ts';
import type { Users } from '../../redis/acl/users.ts';
import type { DumpLoad } from '../../common/dump-load.ts';
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { ArchiveReport } from '../../common/message/archive.ts';
import type { Instant } from '../../common/time.ts';
import type { Maxmemory } from '../../common/maxmemory.ts';
import type { Move, MoveChange } from '../../common/move.ts';
import type { AskedMaxmemory } from '../metadata-log.ts';
import type { RedisVersion } from '../../common/redis-version.ts';
import type { SavedSettings } from '../../common/saved-settings.ts';

export type AdminCommand =
  /** The slave hands everything over and leaves the cluster. */
  | { readonly kind: 'drain'; readonly slave: SlaveId }
  /** Removes a dead slave that will not return. */
  | { readonly kind: 'forget'; readonly slave: SlaveId }
  /** Makes the slave start or stop voting against all writes, with two-phase replication. */
  | { readonly kind: 'veto'; readonly slave: SlaveId; readonly isOn: boolean }
  /** Lost partitions start again, empty. */
  | { readonly kind: 'forfeit'; readonly partitions: readonly Partition[] }
  /** Moves a single-partition cluster to another owner (`SENTINEL FAILOVER`). */
  | { readonly kind: 'transfer' }
  /** A complete backup has just finished. */
  | { readonly kind: 'backup-done' }
  /** Records an archiver's progress. An undefined `report` clears the archive's status. */
  | { readonly kind: 'archived'; readonly report: ArchiveReport | undefined }
  | SharedCommand;

/** The settings that all servers share. */
export interface Shared {
  readonly all: Users;
  readonly libraries: Libraries;
  readonly dump: DumpLoad | undefined;
  readonly maxmemory: Maxmemory | undefined;
  /** The last `maxmemory` given in a server's options. Only the leader uses this. */
  readonly maxmemoryOptions?: AskedMaxmemory | undefined;
  readonly move: Move | undefined;
  readonly redisVersion: RedisVersion | undefined;
  readonly settings: SavedSettings | undefined;
}

/** An admin command that changes a cluster-wide setting. */
export type SharedCommand = SettingChange | { readonly kind: 'move'; readonly change: MoveChange };

const UNCONFIRMED = {
  dump: 'the stage of the dump',
  maxmemory: 'the new maxmemory',
  options: 'the new maxmemory',
  move: 'the stage of the move',
  settings: 'the saved settings',
};

/**
 * The error text for a durable change that some servers have not confirmed in time. `common/message/order-errors.ts`
 * depends on this wording.
 */
export const unconfirmedText = (
  kind: SharedCommand['kind'],
  who: 'slaves' | 'coordination servers',
  names: readonly string[],
): string =>
  kind !== 'users' && kind !== 'functions'
    ? `some ${who} have not confirmed ${UNCONFIRMED[kind]}: ${names.join(', ')}`
    : `the ${kind} have changed, but some ${who} have not confirmed it and may go by the old ${kind === 'users' ? 'rules' : 'ones'}: ${names.join(', ')}`;

/** A change of a shared setting that is durable, but that not all slaves have confirmed yet. */
export interface UsersCommand {
  readonly kind: SharedCommand['kind'];
  readonly version: number;
  readonly unheard: Set<SlaveId>;
  /** Whether replicas that were declared dead must confirm the change, too. */
  readonly needsDeadMembers: boolean;
  readonly until: Instant;
}

/** A veto command that the slave has not confirmed yet, with its deadline. */
export interface Veto {
  readonly slave: SlaveId;
  readonly isOn: boolean;
  readonly until: Instant;
}

/** A request to give the only partition another owner (`SENTINEL FAILOVER`). */
export interface Transfer {
  readonly from: SlaveId;
  readonly to: SlaveId;
  readonly at: Instant;
  isOver: boolean;
}

/** Why an admin command is refused, in words that help the operator; undefined if it is accepted. */
export type AdminRefusal = string | undefined;
