/** The context that is passed to the handler of each FT.* command. */
import type { Reply } from '../../../common/reply.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { ReadView, WriteSet } from '../../keyspace/write-set.ts';
import type { IndexManager } from '../index/index-manager.ts';
import type { PartitionScope } from '../index/snapshot-builder.ts';
import type { Step } from '../steps.ts';
import type { SearchState } from './search-state.ts';

/** The slave's services for search, bound to the data on which a command is evaluated. */
export interface SearchHost {
  readonly state: SearchState;
  /**
   * The indexes of the committed data. Undefined if the command's view of the data (`writeSet`) includes an uncommitted
   * flush or SWAPDB, which the indexes do not reflect.
   */
  indexesFor(writeSet: WriteSet): IndexManager | undefined;
  /**
   * Whether the slave may discard the reply and evaluate the command again, for example because the command saw an
   * expiry that is not in the replication log yet.
   */
  isTentative(writeSet: WriteSet): boolean;
  /** These two are set for a query of a ring. The settings are those of partition 0. */
  readonly scope?: PartitionScope;
  readonly settings?: SearchSettings;
  /** Takes a snapshot of all data, valid until it is closed. */
  freeze(): ReadView & { close(): void };
}

export interface Call {
  /** The command's name in lower case. */
  readonly name: string;
  /**
   * The command name and its arguments, without the marker that lets a long command resume in a later request
   * (`../steps.ts`).
   */
  readonly args: readonly Buffer[];
  readonly writeSet: WriteSet;
  readonly host: SearchHost;
  /**
   * Set if the command may run in steps (several requests). Undefined if it must finish in one call, as in a
   * transaction or script.
   */
  readonly step: Step | undefined;
}

export type SearchCommand = (call: Call) => Reply;

/** The length at which `argAt` truncates: longer than any name or keyword, and short enough for a record's key. */
const ARG_BYTES_MAX = 1_010;

export const argAt = ({ args }: Pick<Call, 'args'>, index: number): string =>
  args[index]?.toString('latin1', 0, ARG_BYTES_MAX) ?? '';
