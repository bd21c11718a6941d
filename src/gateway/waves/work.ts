/** A client's command as a gateway keeps it until its turn (protocol, Y1). */
import type { Key, Partition } from '../../common/ids.ts';
import type { Instant } from '../../common/time.ts';
import type { Part } from '../../redis/commands/part.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import type { NamedText } from '../../redis/frontend/scripting/script-cache.ts';
import type { PlacedWatch } from '../../redis/frontend/transactions/client-watches.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import type { Piece } from '../../redis/rounds/batches.ts';
import type { Routed } from '../routing.ts';

/** A command as a part of a job. */
export interface Work extends Piece {
  /**
   * `plain` is a command within one partition that cannot stray, and is its own piece. `command` and `traced` have one
   * command, and `exec` has a transaction's. `cut` is `PIAZZA CUT`.
   */
  readonly form: 'plain' | 'command' | 'traced' | 'exec' | 'cut';
  readonly isRead: boolean;
  /** The only key of a plain command, if `commands` is empty. */
  readonly key: Key | undefined;
  /** Scripts are called by their SHA-1, and `scripts` has their texts. */
  readonly commands: readonly Part[];
  readonly scripts: readonly NamedText[];
  readonly watches: readonly PlacedWatch[];
  /** The user who limits its scripts, or the name of a cut. */
  readonly name: string | undefined;
}

/** At least one of `routed` and `work` is set. */
export interface Item {
  /** The number of the command's ticket. */
  readonly request: number;
  /** The command for the lanes. */
  routed: Routed | undefined;
  readonly work: Work | undefined;
  /** Whether the command may take effect before earlier ones in other partitions. */
  readonly isUnordered: boolean;
  /** The most commands of a wave that begins with this one. */
  waveMax: number;
  /** Whether a write has got in the way of this read (Y9). */
  isContended: boolean;
  /** Whether the command, or one in its job, has needed keys of a partition that it does not name. */
  hasStrayed: boolean;
  /** Whether a conductor has lost the command's batch before. */
  wasLost: boolean;
  /** When the command first became a job. The time behind an earlier part of a divided wave does not count. */
  since: Instant | undefined;
  /** When its job first met an obstacle. The time limit begins here, so that a long job gets a second try, too. */
  obstructedAt: Instant | undefined;
  /** Whether the command has been behind one that waited for a partition in vain. Its job then waits for none. */
  isBehindOutage: boolean;
}

/** Stands for the lanes of several partitions. */
export const ANY_LANE = -1;

export type Lane = Partition | typeof ANY_LANE;

/** Undefined if the command cannot simply go into the lanes. */
export function laneOf({ routed, work, isUnordered }: Item): Lane | undefined {
  if (routed?.kind === 'single') return routed.partition;
  return routed !== undefined && (work === undefined || isUnordered) ? ANY_LANE : undefined;
}

/** Whether the owner checks the user's rights to indexes for this command. */
export const isOfSearch = ({ name, group }: CommandSpec): boolean =>
  group === 'search' || name === 'ft._addhash';

const STRAYING: ReadonlySet<string> = new Set(['sort', 'sort_ro', 'copy', 'move']);

/** Whether the command may use keys that its arguments do not name, or name without their database. */
export const mayStray = (spec: CommandSpec): boolean => isScript(spec) || STRAYING.has(spec.name);

/** Whether a read of a time series may look at the other end of a compaction rule. Few do, so these stay plain. */
export const mayFollowRule = ({ spec, args }: Part): boolean =>
  spec.group === 'timeseries' && (spec.name === 'ts.info' || args.some((arg) => isKeyword(arg, 'latest')));
