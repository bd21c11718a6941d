/**
 * This process' view of whether the cluster is loading a dump, or migrating data from or to another server (a "move").
 * Both restrict what clients may do.
 */
import { type DumpLoad, isLoading } from '../../../common/dump-load.ts';
import { isUnderWay, type Move } from '../../../common/move.ts';

export class DatasetState {
  /** The stage of loading that the cluster has announced last. */
  dump: DumpLoad | undefined;
  /** Called after each announcement. */
  onDump = (): void => undefined;
  /** The move that is under way. Clients may not write during one. */
  move: Move | undefined;
  /** Whether this server has found a dump file, and the cluster has not yet decided whether to load it. */
  isDumpPending = false;

  learn({ dump, move }: { readonly dump?: DumpLoad | undefined; readonly move?: Move | undefined }): void {
    this.dump = dump;
    this.move = isUnderWay(move) ? move : undefined;
    this.onDump();
  }

  /** Whether clients get LOADING. */
  get isLoading(): boolean {
    return this.isDumpPending || isLoading(this.dump);
  }
}
