/** Whether the cluster's data is being loaded from a dump, or moved, as far as this process has heard. Both restrict clients. */
import { type DumpLoad, isLoading } from '../../common/dump-load.ts';
import { isUnderWay, type Move } from '../../common/move.ts';

export class DatasetState {
  /** The stage of loading that the cluster has announced last. */
  dump: DumpLoad | undefined;
  /** Called after each announcement. */
  onDump = (): void => undefined;
  /** The move that is under way. Clients may not write during one. */
  move: Move | undefined;
  /** This machine has found a dump, and the cluster has not decided on it yet. */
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
