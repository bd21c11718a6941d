/** A situation with exact inputs, and what must come of it. */
import type { Machines, Setup } from '../machines.ts';

export interface Scenario {
  readonly name: string;
  readonly setup?: Omit<Setup, 'options'>;
  /** It is also tried in a ring, and with `raft`. */
  readonly isForEveryShape?: true;
  /** It takes all processors, so nothing runs beside it. */
  readonly isAlone?: true;
  /** It is given machines that have not been started. */
  readonly startsThem?: true;
  /** Gets a cluster that is safe. Says what it saw, or throws what is wrong. */
  play(machines: Machines): Promise<string>;
}

export function demand(isSo: boolean, otherwise: string): void {
  if (!isSo) throw new Error(otherwise);
}
